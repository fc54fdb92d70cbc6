/** `@gaios/sm-sqlite-base/internal`: wiring for the other packages of Gaios. It may change in any release. */
export type { ConnectionOptions } from './database/connection-options.ts';
export { CHECKPOINT_FILE, setAsideFolders } from './database/folder.ts';
export { quoted, asArrays, NOTE_QUERY, packed, type SqlParameters } from './base/machine-database.ts';
export { withOptions, withoutOptions, type ResultOptions } from './base/safe-integers.ts';
export {
  CONNECTION_OPTIONS,
  MIGRATIONS_AT_OPEN,
  PURGE,
  REHEARSE,
  TRY,
  BATCHES,
} from './sqlite-state-machine.ts';
export {
  examineDatabase,
  type ExamineOptions,
  isMachineDatabase,
  rebuildIndexes,
} from './checkpoints/examine.ts';
export type { SqlRules, TypedDatabase } from './sql/rules.ts';
export { isDatabase } from './checkpoints/examine.ts';
