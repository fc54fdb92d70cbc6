/** Opens a user's SQLite file for reading. The file stays as it is, and nothing is left beside it. */

import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import Database from 'better-sqlite3';
import { CliError } from '@gaios/cli-base/calls/internal';

/** See https://sqlite.org/fileformat2.html#the_database_header. */
const HEADER = { magic: 'SQLite format 3\0', readVersionAt: 19, wal: 2 };
/** The files that hold data. */
const SUFFIXES = ['', '-wal', '-journal'];

const headerOf = (path: string): Buffer => {
  const [header, file] = [Buffer.alloc(HEADER.readVersionAt + 1), openSync(path, 'r')];
  try {
    for (let at = 0, count = 1; at < header.length && count > 0; at += count)
      count = readSync(file, header, at, header.length - at, at);
    return header;
  } finally {
    closeSync(file);
  }
};

export const isDatabase = (path: string): boolean =>
  headerOf(path).toString('latin1').startsWith(HEADER.magic);

/**
 * Opens a SQLite file for reading. If SQLite cannot read the file without writing, this reads a copy at `copy`. Call
 * `removeCopy` in any case.
 */
export const openDatabase = async (given: string, copy: string): Promise<Database.Database> => {
  const path = realpathSync(given);
  const database = openInPlace(path);
  if (database !== undefined) return database;
  removeCopy(copy);
  const before = versionOf(path);
  for (const suffix of SUFFIXES.filter((each) => existsSync(path + each))) {
    await copyFile(path + suffix, copy + suffix, constants.COPYFILE_FICLONE);
    await chmod(copy + suffix, 0o600);
  }
  if (versionOf(path) !== before)
    throw new CliError('it changed while it was copied; stop the program that writes to it');
  return open(copy, false);
};

export const removeCopy = (copy: string): void => {
  for (const suffix of [...SUFFIXES, '-shm']) rmSync(copy + suffix, { force: true });
};

/**
 * Opens the file where it is, or returns undefined if that would change it or leave files behind. In WAL mode, even a
 * read-only connection creates two files, which only a connection that may write removes again. But such a connection
 * would also move an existing log into the database.
 */
const openInPlace = (path: string): Database.Database | undefined => {
  const [hasLog, hasIndex] = [existsSync(`${path}-wal`), existsSync(`${path}-shm`)];
  const createsFiles = hasLog ? !hasIndex : headerOf(path)[HEADER.readVersionAt] === HEADER.wal;
  const mayWrite = !hasLog && !existsSync(`${path}-journal`) && [path, dirname(path)].every(isWritable);
  if (createsFiles && !mayWrite) return undefined;
  try {
    return open(path, !createsFiles);
  } catch (error) {
    // For example, a crash has left a transaction to roll back.
    if (/^SQLITE_(READONLY|CANTOPEN)/.test((error as { code?: string }).code ?? '')) return undefined;
    throw error;
  }
};

const open = (path: string, readonly: boolean): Database.Database => {
  const database = new Database(path, { readonly, fileMustExist: true });
  try {
    return database.exec('PRAGMA query_only = ON; SELECT count(*) FROM sqlite_schema');
  } catch (error) {
    database.close();
    throw error;
  }
};

const isWritable = (path: string): boolean => {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
};

const versionOf = (path: string): string =>
  SUFFIXES.map((suffix) => statSync(path + suffix, { bigint: true, throwIfNoEntry: false }))
    .map((stats) => `${stats?.size}@${stats?.mtimeNs}`)
    .join();
