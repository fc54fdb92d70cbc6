/** How far an import has got. The file is a SQLite database, for its durable writes and for a lock that ends with the process. */

import Database from 'better-sqlite3';
import { printable } from '@gaios/sm-base';
import { CliError } from '../failure.ts';

export interface Progress {
  /** How many rows at the start of the file are done, and the hash of their cells. */
  readonly rows: number;
  readonly hash: string;
  /** The `--from-line` with which the import began. */
  readonly fromLine?: number | undefined;
  /** The idempotency key of the last batch that was imported, and the line of its last row. */
  readonly last?: { readonly key: string; readonly line: number } | undefined;
  /** The next batch, which may have been sent. */
  readonly pending?:
    { readonly key: string; readonly rows: number; readonly lines: readonly [number, number] } | undefined;
}

export class ProgressFile {
  readonly path: string;
  #database: Database.Database | undefined;

  constructor(path: string) {
    this.path = path;
  }

  read(): Progress | undefined {
    const json = this.#use((database) => database.prepare('SELECT json FROM progress').pluck().get());
    return json === undefined ? undefined : (JSON.parse(json as string) as Progress);
  }

  write(progress: Progress): void {
    this.#use((each) => each.prepare('REPLACE INTO progress VALUES (0, ?)').run(JSON.stringify(progress)));
  }

  close(): void {
    this.#database?.close();
  }

  #use<T>(act: (database: Database.Database) => T): T {
    try {
      if (this.#database === undefined) {
        this.#database = new Database(this.path, { timeout: 0 });
        this.#database
          .exec(`PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON;
          BEGIN EXCLUSIVE; CREATE TABLE IF NOT EXISTS progress (id INTEGER PRIMARY KEY, json TEXT); COMMIT`);
      }
      return act(this.#database);
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException;
      const why =
        code === 'SQLITE_BUSY' ? 'another import is using it' : `${message}; --progress names another file`;
      throw new CliError(printable(`cannot keep the progress in ${this.path}: ${why}`), { cause });
    }
  }
}
