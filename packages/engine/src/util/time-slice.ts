/**
 * Limits how long the users' state machines hold the thread. A node whose event loop stands still sends no heartbeats,
 * and loses its groups. All groups of a node share one slice, which the driver renews in each round of the event loop.
 *
 * Time comes from the `Clock` port and decides only when an operation runs, never what it does.
 */

import type { Clock } from '@gaios/sm-base';

/**
 * The clock is read after 1, 2, 4 … calls while they are quick, and at least after this many. So at most this many slow
 * calls that follow quick ones go unnoticed.
 */
const STRIDE_MAX = 16;
/** Calls are quick if a whole stride takes less than this share of the slice. */
const QUICK_SHARE = 1 / 8;
/** The size of the first batch of a machine, whose speed is not known yet. */
const FIRST_BATCH = STRIDE_MAX;

export class TimeSlice {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly lengthMs: number;
  readonly #askForRenewal: () => void;
  #waiting: (() => void)[] = [];
  #state: 'unused' | 'running' | 'over' = 'unused';
  #endMs = 0;
  #readMs = 0;
  #stride = 1;
  #unread = 0;

  constructor(clock: Pick<Clock, 'monotonicMs'>, lengthMs: number, askForRenewal: () => void) {
    this.#askForRenewal = askForRenewal;
    this.#clock = clock;
    this.lengthMs = lengthMs;
  }

  get isOver(): boolean {
    return this.#state === 'over';
  }

  /** Ask before each call of a machine. The slice begins with the first question, so it always allows one call. */
  mayWork(): boolean {
    if (this.#state !== 'unused') return this.#state === 'running';
    this.#state = 'running';
    this.#readMs = this.#clock.monotonicMs();
    this.#endMs = this.#readMs + this.lengthMs;
    this.#stride = 1;
    this.#unread = 0;
    return true;
  }

  /** A call of a machine has returned. */
  worked(): void {
    if (++this.#unread < this.#stride) return;
    const sinceMs = this.#readMs;
    const isQuick = this.read() - sinceMs < this.lengthMs * QUICK_SHARE;
    this.#stride = isQuick ? Math.min(2 * this.#stride, STRIDE_MAX) : 1;
  }

  /** Reads the clock, and ends the slice if its time is up. */
  read(): number {
    this.#unread = 0;
    this.#readMs = this.#clock.monotonicMs();
    if (this.#state === 'running' && this.#readMs >= this.#endMs) this.#state = 'over';
    return this.#readMs;
  }

  renew(): void {
    this.#state = 'unused';
    if (this.#waiting.length > 0) for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /** Resolves when the slice is renewed. For work outside of the driver's turns. */
  next(): Promise<void> {
    this.#askForRenewal();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  newBatchLimit(): BatchLimit {
    return new BatchLimit(this);
  }
}

/**
 * Sizes the batches of one machine by the time that the last one took, since a batch cannot be interrupted.
 *
 * A call may have a fixed cost, such as a commit, which smaller batches would only pay more often. So a batch may take
 * a slice and twice the time of a batch of one.
 */
export class BatchLimit {
  readonly #slice: TimeSlice;
  #count = FIRST_BATCH;
  #fixedMs = 0;
  #beganMs = 0;

  constructor(slice: TimeSlice) {
    this.#slice = slice;
  }

  /** The most operations for the next batch; at least 1. */
  get count(): number {
    return this.#count;
  }

  begin(): void {
    this.#beganMs = this.#slice.read();
  }

  /** The batch has returned its results. */
  end(count: number): void {
    const tookMs = this.#slice.read() - this.#beganMs;
    const knownMs = Math.min(this.#fixedMs, tookMs);
    this.#fixedMs = count === 1 ? tookMs : knownMs;
    const allowedMs = this.#slice.lengthMs + 2 * this.#fixedMs;
    const sure = (count * allowedMs) / tookMs;
    // A small batch consists mostly of the fixed cost, and is no reason to lower the limit.
    const likely = (count * (allowedMs - knownMs)) / (tookMs - knownMs);
    this.#count = Math.max(1, Math.floor(Math.max(sure, Math.min(this.#count, likely))));
  }
}
