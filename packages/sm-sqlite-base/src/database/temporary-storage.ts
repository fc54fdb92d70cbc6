/**
 * Where SQLite keeps sorts, statement journals and temporary tables. Normally that is memory. For work on whole tables, it
 * is files in the machine's `directory`: the system's temporary folder may be small, read-only, or itself in memory.
 */

import { resolve } from 'node:path';
import type Database from 'better-sqlite3';

import { DETECTOR_TABLE } from '../sql/deferred-keys.ts';
import { FORGET_TABLE } from '../sql/determinism.ts';
import type { SqlRules } from '../sql/rules.ts';

export class TemporaryStorage {
  /**
   * Makes SQLite close its temporary files. Temporary files are used only if this is set. SQLite unlinks such a file as
   * it opens it, so a crash leaves none. But in exclusive mode it keeps the statement journal open, with rows that no
   * purge would reach.
   */
  closeFiles: (() => void) | undefined;
  /** The machine's `directory`, which outlasts the folder of any group. Temporary files need this, too. */
  directory: string | undefined;
  readonly #raw: Database.Database;
  readonly #tables: string;

  constructor(raw: Database.Database, { ownsPrefix }: SqlRules) {
    this.#raw = raw;
    // FORGET_TABLE is created last, because no operation begins without it. An error halfway then stalls the replica,
    // instead of failing a handler.
    this.#tables = ownsPrefix ? `${DETECTOR_TABLE}; ${FORGET_TABLE}` : FORGET_TABLE;
  }

  /**
   * Runs a whole transaction, which finds the connection as a restart leaves it. SQLite drops its temporary tables, and
   * reads the schema and the statistics again. It also forgets which tables were queried, by which `PRAGMA optimize` goes.
   */
  withResetConnection<T>(place: 'files' | 'memory', transaction: () => T): T {
    if (place === 'memory' || this.closeFiles === undefined || this.directory === undefined) {
      this.#moveTo('memory');
      return transaction();
    }
    this.#useFolder(resolve(this.directory));
    try {
      this.#moveTo('file');
      return transaction();
    } finally {
      this.#moveTo('memory');
      this.closeFiles();
    }
  }

  /**
   * Resets the connection, and sets where it keeps temporary data. It sets `default` first, because only a change of
   * the setting causes the reset.
   */
  #moveTo(store: 'file' | 'memory'): void {
    this.#raw.exec(`PRAGMA temp_store = default; PRAGMA temp_store = ${store}; ${this.#tables}`);
  }

  /**
   * Sets the folder for temporary files. It is one setting for the whole process, which SQLite guards with a mutex. It is
   * never set back, because a migration on another thread may still need it.
   */
  #useFolder(path: string): void {
    this.#raw.exec(`PRAGMA temp_store_directory = '${path.replaceAll("'", "''")}'`);
  }
}
