/**
 * Opens the database of a state machine. Each setting is set explicitly and read back.
 *
 * The database uses WAL with synchronous = NORMAL. A commit appends to the write-ahead log without a sync. SQLite syncs
 * the log before it copies pages into the database, and the database before it reuses the log. So after a power
 * failure, the database is in an older committed state, and the group's own log, which is synced, has the later
 * operations. FULL would only repeat the syncs of the group's log. OFF could leave a corrupt database.
 */

import Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';
import { checkAddonVersion } from '@gaios/storage-sqlite/internal';

import type { ConnectionOptions } from './connection-options.ts';
import { codeOf, toGaiosError, type Facts } from '../base/errors.ts';
import type { ReadDatabase } from '../base/machine-database.ts';
import { checkOwner, createOwnTable, isFresh, migrate } from './schema.ts';
import { openUnlessDamaged } from './damage.ts';
import type { GroupSteps } from './group-steps.ts';
import { PAGE_BYTES, type Settings } from '../base/settings.ts';
import type { SqlRules } from '../sql/rules.ts';
import { damageOfPosition } from './position.ts';
import { OpenDatabase, Statements } from './statements.ts';

export interface Connection {
  readonly raw: Database.Database;
  readonly statements: Statements;
  readonly writes: OpenDatabase;
  readonly reads: ReadDatabase;
}

export interface OpeningOptions extends ConnectionOptions {
  /** The migrations of a `SqliteStateMachine`. */
  readonly steps?: GroupSteps | undefined;
  /** The database comes from a checkpoint of cluster version 1, whose steps read large INTEGERs as rounded numbers. */
  readonly rounds?: boolean;
}

/** A reader that sees a commit half done takes the write lock for a moment. The node waits this long for it, ms. */
const READER_LOCK_MS = 1_000;

/**
 * Creates the database if it does not exist, and migrates the schema. With `isShared`, `unlock` can be called later.
 * @throws GaiosError
 */
export const openConnection = (path: string, options: OpeningOptions, isShared = false): Connection => {
  checkAddonVersion();
  const facts = { ...options.owner, path };
  return openUnlessDamaged(path, facts, () => openOnce(path, options, facts, isShared));
};

/** Lets other processes open the database. From then on, each transaction takes and releases locks. */
export const unlock = (raw: Database.Database): void => {
  raw.pragma(`busy_timeout = ${READER_LOCK_MS}`);
  setLocking(raw, 'normal');
};

/**
 * Sets the locking mode, and puts it into effect. In WAL mode, only a write transaction takes or releases the exclusive
 * lock.
 */
const setLocking = (raw: Database.Database, mode: 'normal' | 'exclusive'): void => {
  set(raw, 'locking_mode', mode);
  raw.exec('BEGIN IMMEDIATE; COMMIT');
};

/** Saves commands the system calls for locks until the first reader comes. */
const lockIfAlone = (raw: Database.Database): void => {
  try {
    setLocking(raw, 'exclusive');
  } catch (error) {
    // A reader of the node's last process may not have died yet.
    if (!codeOf(error).startsWith('SQLITE_BUSY')) throw error;
    unlock(raw);
  }
};

/** SQLite closes it at the end of a transaction in normal mode. */
const closeStatementJournal = (raw: Database.Database): void => {
  if (raw.pragma('locking_mode', { simple: true }) !== 'exclusive') return;
  setLocking(raw, 'normal');
  lockIfAlone(raw);
};

/** Opens a database that a node shares, in a read transaction. It keeps its state until it is closed. */
export const openSnapshot = (path: string, settings: Settings): Database.Database => {
  const raw = new Database(path, { readonly: true, fileMustExist: true });
  try {
    setUpReads(raw, settings);
    return raw.exec('BEGIN; SELECT 1 FROM gaios_machine');
  } catch (error) {
    raw.close();
    throw error;
  }
};

/**
 * Lets the `Machine` in a reader read a snapshot, with the same SQL functions and bindings as on the node. `onError`: as
 * that of `Statements`.
 */
export const readSnapshot = <T>(
  path: string,
  { settings, rules }: { readonly settings: Settings; readonly rules: SqlRules },
  body: (database: ReadDatabase) => T,
  onError: (error: unknown) => void,
): T => {
  const raw = openSnapshot(path, settings);
  try {
    const statements = Object.assign(new Statements(raw, settings.statementsMax), { onError });
    return body(new OpenDatabase(raw, statements, rules).reads);
  } finally {
    raw.close();
  }
};

