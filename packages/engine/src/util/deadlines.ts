/**
 * All deadlines of a node (proposals, reads, replicas, retries) in one heap with one timer. A timer for each would cost
 * more than the work that it guards.
 */

import { sleep } from '@gaios/checkpoint';
import { Heap, type Clock, type Timer } from '@gaios/sm-base';

/** An object with a deadline. Only `Deadlines` may write its `dueMs` and `heapIndex`. */
export interface Due {
  dueMs: number;
  /** Position in the heap; -1: no deadline is set. */
  heapIndex: number;
  /** Called once when the deadline has passed. The deadline is removed before the call. */
  onDue(nowMs: number): void;
}

export class Deadlines {
  readonly #clock: Clock;
  readonly #heap = new Heap<Due>();
  #timer: Timer | undefined;
  #timerMs = Infinity;
  #closed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#heap.size;
  }

  /** Sets or moves a deadline. Infinity removes it. */
  set(due: Due, dueMs: number): void {
    if (dueMs === Infinity) return this.remove(due);
    if (due.heapIndex < 0 || dueMs !== due.dueMs) {
      due.dueMs = dueMs;
      this.#heap.set(due, dueMs);
    }
    this.#arm();
  }

  remove(due: Due): void {
    this.#heap.remove(due);
  }

  /** Cancels the timer for good. No `onDue` is called after this. */
  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /**
   * Sets the timer for the earliest deadline. It never moves the timer to a later time, since firing too early is
   * cheaper than a new timer for each change.
   */
  #arm(): void {
    const firstMs = this.#heap.firstRank;
    if (this.#closed || firstMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = firstMs;
    // Round the delay up to whole milliseconds. Otherwise a timer that fires a fraction too early would be set again
    // and again.
    const delayMs = Math.max(0, Math.ceil(firstMs - this.#clock.monotonicMs()));
    this.#timer = this.#clock.setTimer(delayMs, () => this.#fire());
  }

  #fire(): void {
    this.#timer = undefined;
    // Keep `#arm` from setting a timer while the deadlines fire. This method calls `#arm` once at its end.
    this.#timerMs = -Infinity;
    const nowMs = this.#clock.monotonicMs();
    // Fire at most as many deadlines as are set now, so that this loop always ends. A deadline that becomes due again
    // at once may have to wait for the next timer.
    for (let budget = this.#heap.size; budget > 0 && !this.#closed; budget--) {
      const { first } = this.#heap;
      if (first === undefined || first.dueMs > nowMs) break;
      this.remove(first);
      first.onDue(nowMs);
    }
    this.#timerMs = Infinity;
    this.#arm();
  }
}

/** Resolves after `ms`. If the node closes first, the promise never resolves, and no timer is left behind. */
export const delay = (
  { clock, deadlines }: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly deadlines: Deadlines },
  ms: number,
): Promise<void> => sleep({ nowMs: () => clock.monotonicMs(), deadlines }, ms);
