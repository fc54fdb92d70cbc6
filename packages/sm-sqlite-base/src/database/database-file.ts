/**
 * Lets checkpoints and purges read the file of an open database while operations go on. In WAL mode, the file changes only
 * when the write-ahead log is moved into it. While anybody watches the file, SQLite does not do that by itself, and the
 * watchers first learn which pages are going to change.
 *
 * The descriptor stays open as long as the database. Closing any descriptor of a file drops all POSIX locks that the
 * process holds on it, including those of SQLite.
 */

import { closeSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import type Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';

import { nothingWritten } from '../base/errors.ts';
import { PAGE_BYTES, type Settings } from '../base/settings.ts';
import { walBytesOf } from './reader-admission.ts';
import { FRAME_BYTES, HEADER_BYTES, pagesInWal, readFully } from './wal.ts';

export interface Watcher {
  /** These pages of the file may be overwritten next, and the write-ahead log may be emptied. Must not throw. */
  beforeMove(pages: readonly number[]): void;
}

/** The answer of `PRAGMA wal_checkpoint`: the log has `log` frames, of which the first `checkpointed` are in the file. */
interface Moved {
  readonly busy: number;
  readonly log: number;
  readonly checkpointed: number;
}

export class DatabaseFile {
  readonly raw: Database.Database;
  readonly path: string;
  readonly watchers: Set<Watcher> = new Set();
  /** The last move was complete. So while it is watched, the file alone is a sound database. */
  isWhole = false;
  readonly #settings: Settings;
  #descriptor: number | undefined;
  #walDescriptor: number | undefined;
  /** The size of the write-ahead log after the last move. */
  #walBytes = 0;
  /** The size of the write-ahead log after the last commit or move, if readers or watchers keep SQLite from reusing it. */
  #keptBytes = 0;
  #hasReaders = false;
  /** SQLite does not move the write-ahead log into the file by itself. */
  #isStill = false;
  /** The write-ahead log while a hash is under way, and until the next commit. */
  #walOfHash: Moved | undefined;

  constructor(raw: Database.Database, path: string, settings: Settings) {
    this.raw = raw;
    this.path = path;
    this.#settings = settings;
  }

  get descriptor(): number {
    return (this.#descriptor ??= this.#open(this.path));
  }

  get walDescriptor(): number {
    return (this.#walDescriptor ??= this.#open(`${this.path}-wal`));
  }

  count(pragma: 'page_count' | 'freelist_count'): number {
    return Number(this.raw.prepare(`SELECT * FROM pragma_${pragma}`).pluck().get());
  }

  readPage(number: number, into: Buffer = Buffer.allocUnsafe(PAGE_BYTES)): Buffer {
    return readFully(this.descriptor, into, offsetOf(number));
  }

  /** Call this before a hash opens its statement, beside which no pragma can run. A watcher may still come then. */
  hashing(): void {
    if (!this.raw.inTransaction) [this.#walOfHash] = this.raw.pragma('wal_checkpoint(NOOP)') as [Moved];
  }

  /** Call this when no hash is under way any more. */
  hashed(): void {
    this.#walOfHash = undefined;
  }

  /** Moves the write-ahead log, and keeps the file as it then is. Returns what readers have kept in the log, as `pagesInWal`. */
  watch(watcher: Watcher): Map<number, number> {
    const { log, checkpointed } = this.#walOfHash ?? this.move();
    if (log < 0) throw new GaiosError('UNAVAILABLE', 'another process is writing to the database');
    const left = pagesInWal(this.walDescriptor, checkpointed, log);
    if (this.#walOfHash === undefined) this.#keepStill(true);
    this.watchers.add(watcher);
    return left;
  }

  /** Moves as much of the write-ahead log into the file as readers allow. It does not wait for them. */
  move(): Moved {
    const pages = this.watchers.size === 0 ? [] : [...pagesInWal(this.walDescriptor).keys()];
    for (const watcher of this.watchers) watcher.beforeMove(pages);
    const timeoutMs = Number(this.raw.pragma('busy_timeout', { simple: true }));
    this.raw.pragma('busy_timeout = 0');
    this.isWhole = false;
    try {
      const [moved] = this.raw.pragma('wal_checkpoint(TRUNCATE)') as [Moved];
      this.isWhole = moved.busy === 0;
      this.#walOfHash &&= moved;
      return moved;
    } finally {
      this.raw.pragma(`busy_timeout = ${timeoutMs}`);
      this.#walBytes = this.#keptBytes = walBytesOf(this.path);
    }
  }

  /** A later commit reports any error. */
  tryToMove(): void {
    try {
      this.move();
    } catch {}
  }

  /**
   * Cuts off the frames of transactions that were rolled back, and returns their size. SQLite would keep the room until it
   * has moved the log, for which a full disk may be too small. Nobody reads beyond the last commit. Never throws.
   */
  dropUncommitted(): number {
    try {
      if (this.raw.inTransaction) return 0;
      const [{ log }] = this.raw.pragma('wal_checkpoint(NOOP)') as [Moved];
      const committedBytes = HEADER_BYTES + log * FRAME_BYTES;
      const bytes = walBytesOf(this.path) - committedBytes;
      if (log < 0 || bytes <= 0) return 0;
      ftruncateSync(this.walDescriptor, committedBytes);
      return bytes;
    } catch {
      return 0;
    }
  }

  /**
   * Turns SQLite's automatic checkpoints off while there are readers or watchers, and on otherwise. Call this before
   * each commit, since a watcher may leave while a digest reads, when no pragma can be set. Beside a reader, SQLite
   * would sort the whole log at each commit, only to find that it cannot move it.
   */
  committing(hasReaders: boolean): void {
    this.#hasReaders = hasReaders;
    this.#walOfHash = undefined;
    this.#keepStill(hasReaders || this.watchers.size > 0);
  }

  /** Call this after each commit. On a full disk, a large write-ahead log must not keep its room until the next one. */
  committed(isDiskFull: boolean): void {
    this.#keptBytes = this.#isStill ? walBytesOf(this.path) : 0;
    if (isDiskFull && walBytesOf(this.path) > this.#settings.walBytesMax) return this.tryToMove();
    if (this.watchers.size === 0 || this.#hasReaders) return;
    if (this.#keptBytes - this.#walBytes > this.#settings.pinnedWalBytesMax) this.tryToMove();
  }

  /**
   * Whether the open transaction has put at most `walBytesMax` into the write-ahead log. SQLite writes changed pages there
   * once they fill the page cache. A file that is still large from the last commit tells nothing, and the next commit cuts it.
   */
  get hasSmallWal(): boolean {
    return walBytesOf(this.path) - this.#keptBytes <= this.#settings.walBytesMax;
  }

  checkOpen(): void {
    if (!this.raw.open) throw new GaiosError('STORAGE_CLOSED', 'the database was closed');
  }

  /** Closes the database, too. */
  close(): void {
    this.raw.close();
    for (const each of [this.#descriptor, this.#walDescriptor]) if (each !== undefined) closeSync(each);
    this.#descriptor = this.#walDescriptor = undefined;
  }

  #open(path: string): number {
    this.checkOpen();
    return openSync(path, 'r+');
  }

  #keepStill(isStill: boolean): void {
    if (isStill === this.#isStill) return;
    const pages = isStill ? 0 : Math.ceil(this.#settings.walBytesMax / PAGE_BYTES);
    this.raw.pragma(`wal_autocheckpoint = ${pages}`);
    this.#isStill = isStill;
  }
}

/** Pages are numbered from 1. */
export const offsetOf = (page: number): number => (page - 1) * PAGE_BYTES;

/** Writes all of `bytes`. On a nearly full disk, a write may be short. The next one then fails with the reason. */
export const writeAll = (descriptor: number, bytes: Uint8Array, position: number, path: string): void => {
  for (let done = 0; done < bytes.length;) {
    const written = writeSync(descriptor, bytes, done, bytes.length - done, position + done);
    if (written === 0) throw nothingWritten(path);
    done += written;
  }
};
