/** Computes a digest of the user's tables. Equal contents have equal digests, however the pages are arranged. */

import { createHash, type Hash } from 'node:crypto';
import type Database from 'better-sqlite3';

import { codeOf } from '../base/errors.ts';
import { quoted, type SqlValue } from '../base/machine-database.ts';

/**
 * Tables with the segments of a full-text index, which depend on where transactions ended. The texts are in other
 * tables.
 */
const SEGMENTS = /_(?:data|idx|segments|segdir)$/;

/** A step ends after this many values, or once their texts and blobs have this many bytes. */
const STEP_VALUES = 2048;
const STEP_BYTES = 256 * 1024;

interface SchemaObject {
  readonly name: string;
  readonly type: string;
  readonly sql: string;
}

/** Yields after each step. Until the end, the connection has a statement open, and can only read. */
export function* digestTables(database: Database.Database): Generator<void, Uint8Array> {
  const hash = new ValueHash();
  for (const object of objectsOf(database)) {
    hash.add(object.sql);
    for (const row of hasRows(object) ? rowsOf(database, object.name) : []) {
      for (const value of row) hash.add(value);
      if (hash.endsStep()) yield;
    }
  }
  return hash.digest();
}

export const tablesWithRows = (database: Database.Database): string[] =>
  objectsOf(database)
    .filter(hasRows)
    .map(({ name }) => name);

const objectsOf = (database: Database.Database): SchemaObject[] => {
  const objects = database
    .prepare(
      "SELECT name, type, sql FROM sqlite_schema WHERE name <> 'gaios_machine' AND sql NOT NULL ORDER BY type, name",
    )
    .all() as readonly SchemaObject[];
  const shadows = new Set(
    database.prepare("SELECT name FROM pragma_table_list WHERE type = 'shadow'").pluck().all(),
  );
  return objects.filter(({ name }) => !(shadows.has(name) && SEGMENTS.test(name)));
};

/** The rows of a virtual table are in its shadow tables. */
const hasRows = ({ type, sql }: SchemaObject): boolean => type === 'table' && !/^CREATE VIRTUAL/i.test(sql);

/**
 * A virtual column may throw for a row that is older than the column. It does so on all replicas, and then the table is
 * read again without its virtual columns.
 */
export function* rowsOf(
  database: Database.Database,
  table: string,
  order = orderOf(database, table),
): Iterable<readonly SqlValue[]> {
  const select = (columns: string): Iterable<readonly SqlValue[]> => {
    const sql = `SELECT ${columns} FROM ${quoted(table)} ORDER BY ${order}`;
    // With bigints, 1 and 1.0 differ, and no digits are lost.
    return database.prepare(sql).raw().safeIntegers().iterate() as IterableIterator<readonly SqlValue[]>;
  };
  try {
    yield* select('*');
  } catch (error) {
    if (!['SQLITE_ERROR', 'SQLITE_TOOBIG'].includes(codeOf(error))) throw error;
    const stored = database
      .prepare('SELECT name FROM pragma_table_xinfo(?) WHERE hidden <> 2')
      .pluck()
      .all(table);
    yield* select((stored as readonly string[]).map(quoted).join(', '));
  }
}

const orderOf = (database: Database.Database, table: string): string => {
  const withoutRowid = database.prepare('SELECT wr FROM pragma_table_list WHERE name = ?').pluck().get(table);
  if (Number(withoutRowid) === 0) return 'rowid';
  const columns = database
    .prepare('SELECT name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk')
    .pluck()
    .all(table) as readonly string[];
  return columns.map(quoted).join(', ');
};

export class ValueHash {
  readonly #hash = createHash('sha256');
  /**
   * The values that are not hashed yet. They are collected because one call of the hash for each value would take most
   * of the time.
   */
  #text = '';
  #values = 0;
  #bytes = 0;

  /** Adds type and length first, so that different rows never give the same input. */
  add(value: SqlValue): void {
    this.#values++;
    if (value === null) this.#text += 'n';
    else if (typeof value === 'string') {
      this.#text += `t${Buffer.byteLength(value)}:${value}`;
      this.#bytes += value.length;
    } else if (value instanceof Uint8Array) {
      this.#text += `b${value.length}:`;
      this.flush().update(value);
      this.#bytes += value.length;
    } else this.#text += `${typeof value === 'bigint' ? 'i' : 'd'}${String(value)};`;
  }

  /** Whether enough was added since this last returned true. */
  endsStep(): boolean {
    if (this.#values < STEP_VALUES && this.#bytes < STEP_BYTES) return false;
    this.flush();
    this.#values = this.#bytes = 0;
    return true;
  }

  digest(): Buffer {
    return this.flush().digest();
  }

  flush(): Hash {
    this.#hash.update(this.#text);
    this.#text = '';
    return this.#hash;
  }
}
