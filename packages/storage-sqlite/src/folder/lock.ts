/**
 * Ensures that only one process at a time uses a folder. The operating system releases the lock (lock-file.ts) when the
 * process dies, also after `kill -9`. The lock has its own file because the write-ahead log must be examined before
 * SQLite opens the database, and closing any other descriptor of a file drops the POSIX locks on it.
 *
 * The holder may drop its own lock in that way, by copying the whole folder. So there is also a pid file that names the
 * holder, for people and for the next process that gets the lock. Where the system can tell which files a process has
 * open, that process checks whether the holder still has the lock file open.
 */

import {
  accessSync,
  constants,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { GaiosError } from '@gaios/sm-base';
import Database from 'better-sqlite3';
import { codeOf, toStorageError } from '../base/errors.ts';
import type { FolderPaths } from './files.ts';
import { lockFile, type LockFile } from './lock-file.ts';
import { checkWritable, keepOwner } from './permissions.ts';

export class FolderLock {
  readonly #database: LockFile;
  readonly #paths: FolderPaths;

  private constructor(database: LockFile, paths: FolderPaths) {
    this.#database = database;
    this.#paths = paths;
  }

  /** Throws STORAGE_LOCKED with `facts: { folder, pid? }`. */
  static acquire(paths: FolderPaths): FolderLock {
    checkWritable(paths.folder);
    let database: LockFile | undefined;
    try {
      database = lockFile(paths.lock);
      const pid = readPid(paths.pid);
      if (pid !== undefined && !isOfThisProcess(pid) && hasOpen(pid, paths.lock)) throw lockedBy(paths);
      writeFileSync(paths.pid, `${process.pid}\n`);
    } catch (error) {
      database?.close();
      if (codeOf(error).startsWith('SQLITE_BUSY')) throw lockedBy(paths);
      // SQLite does not say which file it could not create, or why. And no pid file can be created in such a folder.
      if (/^(SQLITE_|EACCES$)/.test(codeOf(error))) accessSync(paths.folder, constants.W_OK);
      const { code, message, facts } = toStorageError(error);
      if (code !== 'STORAGE_DAMAGED') throw error;
      // The lock file holds no data, so this says nothing about the store.
      throw new GaiosError('STORAGE_IO', `${paths.lock} cannot be locked: ${message}`, {
        facts,
        cause: error,
      });
    }
    return new FolderLock(database, paths);
  }

  release(): void {
    if (!this.#database.open) return;
    try {
      rmSync(this.#paths.pid, { force: true });
    } catch {
      // The next process will see that this one no longer has the folder open.
    }
    this.#database.close();
    keepOwner(this.#paths.folder);
  }
}

/** Throws STORAGE_LOCKED as `acquire` does, but keeps no lock and writes nothing. */
export function checkUnlocked(paths: FolderPaths): void {
  if (!existsSync(paths.lock)) return;
  let database: Database.Database | undefined;
  try {
    database = new Database(paths.lock, { readonly: true, timeout: 0 });
    database.pragma('schema_version');
  } catch (error) {
    // Any other error says nothing about the holder. A read-only mount may have no locks at all.
    if (codeOf(error).startsWith('SQLITE_BUSY')) throw lockedBy(paths);
  } finally {
    database?.close();
  }
  const pid = readPid(paths.pid);
  if (pid !== undefined && pid !== process.pid && hasOpen(pid, paths.lock)) throw lockedBy(paths);
}

function lockedBy(paths: FolderPaths): GaiosError {
  const { folder } = paths;
  const pid = readPid(paths.pid);
  const holder = holderOf(pid, paths.lock);
  const facts = pid === undefined ? { folder } : { folder, pid };
  return new GaiosError('STORAGE_LOCKED', `the data folder ${folder} is in use by ${holder}`, { facts });
}

function holderOf(pid: number | undefined, lock: string): string {
  if (pid === undefined) return 'another process';
  if (pid !== process.pid) return `process ${pid}`;
  // Each container numbers its processes from 1.
  const isOwn = !existsSync('/proc/self/fd') || hasOpen('self', lock);
  return isOwn ? 'this process' : `process ${pid} of another container or host`;
}

/** A thread is numbered like a process, and shows the files of its process. So it may seem to be a holder that has died. */
function isOfThisProcess(pid: number): boolean {
  return pid === process.pid || existsSync(`/proc/self/task/${pid}`);
}

/** Whether a process has this file open. Also false if the system cannot tell; the lock itself is enough then. */
function hasOpen(pid: number | 'self', path: string): boolean {
  const { dev, ino } = statSync(path);
  const isSame = (descriptor: string): boolean => {
    const found = statSync(`/proc/${pid}/fd/${descriptor}`, { throwIfNoEntry: false });
    return found?.dev === dev && found.ino === ino;
  };
  try {
    return readdirSync(`/proc/${pid}/fd`).some(isSame);
  } catch {
    return false; // it has ended, or belongs to another user
  }
}

function readPid(path: string): number | undefined {
  try {
    const pid = Number.parseInt(readFileSync(path, 'utf8'), 10);
    return Number.isSafeInteger(pid) ? pid : undefined;
  } catch {
    return undefined; // the holder has not written it yet, or is just leaving
  }
}
