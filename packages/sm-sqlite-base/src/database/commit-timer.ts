/**
 * Decides how long batches wait for their commit (packages/sm-sqlite-base/README.md, "Commits on SQLite"). A commit writes each
 * changed page once, so rare commits save work. But a commit blocks the event loop. SQLite does not tell how many pages
 * are dirty, so the wait is extended only if the page cache, which holds them, is small.
 */

import type { CommitClock } from '@gaios/sm-base/internal';
import type { Timer } from '@gaios/sm-base';

import { COMMIT_DELAY_MS, COMMIT_DELAY_MS_MAX, type Settings } from '../base/settings.ts';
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

  #wait(delayMs: number, waitedMs: number): void {
    const bytesBefore = this.#parts.redoBytes();
    this.#timer = this.#parts.clock()?.setTimer(delayMs, () => this.#due(waitedMs + delayMs, bytesBefore));
  }

  #due(waitedMs: number, bytesBefore: number): void {
    const { groupIdx, settings, clock, redoBytes, commit } = this.#parts;
    const isCacheSmall = cacheBytesOf(settings) <= 2 * settings.walBytesMax;
    if (isCacheSmall && redoBytes() > bytesBefore && waitedMs < COMMIT_DELAY_MS_MAX)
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
