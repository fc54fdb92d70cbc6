/**
 * Decides how many pages SQLite's online backup copies next. The backup runs on the event loop, so it measures after
 * each slice how busy the loop is. On an idle loop it continues at once; on a busy one, other work gets its share
 * first. Finished parts are synced in the thread pool, so that SQLite's own sync at the end, on the event loop, has
 * little left to write.
 *
 * The backup cannot be paused. Asking for 0 pages makes it continue after one turn of the event loop.
 */

import { BACKUP_SYNC_BYTES, OTHERS_SHARE, PAGE_BYTES } from '../base/settings.ts';

export interface PaceOptions {
  readonly sliceBytes: number;
  /** Returns milliseconds since an arbitrary point. */
  readonly now: () => number;
  /** Syncs the part of the copy that is already written. */
  readonly sync: () => Promise<void>;
}

export interface Progress {
  readonly totalPages: number;
  readonly remainingPages: number;
}

/** If a turn of the event loop took less than this, in ms, the loop was idle. */
const IDLE_MS = 0.1;

export class Pace {
  readonly #options: PaceOptions;
  readonly #slicePages: number;
  #lastMs: number;
  /** The number of pages that the last call asked for. */
  #asked = 0;
  /** The time in ms that other work gets before the next slice. */
  #owedMs = 0;
  #syncedPages = 0;
  #syncing: Promise<void> | undefined;
  #failed: { readonly error: unknown } | undefined;

  constructor(options: PaceOptions) {
    this.#options = options;
    this.#slicePages = Math.max(1, Math.floor(options.sliceBytes / PAGE_BYTES));
    this.#lastMs = options.now();
  }

  /**
   * Called once per turn of the event loop, after the requested pages were copied. @throws the error of a failed sync
   */
  next({ totalPages, remainingPages }: Progress): number {
    if (this.#failed !== undefined) throw this.#failed.error;
    const mayGoOn = this.#othersHadTheirs() && !this.#mustSync(totalPages - remainingPages);
    this.#asked = mayGoOn ? this.#slicePages : 0;
    return this.#asked;
  }

  /** Resolves when no sync is in progress. Rejects with the error of a failed sync. */
  async settled(): Promise<void> {
    await this.#syncing;
    if (this.#failed !== undefined) throw this.#failed.error;
  }

  #othersHadTheirs(): boolean {
    const now = this.#options.now();
    const tookMs = now - this.#lastMs;
    this.#lastMs = now;
    if (this.#asked > 0) {
      // This includes other work of the same turn, which cannot be measured separately.
      this.#owedMs = tookMs * OTHERS_SHARE;
      return false;
    }
    this.#owedMs = tookMs < IDLE_MS ? 0 : this.#owedMs - tookMs;
    return this.#owedMs <= 0;
  }

  /**
   * Starts a sync if enough was copied. Returns true if the copy must wait, because the last sync is still in progress.
   */
  #mustSync(copied: number): boolean {
    if ((copied - this.#syncedPages) * PAGE_BYTES < BACKUP_SYNC_BYTES) return false;
    if (this.#syncing !== undefined) return true;
    this.#syncedPages = copied;
    this.#syncing = this.#sync();
    return false;
  }

  async #sync(): Promise<void> {
    try {
      await this.#options.sync();
    } catch (error) {
      this.#failed = { error };
    } finally {
      this.#syncing = undefined;
    }
  }
}
