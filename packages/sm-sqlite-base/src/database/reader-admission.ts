/**
 * Admits readers to one database file (packages/typed/serving/README.md, "Readers"). While a reader has a snapshot, SQLite
 * cannot begin the write-ahead log anew. So at `readerWalBytesMax` no reader is admitted, and those that are left after a
 * grace are evicted.
 */

import { statSync } from 'node:fs';
import { clearTimeout, setTimeout } from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SharedFile } from '@gaios/sm-base/internal';

import type { Facts } from '../base/errors.ts';
import { BACKUP_SYNC_BYTES, READER_GRACE_MS, type Settings } from '../base/settings.ts';
import type { Owner } from './connection-options.ts';
import { syncPath } from './folder.ts';

/** What a reader needs to open the database. */
export interface ReaderSource {
  readonly path: string;
  readonly owner: Owner;
  readonly settings: Settings;
}

export interface AdmissionParts extends ReaderSource {
  /** Commits all that the node has executed. */
  readonly commit: () => void;
  /** Gives up SQLite's exclusive lock. False if that is impossible now. */
  readonly unlock: () => boolean;
  /** Moves the write-ahead log into the file and empties it, if that is possible now. */
  readonly emptyWal: () => void;
  /** Gets what is known of the error of a reader. */
  readonly onError: (error: unknown) => void;
}

const CLEAR_CHECK_MS = 5;

export const walBytesOf = (path: string): number =>
  statSync(`${path}-wal`, { throwIfNoEntry: false })?.size ?? 0;

export class ReaderAdmission implements SharedFile {
  readonly source: ReaderSource;
  isReplaced = false;
  /** Set while a checkpoint is loaded, and during a purge. */
  isShut = false;
  readonly #parts: AdmissionParts;
  readonly #readers = new Set<{ readonly evict: () => void }>();
  #isUnlocked = false;
  #grace: NodeJS.Timeout | undefined;
  #syncedBytes = 0;
  #isSyncing = false;

  constructor(parts: AdmissionParts) {
    const { path, owner, settings } = parts;
    this.#parts = parts;
    this.source = { path, owner, settings };
  }

  get hasReaders(): boolean {
    return this.#readers.size > 0;
  }

  enter(evict: () => void): (() => void) | undefined {
    const { path, settings, commit, unlock, emptyWal } = this.#parts;
    if (this.isShut || this.isReplaced || this.#grace !== undefined) return undefined;
    commit();
    if (!(this.#isUnlocked ||= unlock())) return undefined;
    if (!this.hasReaders) {
      // If one reader follows the other, no commit finds the database without readers.
      if (walBytesOf(path) > Math.min(settings.walBytesMax, settings.readerWalBytesMax)) emptyWal();
      this.#syncedBytes = walBytesOf(path);
      if (this.#syncedBytes > settings.readerWalBytesMax) return undefined;
    }
    const reader = { evict };
    this.#readers.add(reader);
    return () => {
      this.#readers.delete(reader);
      if (this.hasReaders) return;
      clearTimeout(this.#grace);
      this.#grace = undefined;
    };
  }

  failed(facts: Facts): void {
    this.#parts.onError({ code: facts['cause'] });
  }

  /** Call this after each commit. */
  committed(): void {
    if (!this.hasReaders) return;
    const bytes = walBytesOf(this.source.path);
    if (bytes > this.source.settings.readerWalBytesMax)
      this.#grace ??= setTimeout(() => this.#evict(), READER_GRACE_MS).unref();
    if (bytes - this.#syncedBytes >= BACKUP_SYNC_BYTES && !this.#isSyncing) void this.#sync(bytes);
  }

  /** Evicts all readers, and resolves when they have died. Admission must be shut. */
  async clear(): Promise<void> {
    this.#evict();
    while (this.hasReaders) await sleep(CLEAR_CHECK_MS);
  }

  /** The database is closed, or another one takes its place. */
  close(): void {
    this.isReplaced = true;
    clearTimeout(this.#grace);
    this.#evict();
  }

  #evict(): void {
    for (const { evict } of this.#readers) evict();
  }

  /** SQLite syncs the log on the event loop before it moves it. That sync is then short, and reports any error. */
  async #sync(bytes: number): Promise<void> {
    this.#isSyncing = true;
    this.#syncedBytes = bytes;
    await syncPath(`${this.source.path}-wal`).catch(() => undefined);
    this.#isSyncing = false;
  }
}
