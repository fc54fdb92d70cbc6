/** `@gaios/sm-sqlite-base`: `StateMachine`s whose state is a SQLite database. `gaios/sqlite` exports all of this. */
export {
  type MachineDatabase,
  type Migration,
  type ReadDatabase,
  type Row,
  type RunResult,
  type SqlValue,
  type StrictDatabase,
} from './base/machine-database.ts';
export { settingRows, type SettingName, type SqliteMachineOptions } from './base/settings.ts';
export { SqliteStateMachine } from './sqlite-state-machine.ts';
