/** Lets the queries and the operations of one group take turns, so that a flood of either cannot starve the other. */

import type { TimeSlice } from '../../util/time-slice.ts';

export class QueryTurns {
  readonly #slice: TimeSlice;
  /** The instance after which execution last waited for queries. */
  #waitedAt = -1;
  /**
   * Queries have used up a slice. Further ones wait until this instance is executed, or operations have had a slice,
   * too. Otherwise slow queries would keep operations waiting for ever.
   */
  #queriesWaitFor = 0;
  /** Since when execution waits for asynchronous queries. */
  #waitingSinceMs: number | undefined;
  /**
   * After that wait, the instances that have gathered get as much time as the queries had. With one instance for each round
   * of queries, a flood of reads would starve the operations.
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

  /** Execution waits after this instance for asynchronous queries. */
  beginWait(executedUpTo: number): void {
    this.#waitedAt = executedUpTo;
    this.#waitingSinceMs ??= this.#slice.read();
  }

  /** No query is under way any more. */
  endWait(availableUpTo: number): void {
    if (this.#waitingSinceMs === undefined) return;
    this.#operationsTurn = { upTo: availableUpTo, untilMs: 2 * this.#slice.read() - this.#waitingSinceMs };
    this.#waitingSinceMs = undefined;
  }
}
