/**
 * Hashes the rows of the user's tables, by which a node compares replicas. It leaves out what rightly differs between
 * replicas that ran a migration at different places of the log: the text of the schema, SQLite's statistics, and the
 * replies and events in the tables of Gaios.
 */

import Database from 'better-sqlite3';
import type { Hashing } from '@gaios/sm-base';

import { rowsOf, tablesWithRows, ValueHash } from './digest.ts';

const NOT_COMPARED = /^(?:gaios_|sqlite_stat)/;
const STEP_WORK = 500;
const VALUE_WORK = 10;
const BYTES_PER_WORK = 32;

export function* hashContents(database: Database.Database): Hashing {
  const hash = new ValueHash();
  let work = 0;
  for (const table of tablesWithRows(database)) {
    if (NOT_COMPARED.test(table)) continue;
    hash.add(table);
    for (const row of rowsOf(database, table)) {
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
  }
  return hash.digest().toString('base64url').slice(0, 12);
}

/** For the database of a checkpoint, which nobody else has open. */
export function* hashContentsOfFile(path: string): Hashing {
  const database = new Database(path, { timeout: 0, fileMustExist: true });
  try {
    // Avoids the shared-memory file.
    database.pragma('locking_mode = exclusive');
    database.pragma('query_only = 1');
    return yield* hashContents(database);
  } finally {
    database.close();
  }
}
