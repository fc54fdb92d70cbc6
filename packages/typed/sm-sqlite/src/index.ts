/** `@gaios/sm-sqlite`: state machines whose state is a SQLite database. */
export {
  type MachineDatabase,
  type Migration,
  type ReadDatabase,
  type Row,
  type RunResult,
  type SqlValue,
  type StrictDatabase,
  settingRows,
  type SettingName,
  type SqliteMachineOptions,
  SqliteStateMachine,
} from '@gaios/sm-sqlite-base';
export { StrictSqliteMachine } from './strict-sqlite-machine.ts';
