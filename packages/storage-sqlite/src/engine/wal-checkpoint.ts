/**
 * Copies SQLite's write-ahead log into the database without anybody waiting for the disk (background.ts). Left to
 * itself, SQLite would sync both files on the spot, and the log again whenever it restarts it. So SQLite is told to
 * sync nothing, and the order is kept here: sync the log, let SQLite copy it, sync the database, and only then void the
 * log. Until that moment the log is whole and contains everything that the database may hold in part, so a crash at any
 * point costs nothing. In the meantime nothing may be written to SQLite, because it would restart its log. The journal
 * takes the commits that arrive meanwhile, and still holds the contents of a log that is not synced yet.
 *
 * A log is voided by durably overwriting its header. If a copied log stayed valid and its end was then overwritten or
 * damaged, SQLite would restore old versions of some pages but not of others. The file keeps its size, because syncs
 * are faster when a file is overwritten in place.
 */

import { GaiosError } from '@gaios/sm-base';
import type Database from 'better-sqlite3';
import type { Work } from './background.ts';
import { closeBesideLog, openAll, SyncedFile, writeFully } from '../folder/files.ts';
import { checkDescriptor, reconsider } from '../folder/confirm-corruption.ts';
import { setSynchronous } from '../tables/open-database.ts';
import type { Synchronous } from '../base/database-options.ts';

export interface WalCheckpointParts {
  readonly database: Database.Database;
  readonly synchronous: Synchronous;
  readonly databasePath: string;
  readonly walPath: string;
}

/** SQLite finds no frames in a log that begins with these bytes. */
const noHeader = Buffer.alloc(32);

export class WalCheckpoint {
  /** SQLite's log. It must exist and remain the same file until `close`. */
  readonly #wal: SyncedFile;
  readonly #database: SyncedFile;
  readonly #parts: WalCheckpointParts;
  /** The whole log is copied into the database, but the copy may not be durable yet. */
  #isCopied = false;
  #isGuarded = false;

  /** From now on, everything written to SQLite must be in the journal too. SQLite's log must be empty, durably. */
  constructor(parts: WalCheckpointParts) {
    this.#parts = parts;
    [this.#wal, this.#database] = openAll<[SyncedFile, SyncedFile]>(
      [() => new SyncedFile(parts.walPath), () => new SyncedFile(parts.databasePath)],
      (file) => file.close(),
    );
    setSynchronous(parts.database, 'off');
  }

  /**
   * Call it when SQLite's log contains something that is not synced. If a thread ends with the database open, Node
   * closes the database, and SQLite copies its log and deletes it. With the guard, SQLite syncs what it copies. The
   * guard is not always on, because SQLite would then also sync on the spot whenever it restarts its log.
   */
  guard(): void {
    this.#setGuarded(true);
  }

  /** Afterwards, everything written to SQLite is durable in the database, and its log is void. */
  *run(): Work {
    yield this.#wal;
    this.#setGuarded(false);
    copyLog(this.#parts.database, 'PASSIVE');
    this.#isCopied = true;
    yield this.#database;
    this.#isCopied = false;
    writeFully(this.#wal.onTheSpot, { bytes: noHeader, at: 0, length: noHeader.length }, 0);
    yield this.#wal;
  }

  /** Throws the system's error if one of the files cannot be read. */
  checkReadable(): void {
    for (const { onTheSpot } of [this.#database, this.#wal]) checkDescriptor(onTheSpot);
  }

  /** Returns the error to report for a failure that may come from SQLite. */
  judge(error: unknown): unknown {
    return reconsider(
      error,
      () => this.checkReadable(),
      () => this.#parts.database.pragma('quick_check(1)', { simple: true }),
    );
  }

  /**
   * Also closes the database. SQLite then deletes its log, assuming that what it copied is durable, although it was
   * told not to sync. If the sync of the database failed or never completed, only the log is durable, so it is hidden
   * from SQLite.
   */
  close(): void {
    this.#wal.close();
    this.#database.close();
    const { database, synchronous, walPath } = this.#parts;
    setSynchronous(database, synchronous);
    if (this.#isCopied) closeBesideLog(database, walPath);
    else database.close();
  }

  #setGuarded(isGuarded: boolean): void {
    if (this.#isGuarded === isGuarded) return;
    const { database, synchronous } = this.#parts;
    setSynchronous(database, isGuarded && synchronous !== 'off' ? 'full' : 'off');
    this.#isGuarded = isGuarded;
  }
}

/** Copies the log into the database and truncates it. SQLite syncs according to the present `synchronous` level. */
export function emptyLog(database: Database.Database): void {
  copyLog(database, 'TRUNCATE');
}

function copyLog(database: Database.Database, mode: 'PASSIVE' | 'TRUNCATE'): void {
  const [result] = database.prepare(`PRAGMA wal_checkpoint(${mode})`).raw().all();
  const busy: unknown = Array.isArray(result) ? result[0] : undefined;
  if (busy !== 0)
    throw new GaiosError('STORAGE_IO', `the write-ahead log cannot be copied (${String(busy)})`);
}
