/**
 * The sessions, timers, events and effects of a `SqliteMachine`, in tables beside the user's. The first operation creates
 * them, so the steps of the user's schema keep their numbers. They have no row ids, which would show in the user's
 * `last_insert_rowid()`.
 *
 * Statements that sort, or take a range of rows, write their parameters as `+?`. If SQLite's planner has looked at a
 * parameter, the statement is compiled anew for each run, which takes five times as long as running it. The planner looks
 * at a bare `?` in a limit, and beside `=` if there is an order, or statistics from ANALYZE. It ignores one behind a plus.
 */

import { decodeValue } from '@gaios/codec';
import { emptyHeader, type Header, type Store } from '@gaios/machine';
import type { StoredEffect, StoredSession, StoredTimer, Table } from '@gaios/machine';
import type { Reply, ReplyStatus } from '@gaios/handles/internal';
import { SQL_REVISION } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { MachineDatabase, Row } from '@gaios/sm-sqlite-base';
import { cacheOf, type Cache, UserDatabase } from '@gaios/sm-sqlite-base/connection/internal';

import { decodeStored, encoded, RowTable } from './row-table.ts';

/**
 * The highest format. Format 2 has `gaios_rows`, and is written once a strict class is in force. Format 3 has a revision in
 * its header, which Gaios 0.3.0 would ignore.
 * Each later revision has the next format, since an earlier Gaios would not notice it in the header.
 */
export const FORMAT = SQL_REVISION + 1;

/** Later versions must keep to this, or this one takes their tables for damaged (own-damage.ts). */
export const formatOf = ({ revision, strict }: Header): number =>
  revision !== undefined ? revision + 1 : strict === undefined ? 1 : 2;

const TABLES = `
CREATE TABLE gaios_header (id INTEGER PRIMARY KEY, format INTEGER NOT NULL, header BLOB NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE gaios_sessions (
  id TEXT PRIMARY KEY, used INTEGER NOT NULL UNIQUE,
  floor INTEGER NOT NULL, last INTEGER NOT NULL, used_ms REAL NOT NULL, bytes INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE gaios_replies (
  session TEXT, number INTEGER, status TEXT NOT NULL, value BLOB NOT NULL, PRIMARY KEY (session, number)
) STRICT, WITHOUT ROWID;
CREATE TABLE gaios_timers (
  due_ms REAL, position INTEGER, name TEXT NOT NULL, key BLOB NOT NULL, payload BLOB NOT NULL,
  PRIMARY KEY (due_ms, position), UNIQUE (name, key)
) STRICT, WITHOUT ROWID;
CREATE TABLE gaios_events (number INTEGER PRIMARY KEY, event BLOB NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE gaios_effects (
  position INTEGER PRIMARY KEY, id TEXT NOT NULL, name TEXT NOT NULL, added_ms REAL NOT NULL, payload BLOB NOT NULL
) STRICT, WITHOUT ROWID`;

/** The `Table`s of a strict machine, and the owners of its sessions. */
const STRICT_TABLES = `
CREATE TABLE gaios_rows (
  name TEXT, rank REAL, position INTEGER, key BLOB NOT NULL, row BLOB NOT NULL,
  PRIMARY KEY (name, rank, position), UNIQUE (name, key)
) STRICT, WITHOUT ROWID;
ALTER TABLE gaios_sessions ADD COLUMN owner TEXT;
CREATE INDEX gaios_sessions_of_owners ON gaios_sessions (owner, used) WHERE owner <> ''`;

const hasTables = (database: MachineDatabase): boolean =>
  database.value("SELECT 1 FROM sqlite_schema WHERE name = 'gaios_header'") !== undefined;

const NEXT_USE = 'coalesce((SELECT max(used) FROM gaios_sessions), 0) + 1';
const PUT_SESSION = `REPLACE INTO gaios_sessions VALUES (?, ${NEXT_USE}, ?, ?, ?, ?)`;
const PUT_OWNED_SESSION = `REPLACE INTO gaios_sessions VALUES (?, ${NEXT_USE}, ?, ?, ?, ?, ?)`;

const WRITE_HEADER = 'REPLACE INTO gaios_header VALUES (0, ?, ?)';

export const hasStrictTables = (database: MachineDatabase): boolean =>
  database.value("SELECT 1 FROM sqlite_schema WHERE name = 'gaios_rows'") !== undefined;

