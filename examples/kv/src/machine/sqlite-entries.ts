/** The entries in SQLite. An object caches what it has read, so it must not outlive its transaction. */

import type { MachineDatabase, ReadDatabase, SqlValue } from '@gaios/sm-sqlite-base';

import { NEVER, type Entries, type Entry, type ReadEntries } from './kv-entries.ts';

/** A table with rowids: searches use an index without the values, and rowids keep the order in which keys were created. */
export const ENTRIES_TABLE = 'CREATE TABLE entries (key BLOB NOT NULL UNIQUE, value BLOB NOT NULL) STRICT';

/**
 * Created by the first operation that sets a deadline. After a migration, the first release would refuse the database
 * and its checkpoints, even if no key ever had a deadline.
 */
const DEADLINE_TABLES = `
  CREATE TABLE deadlines (key BLOB PRIMARY KEY, at_ms INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  CREATE INDEX deadlines_by_time ON deadlines (at_ms, key);
  CREATE TABLE clock (now_ms INTEGER NOT NULL) STRICT;
  INSERT INTO clock VALUES (0)`;

/** Number of rows in memory at a time. */
const ROWS_AT_ONCE = 1000;

export class ReadStoredEntries<D extends ReadDatabase = ReadDatabase> implements ReadEntries {
  protected readonly database: D;
  hasDeadlineTables: boolean;
  protected cachedEarliestMs: number | undefined;

  constructor(database: D, isKnownWithoutDeadlines: boolean) {
    this.database = database;
    this.hasDeadlineTables =
      !isKnownWithoutDeadlines &&
      database.value("SELECT 1 FROM sqlite_schema WHERE name = 'clock'") !== undefined;
  }

  get size(): number {
    return Number(this.database.value('SELECT count(*) FROM entries'));
  }

  get earliestMs(): number {
    if (!this.hasDeadlineTables) return NEVER;
    this.cachedEarliestMs ??= Number(this.database.value('SELECT min(at_ms) FROM deadlines') ?? NEVER);
    return this.cachedEarliestMs;
  }

  get clockMs(): number {
    return this.hasDeadlineTables ? Number(this.database.value('SELECT now_ms FROM clock')) : 0;
  }

  get(key: Buffer): Entry | undefined {
    const value = this.database.value('SELECT value FROM entries WHERE key = ?', key) as Buffer | undefined;
    return value === undefined ? undefined : { value, deadlineMs: this.#deadline(key) };
  }

  deadlineOf(key: Buffer): number | undefined {
    const exists = this.database.value('SELECT 1 FROM entries WHERE key = ?', key) !== undefined;
    return exists ? this.#deadline(key) : undefined;
  }

  countDeadlines(upToMs: number): number {
    if (!this.hasDeadlineTables) return 0;
    const sql = 'SELECT count(*) FROM deadlines WHERE at_ms <= ?';
    return Number(this.database.value(sql, Math.min(upToMs, Number.MAX_SAFE_INTEGER)));
  }

  keys(): Buffer[] {
    return this.database.all('SELECT key FROM entries ORDER BY rowid').map(({ key }) => key as Buffer);
  }

  /** The position of a key is its rowid. */
  page(position: number, count: number): { keys: Buffer[]; next: number } {
    const sql = 'SELECT rowid, key FROM entries WHERE rowid < ? ORDER BY rowid DESC LIMIT ?';
    const limit = Math.max(0, Math.min(count, Number.MAX_SAFE_INTEGER));
    const rows = this.database.all(sql, position === 0 ? Number.MAX_SAFE_INTEGER : position, limit);
    const next = rows.length < count ? 0 : Number(rows.at(-1)?.['rowid'] ?? 0);
    return { keys: rows.map(({ key }) => key as Buffer), next };
  }

  *sorted(): Iterable<readonly [Buffer, Buffer]> {
    const page = `SELECT key, value FROM entries WHERE key > ? ORDER BY key LIMIT ${ROWS_AT_ONCE}`;
    const empty = this.get(Buffer.alloc(0));
    if (empty !== undefined) yield [Buffer.alloc(0), empty.value as Buffer];
    let last: SqlValue = Buffer.alloc(0);
    for (;;) {
      const rows = this.database.all(page, last);
      for (const { key, value } of rows) yield [key as Buffer, value as Buffer];
      last = rows.at(-1)?.['key'] ?? last;
      if (rows.length < ROWS_AT_ONCE) return;
    }
  }

  #deadline(key: Buffer): number {
    if (this.earliestMs === NEVER) return NEVER;
    return Number(this.database.value('SELECT at_ms FROM deadlines WHERE key = ?', key) ?? NEVER);
  }
}

export class StoredEntries extends ReadStoredEntries<MachineDatabase> implements Entries {
  set(key: Buffer, value: Buffer, keepsDeadline: boolean): void {
    const sql = 'INSERT INTO entries VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value';
    this.database.run(sql, key, value);
    if (!keepsDeadline) this.#dropDeadline(key);
  }

  setDeadline(key: Buffer, deadlineMs: number): void {
    if (deadlineMs === NEVER) return this.#dropDeadline(key);
    if (!this.hasDeadlineTables) this.database.exec(DEADLINE_TABLES);
    this.hasDeadlineTables = true;
    this.database.run('REPLACE INTO deadlines VALUES (?, ?)', key, deadlineMs);
    this.cachedEarliestMs = undefined;
  }

  setClock(nowMs: number): void {
    this.database.run('UPDATE clock SET now_ms = ?', nowMs);
  }

  delete(key: Buffer): boolean {
    this.#dropDeadline(key);
    return this.database.run('DELETE FROM entries WHERE key = ?', key).changes > 0;
  }

  deleteExpired(nowMs: number, count: number): void {
    if (this.earliestMs > nowMs) return;
    const sql = 'SELECT key FROM deadlines WHERE at_ms <= ? ORDER BY at_ms, key LIMIT ?';
    for (const { key } of this.database.all(sql, nowMs, count)) this.delete(key as Buffer);
  }

  clear(): void {
    this.database.run('DELETE FROM entries');
    if (this.hasDeadlineTables) this.database.run('DELETE FROM deadlines');
    this.cachedEarliestMs = undefined;
  }

  #dropDeadline(key: Buffer): void {
    if (this.earliestMs === NEVER) return;
    const { changes } = this.database.run('DELETE FROM deadlines WHERE key = ?', key);
    if (changes > 0) this.cachedEarliestMs = undefined;
  }
}
