/**
 * Makes the journal durable with fdatasync. On a fast disk, the calling thread syncs at once, which costs less than a
 * hop to another thread. On a slow disk, a thread of libuv's pool waits, and the event loop goes on.
 */

import { fdatasync, fdatasyncSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

/**
 * If syncs take longer than this on average, they go to the pool, ms. A hop to the pool and back costs 0.05 to 0.1 ms
 * on a quiet machine, and several times that on a busy one.
 */
const onTheSpotMsMax = 2;
/** Weight of the last sync in the average. After a sync of 100 ms, about 15 fast ones still go to the pool. */
const lastShare = 1 / 8;

/** The system calls, replaceable for tests of slow and failing disks. */
export interface SyncCalls {
  readonly now: (descriptor: number) => void;
  readonly later: (descriptor: number, done: (error: Error | null) => void) => void;
  readonly nowMs: () => number;
}

export const systemCalls: SyncCalls = {
  now: fdatasyncSync,
  later: fdatasync,
  nowMs: () => performance.now(),
};

export class LogSync {
  readonly #calls: SyncCalls;
  #averageMs = 0;
  /** How long the write before the next sync has waited for the disk. */
  #waitedMs = 0;

  constructor(calls: SyncCalls = systemCalls) {
    this.#calls = calls;
  }

  /** Whether syncs go to the pool. */
  get isSlow(): boolean {
    return this.#averageMs > onTheSpotMsMax;
  }

  /** Blocks until everything written to the file is durable. */
  now(descriptor: number): void {
    this.#calls.now(descriptor);
  }

  /** Runs a write that waits for the disk. It does a part of the work of the next sync, so its time counts for that. */
  ahead(write: () => void): void {
    const sinceMs = this.#calls.nowMs();
    write();
    this.#waitedMs = this.#calls.nowMs() - sinceMs;
  }

  /** Calls back when everything written so far is durable. On a fast disk, that is before this method returns. */
  run(descriptor: number, done: (error: unknown) => void): void {
    const sinceMs = this.#calls.nowMs() - this.#waitedMs;
    this.#waitedMs = 0;
    if (this.isSlow) {
      this.#calls.later(descriptor, (error) => {
        if (error === null) this.#took(this.#calls.nowMs() - sinceMs);
        done(error ?? undefined);
      });
      return;
    }
    try {
      this.now(descriptor);
    } catch (error) {
      done(error);
      return;
    }
    this.#took(this.#calls.nowMs() - sinceMs);
    done(undefined);
  }

  #took(durationMs: number): void {
    this.#averageMs += (durationMs - this.#averageMs) * lastShare;
  }
}