export const createStrictTables = (database: MachineDatabase): void => {
  if (!hasTables(database)) database.exec(TABLES);
  if (!hasStrictTables(database)) database.exec(STRICT_TABLES);
};

/** Keeps nothing between operations. The cache belongs to the connection, so a loaded checkpoint has a new one. */
export class SqliteStore implements Store {
  protected readonly database: MachineDatabase;
  protected readonly cache: Cache | undefined;
  /** The one that the operation changes in place. */
  #header: Header | undefined;

  constructor(
    database: MachineDatabase,
    cache: Cache | undefined = cacheOf(UserDatabase.unrestricted(database)),
  ) {
    this.cache = cache;
    this.database = UserDatabase.unrestricted(database);
    UserDatabase.onSavepoint(database, () => restorerOf(this.#header));
  }

  createTables(): void {
    if (!this.#hasTables()) this.database.exec(TABLES);
  }

  #hasTables(): boolean {
    return this.cache?.schema?.hasStore ?? hasTables(this.database);
  }

  readHeader(): Header {
    return (this.#header = this.cache?.header(() => this.#storedHeader()) ?? this.#storedHeader());
  }

  #storedHeader(): Header {
    const row = this.#hasTables() ? this.database.get('SELECT format, header FROM gaios_header') : undefined;
    if (row === undefined) return emptyHeader();
    const format = Number(row['format']);
    if (format <= FORMAT) return decodeValue(row['header'] as Uint8Array) as Header;
    const detail = `the machine's tables have format ${format}, and this version of Gaios reads up to ${FORMAT}`;
    throw new GaiosError('MACHINE_VERSION_NEWER', detail, { facts: { format } });
  }

  writeHeader(header: Header): void {
    if (this.cache?.defersHeader(header, WRITE_HEADER, rowOf) === true) return;
    this.database.run(WRITE_HEADER, ...rowOf(header));
  }

  session(id: string): StoredSession | undefined {
    return sessionOf(this.database.get('SELECT * FROM gaios_sessions WHERE id = ?', id));
  }

  oldestSession(owner?: string): StoredSession | undefined {
    if (owner === undefined)
      return sessionOf(this.database.get('SELECT * FROM gaios_sessions ORDER BY used LIMIT 1'));
    const sql = "SELECT * FROM gaios_sessions WHERE owner = +? AND owner <> '' ORDER BY used LIMIT 1";
    return sessionOf(this.database.get(sql, owner));
  }

  protected oldestSessionExcept(ids: readonly string[], owner?: string): StoredSession | undefined {
    const [ofOwner, owners] = owner === undefined ? ['', []] : ["owner = +? AND owner <> '' AND", [owner]];
    const sql = `SELECT * FROM gaios_sessions WHERE ${ofOwner} id NOT IN (SELECT value FROM json_each(?)) ORDER BY used LIMIT 1`;
    return sessionOf(this.database.get(sql, ...owners, JSON.stringify(ids)));
  }

  /** Stores a session. Only the table of a strict machine has the column `owner`. */
  putSession({ id, owner, floor, last, usedMs, bytes }: StoredSession): void {
    if (owner === undefined) this.database.run(PUT_SESSION, id, floor, last, usedMs, bytes);
    else this.database.run(PUT_OWNED_SESSION, id, floor, last, usedMs, bytes, owner);
  }

  deleteSession(id: string): void {
    this.database.run('DELETE FROM gaios_sessions WHERE id = ?', id);
    this.database.run('DELETE FROM gaios_replies WHERE session = +?', id);
  }

  reply(id: string, number: number): Reply | undefined {
    const row = this.database.get('SELECT * FROM gaios_replies WHERE session = ? AND number = ?', id, number);
    return row && { status: row['status'] as ReplyStatus, value: row['value'] as Uint8Array };
  }

  putReply(id: string, number: number, { status, value }: Reply): void {
    this.database.run('INSERT INTO gaios_replies VALUES (?, ?, ?, ?)', id, number, status, value);
  }

  deleteRepliesBelow(id: string, number: number, bytes?: number): number {
    bytes ??= this.bytesOfReplies(id, 0, number);
    this.database.run('DELETE FROM gaios_replies WHERE session = +? AND number < +?', id, number);
    return bytes;
  }

  protected bytesOfReplies(id: string, from: number, below: number): number {
    const sql =
      'SELECT total(length(value)) FROM gaios_replies WHERE session = +? AND number >= +? AND number < +?';
    return Number(this.database.value(sql, id, from, below));
  }

  /** A key is stored encoded, since SQLite's text does not keep lone surrogates. */
  putTimer({ name, key, dueMs, order, payload }: StoredTimer): void {
    const sql = 'INSERT INTO gaios_timers VALUES (?, ?, ?, ?, ?)';
    this.database.run(sql, dueMs, order, name, encoded(key), payload);
  }

  deleteTimer(name: string, key: string): boolean {
    const sql = 'DELETE FROM gaios_timers WHERE name = ? AND key = ?';
    return this.database.run(sql, name, encoded(key)).changes > 0;
  }

  hasTimer(name: string, key: string): boolean {
    const sql = 'SELECT 1 FROM gaios_timers WHERE name = ? AND key = ?';
    return this.database.value(sql, name, encoded(key)) !== undefined;
  }

  timersNamed(name: string): readonly StoredTimer[] {
    return this.database
      .all('SELECT * FROM gaios_timers WHERE name = +? ORDER BY position', name)
      .map(timerOf);
  }

  firstTimer(): StoredTimer | undefined {
    const row = this.database.get('SELECT * FROM gaios_timers ORDER BY due_ms, position LIMIT 1');
    return row && timerOf(row);
  }

  countTimersDue(nowMs: number, countMax: number): number {
    const sql = 'SELECT count(*) FROM (SELECT 1 FROM gaios_timers WHERE due_ms <= +? LIMIT +?)';
    return Number(this.database.value(sql, nowMs, countMax));
  }

  putEvent(number: number, event: Uint8Array): void {
    this.database.run('INSERT INTO gaios_events VALUES (?, ?)', number, event);
  }

  event(number: number): Uint8Array {
    return this.database.value('SELECT event FROM gaios_events WHERE number = ?', number) as Uint8Array;
  }

  deleteEvent(number: number): number {
    const bytes = Number(
      this.database.value('SELECT length(event) FROM gaios_events WHERE number = ?', number),
    );
    this.database.run('DELETE FROM gaios_events WHERE number = ?', number);
    return bytes;
  }

  putEffect({ position, id, name, addedMs, payload }: StoredEffect): void {
    this.database.run(
      'INSERT INTO gaios_effects VALUES (?, ?, ?, ?, ?)',
      position,
      id,
      name,
      addedMs,
      payload,
    );
  }

  effect(position: number): StoredEffect | undefined {
    const row = this.database.get('SELECT * FROM gaios_effects WHERE position = ?', position);
    return (
      row && {
        position,
        id: row['id'] as string,
        name: row['name'] as string,
        addedMs: row['added_ms'] as number,
        payload: row['payload'] as Uint8Array,
      }
    );
  }

  deleteEffect(position: number): void {
    this.database.run('DELETE FROM gaios_effects WHERE position = ?', position);
  }

  effectsAfter(position: number): readonly Pick<StoredEffect, 'position' | 'name'>[] {
    if (!this.#hasTables()) return [];
    return this.database
      .all('SELECT position, name FROM gaios_effects WHERE position > +? ORDER BY position', position)
      .map((row) => ({ position: Number(row['position']), name: row['name'] as string }));
  }

  table<T>(name: string): Table<T> {
    return new RowTable(this.database, this.cache, name);
  }
}

const rowOf = (header: Header): [number, Uint8Array] => [formatOf(header), encoded(header)];

const timerOf = (row: Row): StoredTimer => ({
  name: row['name'] as string,
  key: decodeStored(row['key']) as string,
  dueMs: row['due_ms'] as number,
  order: Number(row['position']),
  payload: row['payload'] as Uint8Array,
});

/**
 * Returns a function that puts the header back as it is now. When the user rolls back to a savepoint, timers, events
 * and effects are undone with the other rows, so the header must count them as before. The limits, and the numbers that
 * only give an order, stay as they do in 0.2.0.
 */
const restorerOf = (header: Header | undefined): (() => void) => {
  const saved = { ...header };
  return () => {
    if (header === undefined) return;
    const { limits, timersSet, effectsAdded } = header;
    Object.assign(header, saved, { limits, timersSet, effectsAdded });
  };
};

/** Converts a row to a session. With the option `safeIntegers`, integers come as bigints. */
const sessionOf = (row: Row | undefined): StoredSession | undefined =>
  row && {
    id: row['id'] as string,
    owner: (row['owner'] as string | null | undefined) ?? undefined,
    floor: Number(row['floor']),
    last: Number(row['last']),
    usedMs: row['used_ms'] as number,
    bytes: Number(row['bytes']),
  };
