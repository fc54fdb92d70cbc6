/** Keeps the logs of several groups in a temporary file. An archive interleaves them, and a replay takes one at a time. */

import Database from 'better-sqlite3';
import { GaiosError, type LogRecord } from '@gaios/sm-base';

const PAGE_BYTES = 256 * 1024;

type Entry = Pick<LogRecord, 'instanceId' | 'value'>;

export class Spool {
  readonly #database: Database.Database;
  readonly #insert: Database.Statement<[string, number, Uint8Array]>;
  readonly #select: Database.Statement<[string, number, number], Entry>;

  /**
   * Creates the database, and begins a transaction that is never committed. SQLite writes to the file when its cache is
   * full.
   */
  constructor(path: string) {
    this.#database = new Database(path).unsafeMode();
    this.#database.exec(`PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; BEGIN;
      CREATE TABLE entries (log TEXT, instanceId INTEGER, value BLOB, UNIQUE (log, instanceId))`);
    this.#insert = this.#database.prepare('INSERT INTO entries VALUES (?, ?, ?)');
    this.#select = this.#database.prepare(
      'SELECT instanceId, value FROM entries WHERE log = ? AND instanceId BETWEEN ? AND ? ORDER BY instanceId',
    );
  }

  /** @throws GaiosError STORAGE_IO */
  add(log: string, entries: readonly Entry[]): void {
    try {
      for (const { instanceId, value } of entries) this.#insert.run(log, instanceId, value);
    } catch (cause) {
      const detail = `cannot copy the log to ${this.#database.name}: ${(cause as Error).message}`;
      throw new GaiosError('STORAGE_IO', detail, { cause });
    }
  }

  /** Reads a page of records that begins at `from`. It may end before `to`. */
  read(log: string, from: number, to: number): LogRecord[] {
    const page: LogRecord[] = [];
    let bytes = 0;
    for (const { instanceId, value } of this.#select.iterate(log, from, to)) {
      page.push({ instanceId, value, ballot: 0, chosen: true });
      if ((bytes += value.length) >= PAGE_BYTES) break;
    }
    return page;
  }

  close(): void {
    this.#database.close();
  }
}
