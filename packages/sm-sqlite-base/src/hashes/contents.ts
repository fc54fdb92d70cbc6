/**
 * Hashes a database, by which a node compares replicas. The hash of the contents has the rows of the user's tables. It
 * leaves out what rightly differs between replicas that ran a migration at different places of the log: the text of the
 * schema, SQLite's statistics, and the replies and events in the tables of Gaios. The hash of the rest has those, except
 * the statistics, and what the full-text indexes contain.
 */

import type Database from 'better-sqlite3';
import type { Hashing } from '@gaios/sm-base';

import { codeOf, isOfStorage } from '../base/errors.ts';
import { quoted, type SqlValue } from '../base/machine-database.ts';
import { readingFile } from '../base/read-only.ts';
import { rowsOf, tablesWithRows, ValueHash } from './digest.ts';

const OWN = /^gaios_/;
const STATISTICS = /^sqlite_stat/;
const STEP_WORK = 500;
const VALUE_WORK = 10;
const BYTES_PER_WORK = 32;

type Rows = Iterable<readonly SqlValue[]>;

export interface RowOrder {
  /**
   * Whether the counters of AUTOINCREMENT are hashed by name. SQLite has them in the order of their first use, which differs if a
   * step has filled a table at different places of the log. The steps of a typed machine have fixed places.
   */
  readonly sortsCounters: boolean;
}

export const hashContents = (database: Database.Database, order: RowOrder): Hashing =>
  hashRows(userRows(database, order));

/** Hashes the user's rows in the database of a checkpoint. Others may read that file at the same time. */
export const hashContentsOfFile = (path: string, order: RowOrder): Hashing =>
  inFile(path, (database) => userRows(database, order));

export const hashRestOfFile = (path: string): Hashing => inFile(path, otherRows);

function* userRows(database: Database.Database, { sortsCounters }: RowOrder): Rows {
  for (const table of tablesWithRows(database)) {
    if (OWN.test(table) || STATISTICS.test(table)) continue;
    yield [table];
    yield* rowsOf(database, table, sortsCounters && table === 'sqlite_sequence' ? 'name' : undefined);
  }
}

function* otherRows(database: Database.Database): Rows {
  const select = (sql: string): Rows => database.prepare(sql).raw().safeIntegers().iterate() as Rows;
  yield [Number(database.pragma('user_version', { simple: true }))];
  yield* select("SELECT name, sql FROM sqlite_schema WHERE name NOT GLOB 'sqlite_stat*' ORDER BY type, name");
  for (const table of tablesWithRows(database)) if (OWN.test(table)) yield* rowsOf(database, table);
  // The segments of a full-text index depend on where transactions ended, but its terms do not.
  const shadows = (database.pragma('main.table_list') as readonly { name: string; type: string }[])
    .filter(({ type }) => type === 'shadow')
    .map(({ name }) => name);
  for (const shadow of shadows.toSorted()) {
    const [, table, suffix] = /^(.*)_(idx|segdir)$/s.exec(shadow) ?? [];
    if (table === undefined) continue;
    const terms =
      suffix === 'idx' ? `fts5vocab(main, ${quoted(table)}, instance)` : `fts4aux(main, ${quoted(table)})`;
    try {
      database.exec(
        `DROP TABLE IF EXISTS temp.gaios_terms; CREATE VIRTUAL TABLE temp.gaios_terms USING ${terms}`,
      );
      yield* select('SELECT * FROM temp.gaios_terms');
    } catch (error) {
      // If the user's SQL has spoilt the index, it has done so on all replicas.
      if (isOfStorage(error) || !codeOf(error).startsWith('SQLITE_')) throw error;
      yield [codeOf(error)];
    }
  }
}

function* hashRows(rows: Rows): Hashing {
  const hash = new ValueHash();
  let work = 0;
  for (const row of rows) {
    for (const value of row) {
      hash.add(value);
      const isLong = typeof value === 'string' || value instanceof Uint8Array;
      work += VALUE_WORK + (isLong ? Math.floor(value.length / BYTES_PER_WORK) : 0);
    }
    if (work < STEP_WORK) continue;
    hash.flush();
    yield work;
    work = 0;
  }
  return hash.digest().toString('base64url').slice(0, 12);
}

const inFile = (path: string, rows: (database: Database.Database) => Rows): Hashing =>
  readingFile(path, (database) => hashRows(rows(database)));
