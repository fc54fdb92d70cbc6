/**
 * Makes the journal durable with fdatasync. On a fast disk, the calling thread syncs at once, which costs less than a
 * hop to another thread. On a slow disk, another thread waits (sync-threads.ts), and the event loop goes on.
 */

import { fdatasync, fdatasyncSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { holdDescriptor } from '../folder/descriptors.ts';
import { syncThreads } from './sync-threads.ts';

/**
 * If syncs take longer than this on average, they go to a thread, ms. A hop to a thread and back costs 0.05 to 0.1 ms
 * on a quiet machine, and several times that on a busy one.
 */
const onTheSpotMsMax = 2;
/** Weight of the last sync in the average. After a sync of 100 ms, about 15 fast ones still go to a thread. */
const lastShare = 1 / 8;

/** The system calls, replaceable for tests of slow and failing disks. */
export interface SyncCalls {
  readonly now: (descriptor: number) => void;
  /** Syncs in libuv's pool. */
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

  /** Whether the syncs of commits go to a thread. */
  get isSlow(): boolean {
    return this.#averageMs > onTheSpotMsMax;
  }

  /** Blocks until everything written to the file is durable. */
  now(descriptor: number): void {
    this.#calls.now(descriptor);
  }

  /**
   * Syncs on another thread. On a fast disk, only the flush does that, and it uses libuv's pool: if the pool is busy,
   * the flush is finished on the spot, which is quick there.
   */
  later(descriptor: number, done: (error: Error | null) => void): void {
    // A simulated disk needs no thread.
    if (this.#calls !== systemCalls) return this.#calls.later(descriptor, done);
    const release = holdDescriptor(descriptor);
    const synced = (error: Error | null): void => {
      release();
      done(error);
    };
    if (this.isSlow) syncThreads.sync(descriptor, synced);
    else this.#calls.later(descriptor, synced);
  }

  /** Runs a write that waits for the disk. It does a part of the work of the next sync, so its time counts for that. */
  ahead(write: () => void): void {
    const sinceMs = this.#calls.nowMs();
    write();
    this.#waitedMs = this.#calls.nowMs() - sinceMs;
  }

  /** Like `now`, for the sync of a commit, whose time tells whether the disk is slow. */
  timed(descriptor: number): void {
    const sinceMs = this.#beginMs();
    this.now(descriptor);
    this.#took(this.#calls.nowMs() - sinceMs);
  }

  /** Calls back when everything written so far is durable. On a fast disk, that is before this method returns. */
  run(descriptor: number, done: (error: unknown) => void): void {
    if (this.isSlow) {
      const sinceMs = this.#beginMs();
      this.later(descriptor, (error) => {
        if (error === null) this.#took(this.#calls.nowMs() - sinceMs);
        done(error ?? undefined);
      });
      return;
    }
    try {
      this.timed(descriptor);
    } catch (error) {
      done(error);
      return;
    }
    done(undefined);
  }

  #beginMs(): number {
    const sinceMs = this.#calls.nowMs() - this.#waitedMs;
    this.#waitedMs = 0;
    return sinceMs;
  }

  #took(durationMs: number): void {
    this.#averageMs += (durationMs - this.#averageMs) * lastShare;
  }
}
