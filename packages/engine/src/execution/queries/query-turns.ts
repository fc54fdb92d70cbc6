/** Lets the queries and the operations of one group take turns, so that a flood of either cannot starve the other. */

import type { TimeSlice } from '../../util/time-slice.ts';

export class QueryTurns {
  readonly #slice: TimeSlice;
  /** The instance after which execution last waited for queries. */
  #waitedAt = -1;
  /**
   * After queries have used up a time slice, further queries wait until this instance is executed, or until the
   * operations have had a slice, too. Otherwise slow queries would keep operations waiting for ever.
   */
  #queriesWaitFor = 0;
  /** When execution began to wait for asynchronous queries, or undefined if it is not waiting. */
  #waitingSinceMs: number | undefined;
  /**
   * The turn that operations get after a wait for asynchronous queries: the instances up to `upTo`, which were chosen
   * by then, may run for as long as the queries did. If only one instance ran after each round of queries, a flood of
   * reads would starve the operations.
   */
  #operationsTurn: { readonly upTo: number; readonly untilMs: number } | undefined;

  constructor(slice: TimeSlice) {
    this.#slice = slice;
  }

  /** Whether operations that can run now go before the queries that wait. */
  operationsGoFirst(executedUpTo: number): boolean {
    const turn = this.#operationsTurn;
    return (
      this.#waitedAt === executedUpTo ||
      executedUpTo < this.#queriesWaitFor ||
      (turn !== undefined && executedUpTo < turn.upTo && this.#slice.read() < turn.untilMs)
    );
  }

  queriesUsedSlice(availableUpTo: number): void {
    this.#queriesWaitFor = availableUpTo;
  }

  operationsUsedSlice(): void {
    this.#queriesWaitFor = 0;
  }

  /** Notes that execution has begun to wait for asynchronous queries after this instance. */
  beginWait(executedUpTo: number): void {
    this.#waitedAt = executedUpTo;
    this.#waitingSinceMs ??= this.#slice.read();
  }

  /**
   * Notes that the last asynchronous query has ended, and gives the operations a turn that is as long as the wait was.
   */
  endWait(availableUpTo: number): void {
    if (this.#waitingSinceMs === undefined) return;
    this.#operationsTurn = { upTo: availableUpTo, untilMs: 2 * this.#slice.read() - this.#waitingSinceMs };
    this.#waitingSinceMs = undefined;
  }
}
