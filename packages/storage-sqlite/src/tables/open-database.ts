/**
 * Opens the SQLite file, sets every option that matters and checks that it took effect. Creates or checks the tables.
 */

import Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';
import type { DatabaseOptions, Synchronous } from '../base/database-options.ts';
import { checkFormat, damaged } from '../base/errors.ts';
import { formatVersion } from '../base/format.ts';
import { journalCells, nodeCells, nodeChecksum, storeCells, storeChecksum } from './rows.ts';
import { applicationId, tables } from './schema.ts';
import type { StoreRow } from './schema.ts';

/** For opening and closing, when NORMAL keeps log and database in order. In between, engine/wal-checkpoint.ts does the syncs. */
const synchronousLevels = { off: 0, full: 1, extra: 3 } as const;

/** After a large transaction, SQLite truncates its log to this size when it next restarts the log. */
const walKeptBytes = 64 * 2 ** 20;

export function openDatabase(path: string, options: DatabaseOptions): Database.Database {
  // No timeout is needed, because the folder's own lock comes first.
  const database = new Database(path, { timeout: 0 });
  try {
    set(database, 'page_size', options.pageBytes);
    // Avoids the shared memory file, and is a second line of defence behind the folder's lock.
    set(database, 'locking_mode', 'exclusive', 'exclusive');
    set(database, 'journal_mode', 'wal', 'wal');
    // The default is not reliable: the connection that switches to WAL gets FULL, and every later one NORMAL.
    setSynchronous(database, options.synchronous);
    set(database, 'fullfsync', 1, 1); // macOS: fsync alone does not reach the platter
    set(database, 'checkpoint_fullfsync', 1, 1);
    set(database, 'cache_spill', 0, 0); // transactions are small, and written once they are complete
    set(database, 'wal_autocheckpoint', 0, 0); // checkpoint.ts does it
    set(database, 'journal_size_limit', walKeptBytes, walKeptBytes);
    set(database, 'mmap_size', 0); // an I/O error must be an error, not a signal
    set(database, 'temp_store', 'memory', 2); // the system's folder for temporary files may be read-only
    set(database, 'cell_size_check', 1, 1);
    const { fileBytesMax, pageBytes } = options;
    if (fileBytesMax !== undefined) set(database, 'max_page_count', Math.floor(fileBytesMax / pageBytes));
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** Throws if the level is not in force afterwards. */
export function setSynchronous(database: Database.Database, synchronous: Synchronous): void {
  const level = synchronousLevels[synchronous];
  set(database, 'synchronous', level, level);
}

/** True if the database has no tables yet. */
export function isEmpty(database: Database.Database): boolean {
  return database.prepare('SELECT count(*) FROM sqlite_schema').pluck().get() === 0;
}

/** Runs in the caller's transaction. */
export function createTables(database: Database.Database, store: StoreRow): void {
  database.pragma(`application_id = ${applicationId}`);
  for (const sql of Object.values(tables)) database.exec(sql);
  const node = { record: new Uint8Array(0), lastCommit: 0 };
  const rowsSum = (storeChecksum(store) ^ nodeChecksum(node)) >>> 0;
  putStoreStatement(database).run(...storeCells(store));
  putNodeStatement(database).run(...nodeCells(node));
  putJournalStatement(database).run(
    ...journalCells({
      salt: '',
      foldedCommit: 0,
      nextSegment: 1,
      nextPosition: 0,
      segmentCount: 0,
      segmentsSum: 0,
      rowsSum,
    }),
  );
  database.pragma(`user_version = ${formatVersion}`);
}

export function putStoreStatement(database: Database.Database): Database.Statement {
  return database.prepare('INSERT OR REPLACE INTO store VALUES (0, ?, ?, ?, ?, ?, ?, ?)');
}

export function putNodeStatement(database: Database.Database): Database.Statement {
  return database.prepare('INSERT OR REPLACE INTO node VALUES (0, ?, ?, ?)');
}

export function putJournalStatement(database: Database.Database): Database.Statement {
  return database.prepare('INSERT OR REPLACE INTO journal VALUES (0, ?, ?, ?, ?, ?, ?, ?, ?)');
}

export function checkTables(database: Database.Database): void {
  const format: unknown = database.pragma('user_version', { simple: true });
  if (typeof format === 'number') checkFormat(format);
  const found = tablesOf(database);
  const ours =
    database.pragma('application_id', { simple: true }) === applicationId && format === formatVersion;
  if (!ours || JSON.stringify(found) !== JSON.stringify(Object.entries(tables))) {
    throw damaged('the database does not have the tables of a log store', { format });
  }
}

function tablesOf(database: Database.Database): unknown[] {
  return database.prepare('SELECT name, sql FROM sqlite_schema ORDER BY rowid').raw().all();
}

function set(database: Database.Database, name: string, value: number | string, expected?: unknown): void {
  database.pragma(`${name} = ${value}`);
  if (expected === undefined) return;
  const actual: unknown = database.pragma(name, { simple: true });
  if (actual !== expected)
    throw new GaiosError('STORAGE_IO', `PRAGMA ${name} is ${String(actual)}, not ${value}`);
}
