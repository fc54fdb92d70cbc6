/** Opens a database that nobody writes, such as that of a checkpoint. Others may read it at the same time. */

import { rmSync, statSync } from 'node:fs';
import Database from 'better-sqlite3';
import { checkAddonVersion } from '@gaios/storage-sqlite/internal';

/** Runs `steps` in a read transaction, and closes the database when they end. */
export function* readingFile<Step, Result>(
  path: string,
  steps: (database: Database.Database) => Generator<Step, Result>,
): Generator<Step, Result> {
  checkAddonVersion();
  const database = new Database(path, { readonly: true, fileMustExist: true });
  try {
    try {
      database.exec('PRAGMA temp_store = memory; BEGIN; SELECT 1 FROM sqlite_schema');
    } finally {
      // A reader creates these two, and would leave them behind. An open connection does not need their names.
      if (statSync(`${path}-wal`, { throwIfNoEntry: false })?.size === 0)
        for (const suffix of ['-wal', '-shm']) rmSync(path + suffix, { force: true });
    }
    return yield* steps(database);
  } finally {
    database.close();
  }
}
