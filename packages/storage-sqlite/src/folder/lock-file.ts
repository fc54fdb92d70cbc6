/** Node has no file locks, so a lock is an exclusive transaction on an empty database. It ends with its process. */

import { statSync, truncateSync } from 'node:fs';
import Database from 'better-sqlite3';
import { codeOf } from '../base/errors.ts';

export interface LockFile {
  readonly open: boolean;
  close(): void;
}

/**
 * Whatever is in the file is garbage, which SQLite may refuse, or take for a database that it only locks for reading. So
 * the file is emptied. It is never replaced, since another process may be about to lock the same file.
 * @throws SqliteError SQLITE_BUSY if another process or object has the lock
 */
export function lockFile(path: string): LockFile {
  try {
    const lock = lockAsItIs(path);
    if (statSync(path).size === 0) return lock;
    lock.close();
  } catch (error) {
    // Opening the file would drop a lock that this process holds on it.
    if (codeOf(error).startsWith('SQLITE_BUSY') || !statSync(path, { throwIfNoEntry: false })?.size)
      throw error;
  }
  truncateSync(path);
  return lockAsItIs(path);
}

function lockAsItIs(path: string): LockFile {
  const database = new Database(path, { timeout: 0 });
  try {
    return database.exec('PRAGMA journal_mode = memory; BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    throw error;
  }
}
