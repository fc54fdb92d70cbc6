/**
 * A `Table` of a strict machine, as rows of `gaios_rows`. Nearly every command asks for the first duration, and one with an
 * idempotency key for the oldest key. So the connection remembers first rows. For the `+?`, see sqlite-store.ts.
 */

import { decodeState, encodePooled } from '@gaios/codec';
import type { Table } from '@gaios/machine';
import { GaiosError } from '@gaios/sm-base';
import { messageOf, type Cache } from '@gaios/sm-sqlite-base/connection/internal';
import type { MachineDatabase } from '@gaios/sm-sqlite-base';

/** How many first rows a connection remembers, and the size of the largest. */
const REMEMBERED = { rowsMax: 32, bytesMax: 4096 };

const NEXT_POSITION = '(SELECT coalesce(max(position), 0) + 1 FROM gaios_rows WHERE name = +? AND rank = +?)';
const PUT_ROW = `REPLACE INTO gaios_rows VALUES (?, ?, ${NEXT_POSITION}, ?, ?)`;

const IN_ORDER = 'FROM gaios_rows WHERE name = +? ORDER BY rank, position';
const FIRST_ROW = `SELECT key, rank, row ${IN_ORDER} LIMIT 1`;
const FIRST_ROWS = `SELECT row ${IN_ORDER} LIMIT +?`;

export class RowTable<T> implements Table<T> {
  readonly #database: MachineDatabase;
  readonly #cache: Cache | undefined;
  readonly #name: string;

  constructor(database: MachineDatabase, cache: Cache | undefined, name: string) {
    this.#database = database;
    this.#cache = cache;
    this.#name = name;
  }

  get(key: string): T | undefined {
    const sql = 'SELECT row FROM gaios_rows WHERE name = ? AND key = ?';
    const row = this.#database.value(sql, this.#name, encoded(key));
    return row === undefined ? undefined : (decodeStored(row) as T);
  }

  put(key: string, row: T, rank = 0): void {
    this.#changing(key, rank);
    this.#database.run(PUT_ROW, this.#name, rank, this.#name, rank, encoded(key), encoded(row));
  }

  delete(key: string): boolean {
    this.#changing(key);
    const sql = 'DELETE FROM gaios_rows WHERE name = ? AND key = ?';
    return this.#database.run(sql, this.#name, encoded(key)).changes > 0;
  }

  lastRank(): number {
    return Number(
      this.#database.value('SELECT max(rank) FROM gaios_rows WHERE name = +?', this.#name) ?? -Infinity,
    );
  }

  first(countMax: number): readonly T[] {
    if (countMax === 1) return this.#firstRow();
    const rows = this.#database.all(FIRST_ROWS, this.#name, countMax === Infinity ? -1 : countMax);
    return rows.map(({ row }) => decodeStored(row) as T);
  }

  #firstRow(): readonly T[] {
    const firstRows = this.#cache?.firstRows;
    const known = firstRows?.get(this.#name);
    if (known !== undefined) return known.rows as readonly T[];
    const {
      key,
      rank = Infinity,
      row,
    } = (this.#database.get(FIRST_ROW, this.#name) ?? {}) as {
      readonly key?: Uint8Array;
      readonly rank?: number;
      readonly row?: Uint8Array;
    };
    const rows = row === undefined ? [] : [decodeStored(row) as T];
    if (firstRows === undefined || (row?.length ?? 0) > REMEMBERED.bytesMax) return rows;
    if (firstRows.size >= REMEMBERED.rowsMax) firstRows.clear();
    firstRows.set(this.#name, { key: key && (decodeStored(key) as string), rank, rows });
    return rows;
  }

  /** Forgets the first row if it has this key, or if a new row of this rank may come before it. */
  #changing(key: string, rank?: number): void {
    const firstRows = this.#cache?.firstRows;
    const first = firstRows?.get(this.#name);
    if (first !== undefined && (first.key === key || (rank !== undefined && rank <= first.rank)))
      firstRows?.delete(this.#name);
  }
}

/** The bytes of a value as a parameter. They may come from the pool, since SQLite and the redo log copy them. */
export const encoded = (value: unknown): Uint8Array => encodePooled(value, { bytesMax: Infinity });

/** Gaios has encoded these bytes itself. @throws GaiosError STORAGE_DAMAGED */
export const decodeStored = (bytes: unknown): unknown => {
  try {
    return decodeState(bytes as Uint8Array);
  } catch (cause) {
    if (!(cause instanceof GaiosError)) throw cause;
    throw new GaiosError('STORAGE_DAMAGED', `a row in the tables of Gaios: ${messageOf(cause)}`, { cause });
  }
};
