/**
 * Decides how long batches wait for their commit (docs/internals/machines.md, "Commits on SQLite"). A commit writes each
 * changed page once, so rare commits save work. But a commit blocks the event loop, and the redo log takes memory. SQLite
 * does not tell how many pages are dirty, so the last commit serves as the estimate.
 */

import type { CommitClock } from '@gaios/machine/internal';
import type { Timer } from '@gaios/sm-base';

import { COMMIT_DELAY_MS, COMMIT_DELAY_MS_MAX, settingRows, type Settings } from '../base/settings.ts';
import { cacheBytesOf } from './page-caches.ts';

const RETRY_MS = 1_000;

export interface CommitTimerParts {
  readonly groupIdx: number;
  readonly settings: Settings;
  readonly clock: () => CommitClock | undefined;
  /** The size of the redo log. */
  readonly redoBytes: () => number;
  readonly commit: () => void;
}

export class CommitTimer {
  /** The size of the redo log up to which a commit counts as small. */
  smallRedoBytes = 0;
  readonly #parts: CommitTimerParts;
  #timer: Timer | undefined;

  constructor(parts: CommitTimerParts) {
    this.#parts = parts;
  }

  /** A batch has ended without a commit. */
  start(): void {
    if (this.#timer === undefined) this.#wait(COMMIT_DELAY_MS, 0);
  }

  cancel(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /**
   * Learns from a commit whose statements took `redoBytes`, and which has added `walBytes` to the write-ahead log. A small
   * commit fills at most half of that log. Its redo log is no larger than the page cache, which shrinks as groups are added.
   */
  committed(redoBytes: number, walBytes: number): void {
    const { settings } = this.#parts;
    const memoryBytes = Math.min(cacheBytesOf(settings), settingRows.cacheBytes.default);
    const growth = settings.walBytesMax / 2 / Math.max(1, walBytes);
    this.smallRedoBytes = Math.min(memoryBytes, growth * redoBytes);
  }

  #wait(delayMs: number, waitedMs: number): void {
    const bytesBefore = this.#parts.redoBytes();
    this.#timer = this.#parts.clock()?.setTimer(delayMs, () => this.#due(waitedMs + delayMs, bytesBefore));
  }

  #due(waitedMs: number, bytesBefore: number): void {
    const { groupIdx, clock, redoBytes, commit } = this.#parts;
    const addedBytes = redoBytes() - bytesBefore;
    const staysSmall = redoBytes() + addedBytes <= this.smallRedoBytes;
    if (addedBytes > 0 && staysSmall && waitedMs < COMMIT_DELAY_MS_MAX)
      return this.#wait(COMMIT_DELAY_MS, waitedMs);
    let failure: unknown;
    this.#timer = undefined;
    try {
      commit();
    } catch (error) {
      failure = error;
      this.#wait(RETRY_MS, COMMIT_DELAY_MS_MAX);
    }
    clock()?.committed?.(groupIdx, failure);
  }
}