const openOnce = (path: string, options: OpeningOptions, facts: Facts, isShared: boolean): Connection => {
  let raw: Database.Database | undefined;
  try {
    // No timeout: another process that has the database open would not release the lock soon.
    raw = new Database(path, { timeout: 0 });
    // Exclusive from the start, SQLite does without the shared-memory file, and can never let go of its lock.
    if (!isShared) set(raw, 'locking_mode', 'exclusive');
    const connection = setUp(raw, options, facts);
    // A migration may have left a temporary file open, which only ends with the connection.
    if (connection.writes.temporary.closeFiles !== undefined) {
      raw.close();
      return openOnce(path, options, facts, isShared);
    }
    if (!isShared) return connection;
    lockIfAlone(raw);
    connection.writes.temporary.closeFiles = () => closeStatementJournal(connection.raw);
    return connection;
  } catch (error) {
    raw?.close();
    throw toGaiosError(error, 'STORAGE_IO', facts);
  }
};

const setUp = (
  raw: Database.Database,
  { settings, owner, migrations, steps, rules, mustExist, rounds }: OpeningOptions,
  facts: Facts,
): Connection => {
  setUpReads(raw, settings);
  const isNew = isFresh(raw);
  // Check this before the switch to WAL, which would write to a foreign file.
  if (!isNew || mustExist === true) {
    checkOwner(raw, owner, facts);
    const damage = damageOfPosition(raw) ?? rules.typed?.damageOfHeader(raw);
    if (damage !== undefined) throw new GaiosError('STORAGE_DAMAGED', damage, { facts });
  }
  set(raw, 'page_size', PAGE_BYTES);
  // Without auto_vacuum, pages are never moved. Each moved page would be a changed block in the next checkpoint.
  if (isNew) set(raw, 'auto_vacuum', 0);
  set(raw, 'journal_mode', 'wal');
  set(raw, 'synchronous', 1);
  set(raw, 'fullfsync', 1); // on macOS, fsync alone does not flush the disk's cache
  set(raw, 'checkpoint_fullfsync', 1);
  set(raw, 'wal_autocheckpoint', Math.ceil(settings.walBytesMax / PAGE_BYTES));
  // After a large transaction, the file of the write-ahead log is truncated to this size.
  set(raw, 'journal_size_limit', settings.walBytesMax);
  // Overwrite deleted data. Otherwise, the contents of free space depend on where transactions ended, and checkpoints
  // of equal states differ.
  set(raw, 'secure_delete', 1);
  if (settings.databaseBytesMax !== undefined) {
    raw.pragma(`max_page_count = ${Math.floor(settings.databaseBytesMax / PAGE_BYTES)}`);
  }
  if (isNew) createOwnTable(raw, owner);
  const statements = new Statements(raw, settings.statementsMax);
  const writes = new OpenDatabase(raw, statements, rules);
  writes.temporary.directory = settings.directory;
  const isStrict = rules.typed?.hasStrictTables(writes) === true;
  if (migrations !== undefined && !isStrict) {
    if (!isNew && Number(raw.pragma('user_version', { simple: true })) < migrations.length)
      writes.temporary.closeFiles = () => {};
    migrate(raw, writes, { migrations, options: settings }, facts);
  }
  steps?.runAtOpen({ raw, writes }, mustExist === true, facts, rounds);
  return { raw, statements, writes, reads: writes.reads };
};

const setUpReads = (raw: Database.Database, settings: Settings): void => {
  // Statement journals, sorts and temporary tables would go to the system's temp folder, which may be read-only.
  // Migrations use files elsewhere (temporary-storage.ts).
  set(raw, 'temp_store', 2);
  set(raw, 'cache_size', -Math.ceil(settings.cacheBytes / 1024));
  set(raw, 'mmap_size', 0); // with mmap, an I/O error would be a signal
  set(raw, 'cell_size_check', 1);
};

const set = (raw: Database.Database, name: string, value: number | string): void => {
  raw.pragma(`${name} = ${value}`);
  const actual: unknown = raw.pragma(name, { simple: true });
  if (actual !== value)
    throw new GaiosError('STORAGE_IO', `PRAGMA ${name} is ${String(actual)} instead of ${value}`);
};
