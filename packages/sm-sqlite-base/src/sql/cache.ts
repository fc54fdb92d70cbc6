/**
 * What a connection remembers of its database, so that operations and reads need not ask again. It forgets before anything
 * may change, and keeps what a batch has written only if that batch succeeds. So a rollback leaves nothing stale.
 */

import type { ReadDatabase } from '../base/machine-database.ts';
import { DEFINITIONS, StoredDates } from './stored-dates.ts';
import { concernsChanges, namesLateRows } from './summary.ts';

export interface SchemaFacts {
  /** The tables for sessions, timers, events and effects exist. */
  readonly hasStore: boolean;
  /** A strict class is in force. */
  readonly isStrict: boolean;
  /** Also true if a table only has the word "deferred" in its definition. */
  readonly mayDeferKeys: boolean;
  readonly hasVirtualTables: boolean;
  /** ANALYZE has run. */
  readonly hasStatistics: boolean;
  /** A view, trigger or virtual table may show the header or the journal to SQL that does not name their tables. */
  readonly exposesLateRows: boolean;
  /** The schema may read or set `changes()` for SQL whose own text does not. */
  readonly concernsChanges: boolean;
  /** The tables with a partial index, in lower case. If there is one, this also has all views. */
  readonly partiallyIndexed: ReadonlySet<string>;
  readonly storedDates: StoredDates;
}

const SCHEMA_FACTS = `
WITH gaios_objects AS (SELECT * FROM sqlite_schema UNION ALL SELECT * FROM sqlite_temp_schema),
  gaios_partial AS (SELECT tbl_name FROM gaios_objects WHERE type = 'index' AND sql LIKE '%where%' AND tbl_name <> 'gaios_sessions')
SELECT total(name = 'gaios_header') AS store, total(name = 'gaios_rows') AS strict,
  total(sql LIKE '%deferred%' AND name <> 'gaios_deferred') AS deferring,
  total(sql LIKE 'CREATE VIRTUAL%') AS virtual, total(name = 'sqlite_stat4') AS statistics,
  (SELECT group_concat(sql, ';') FROM gaios_objects) AS texts,
  (SELECT group_concat(sql, ';') FROM gaios_objects WHERE type IN ('view', 'trigger') OR sql LIKE 'CREATE VIRTUAL%') AS indirect,
  (SELECT json_group_array(lower(tbl_name)) FROM gaios_objects
    WHERE tbl_name IN gaios_partial OR type = 'view' AND EXISTS (SELECT 1 FROM gaios_partial)) AS partial,
  (${DEFINITIONS}) AS definitions
FROM gaios_objects WHERE type = 'table'`;

/** The first row of a table in `gaios_rows`. An empty table has no key, no row, and the rank Infinity. */
export interface FirstRow {
  readonly key: string | undefined;
  readonly rank: number;
  readonly rows: readonly unknown[];
}

/** What the cache reads of the header of a typed machine. */
interface Header {
  readonly strict?: { readonly version: number; readonly refused?: unknown };
}

interface Transactions {
  readonly isSettled: boolean;
  restore(): void;
  readonly late: { set(sql: string, parameters: (() => readonly unknown[]) | undefined): void };
}

export class Cache {
  readonly #transactions: Transactions;
  readonly #reads: ReadDatabase;
  #schema: SchemaFacts | undefined;
  #header: Header | undefined;
  #journal: object | undefined;
  readonly #firstRows = new Map<string, FirstRow>();
  /** The running batch, with the header that it has written last. */
  #batch: { header?: Header } | undefined;

  constructor(transactions: Transactions, reads: ReadDatabase) {
    this.#transactions = transactions;
    this.#reads = reads;
  }

