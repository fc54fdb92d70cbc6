/**
 * `@gaios/sm-sqlite-base/connection/internal`: the parts on which typed machines build their tables. These lead to the types
 * of better-sqlite3, which users need not install, so no public declaration may import this entry.
 */
export { openConnection, type Connection, openSnapshot, readSnapshot } from './database/connection.ts';
export { messageOf, isOfStorage, codeOf, toGaiosError, isSignOfDamage } from './base/errors.ts';
export { migrate } from './database/schema.ts';
export { UserDatabase, CHANGE_OF_SCHEMA, type OwnDatabase } from './sql/user-database.ts';
export type { ReaderSource } from './database/reader-admission.ts';
export { headOf, splitStatements } from './sql/tokens.ts';
export { cacheOf, Cache } from './sql/cache.ts';
export type { BatchParts } from './sql/strict-batches.ts';
export { Binding } from './sql/binding.ts';
export { HASH_LENGTH, hashOf } from './tables/step-hash.ts';
export { brokenKey, tableWithBrokenKey } from './sql/foreign-keys.ts';
export { MigrationSteps, type StepRules } from './tables/migration-steps.ts';
export { readingFile } from './base/read-only.ts';
export { inTurns } from './checkpoints/examine-own.ts';
