/** How far an import has got. The file is a SQLite database, for its durable writes and for a lock that ends with the process. */

import zlib from 'node:zlib';
import Database from 'better-sqlite3';
import { printable } from '@gaios/sm-base';
import { CliError } from '@gaios/cli-base/calls/internal';

export interface Progress {
  /** How many rows at the start of the file are done, and the hash of their cells. */
  readonly rows: number;
  readonly hash: string;
  /** The `--from-line` with which the import began. */
  readonly fromLine?: number | undefined;
  /** The idempotency key of the last batch that was imported, and the line of its last row. */
  readonly last?: { readonly key: string; readonly line: number } | undefined;
  /** The hash of the `--query` whose rows are all imported. */
  readonly finishedQuery?: string | undefined;
  /** The next batch, which may have been sent. */
  readonly pending?:
    { readonly key: string; readonly rows: number; readonly lines: readonly [number, number] } | undefined;
}

const REMEDY = 'Find the last row that the machine has, delete the file, and continue with --from-line';

const encode = (progress: Progress): string =>
  JSON.stringify({ ...progress, crc32: zlib.crc32(JSON.stringify(progress)) });

/** Releases before 0.6.0 wrote no checksum. */
const decode = (json: string): Progress | undefined => {
  try {
    const { crc32: sum, ...progress } = JSON.parse(json) as Progress & { crc32?: number };
    return sum === undefined || sum === zlib.crc32(JSON.stringify(progress)) ? progress : undefined;
  } catch {
    return undefined;
  }
};

export class ProgressFile {
  readonly path: string;
  #database: Database.Database | undefined;

  constructor(path: string) {
    this.path = path;
  }

  read(): Progress | undefined {
    const json = this.#use((database) => database.prepare('SELECT json FROM progress').pluck().get());
    if (json === undefined) return undefined;
    const progress = decode(json as string);
    if (progress !== undefined) return progress;
    throw new CliError(printable(`${this.path} is damaged. ${REMEDY}`));
  }

  write(progress: Progress): void {
    this.#use((each) => each.prepare('REPLACE INTO progress VALUES (0, ?)').run(encode(progress)));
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
      if (code === 'SQLITE_CORRUPT' || code === 'SQLITE_NOTADB')
        throw new CliError(
          printable(
            `${this.path} is damaged, or is no progress file. If it is the one of this import: ${REMEDY}. Otherwise name another with --progress`,
          ),
          { cause },
        );
      const why =
        code === 'SQLITE_BUSY' ? 'another import is using it' : `${message}; --progress names another file`;
      throw new CliError(printable(`cannot keep the progress in ${this.path}: ${why}`), { cause });
    }
  }
}