  /** Undefined in a batch that may have changed the schema, or before which nobody has asked. */
  get schema(): SchemaFacts | undefined {
    if (this.#schema !== undefined || !this.#transactions.isSettled) return this.#schema;
    const { store, strict, deferring, virtual, statistics, texts, indirect, partial, definitions } =
      this.#reads.get(SCHEMA_FACTS) ?? {};
    return (this.#schema = {
      hasStore: store !== 0,
      isStrict: strict !== 0,
      mayDeferKeys: deferring !== 0,
      hasVirtualTables: virtual !== 0,
      hasStatistics: statistics !== 0,
      exposesLateRows: namesLateRows((indirect as string | null) ?? ''),
      concernsChanges: virtual !== 0 || concernsChanges(texts as string),
      partiallyIndexed: new Set(JSON.parse(partial as string) as string[]),
      storedDates: new StoredDates(definitions as string),
    });
  }

  /** Call this before each statement that may change the schema. */
  forgetSchema(): void {
    this.#schema = undefined;
    this.#firstRows.clear();
  }

  /**
   * The first rows by the names of their tables, which row-table.ts keeps up to date. Like `schema`, this is undefined in a
   * trial, and after `exec` until the batch ends. Only `exec` sets a savepoint whose rollback can undo a write of such a row.
   */
  get firstRows(): Map<string, FirstRow> | undefined {
    return this.schema && this.#firstRows;
  }

  /** Each caller gets a header of its own, which it may change. */
  header<H extends Header>(read: () => H): H {
    // A redo that fails here is an error of the storage. Later it would count as an error of the user's view.
    this.#transactions.restore();
    if (this.#header === undefined && this.#transactions.isSettled) this.#header = read();
    const known = this.#header ?? this.#batch?.header;
    return known === undefined ? read() : copyOf(known as H);
  }

  /**
   * Call this before each write of the header. No rollback to a savepoint may undo that write. Returns true if the commit
   * is going to run `sql`, with the values that `rowOf` gives.
   */
  defersHeader<H extends Header>(header: H, sql: string, rowOf: (header: H) => readonly unknown[]): boolean {
    const before = this.#header ?? this.#batch?.header;
    this.#header = undefined;
    if (this.#batch === undefined) return false;
    const copy = (this.#batch.header = copyOf(header));
    const defers = this.#schema?.exposesLateRows === false && fitsOnePage(before) && fitsOnePage(copy);
    this.#transactions.late.set(sql, defers ? () => rowOf(copy) : undefined);
    return defers;
  }

  /** A batch changes the journal in place. A trial is going to be rolled back, so it gets a journal of its own. */
  journal<J extends object>(read: () => J): J {
    return this.#batch !== undefined || this.#transactions.isSettled
      ? ((this.#journal ??= read()) as J)
      : read();
  }

  /** Like `defersHeader`, for the journal at the end of an entry. */
  defersJournal(journal: object, sql: string, parameters: () => readonly unknown[]): boolean {
    if (this.#batch === undefined) return false;
    this.#journal = journal;
    const defers = this.#schema?.exposesLateRows === false;
    this.#transactions.late.set(sql, defers ? parameters : undefined);
    return defers;
  }

  /** Runs a batch, and learns the header that it has written, unless it throws. */
  learnFrom(batch: () => void): void {
    this.#batch = {};
    try {
      batch();
      this.#header ??= this.#batch.header;
    } catch (error) {
      this.#firstRows.clear();
      this.#journal = undefined;
      throw error;
    } finally {
      this.#batch = undefined;
    }
  }
}

/**
 * Whether this is the header of a strict machine that is sure to need no overflow page. Writes of such a row leave no trace
 * in the file, whose bytes must not depend on when a replica commits. Only the refused names have no limit on their size.
 */
const fitsOnePage = (header: Header | undefined): boolean =>
  header?.strict !== undefined && header.strict.refused === undefined;

/** The other objects in a header are replaced, and never changed. */
const copyOf = <H extends Header>(header: H): H =>
  header.strict === undefined ? { ...header } : { ...header, strict: { ...header.strict } };

/** Undefined for a database that only wraps another. */
export const cacheOf = (database: ReadDatabase): Cache | undefined => (database as { cache?: Cache }).cache;
