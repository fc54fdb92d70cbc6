/** The reads of one group that are ready to run. The executor runs them when no instance is half executed. */

import { GaiosError, type QueryContext, type SlotPlace, type SMFac } from '@gaios/sm-base';
import { isThenable, whileReadable } from '@gaios/sm-base/internal';
import { isOnThread, resultForCaller, thrownBy } from '../../api/machine-results.ts';
import { QueryWindow } from './query-window.ts';
import type { StallPoint } from '../stalls.ts';
import { Uncopyable } from '../../util/plain-copy.ts';
import { Queue } from '../../util/queue.ts';
import type { TimeSlice } from '../../util/time-slice.ts';

/** A read that is ready to run. */
export interface Query {
  /** The machine to query. It is 0 for a `readBarrier`, whose caller only wants the instance id. */
  readonly smId: number;
  readonly query: unknown;
  readonly place?: SlotPlace | undefined;
  readonly allSlots?: boolean | undefined;
  /**
   * If set, the read calls the machine's `exportSlot` for this slot instead of `query`, and the field `query` holds the
   * cursor.
   */
  readonly exports?: number | undefined;
  /**
   * Whether the read has already ended, for example by a timeout. Such a read is not run. When its turn comes, `fail`
   * is called to tell it that it has left the queue.
   */
  readonly done: boolean;
  answer(instanceId: number, result: unknown): void;
  fail(error: unknown): void;
  /**
   * Is called if the queue is empty after this query. Queries that the callback adds may still run at the same
   * instance.
   */
  wasLast?(): void;
}

export class Queries {
  readonly #machines: SMFac;
  /** Called when an asynchronous query has ended. */
  readonly #ended: () => void;
  readonly #waiting = new Queue<Query>();
  /**
   * Limits the queries that are passed to a worker thread. It is created at the first query of a machine on a thread.
   */
  #window: QueryWindow | undefined;
  /**
   * The asynchronous queries that have not settled, the oldest first, or undefined if there are none. While a query
   * reads the state at one instance, the next instance must not be executed.
   */
  #underWay: Set<StallPoint> | undefined;

  constructor(machines: SMFac, ended: () => void) {
    this.#machines = machines;
    this.#ended = ended;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** The oldest asynchronous query that has not settled. Nothing may be executed until it has. */
  get awaited(): StallPoint | undefined {
    if (this.#underWay === undefined) return undefined;
    const [oldest] = this.#underWay;
    return oldest;
  }

  add(query: Query): void {
    this.#waiting.push(query);
  }

  /**
   * Starts the waiting reads, the oldest first, until the time slice is over or the window of the group's worker thread
   * is full. `stateAt` returns the context that the machine gets with a query.
   */
  run(slice: TimeSlice, stateAt: (query: Query) => QueryContext): void {
    // Run only the queries that wait now. If a query adds further ones, they wait for the next call.
    for (let left = this.#waiting.length; left > 0 && slice.mayWork(); left--) {
      const query = this.#waiting.first;
      if (query === undefined || (!query.done && this.#window?.isFull === true)) return;
      this.#waiting.shift();
      if (query.done) query.fail(undefined);
      else {
        this.#run(query, stateAt, slice);
        slice.worked();
      }
      if (this.#waiting.length > 0) continue;
      query.wasLast?.();
      left += this.#waiting.length;
    }
  }

  failAll(error: unknown): void {
    for (const query of this.#waiting.takeAll()) query.fail(error);
  }

  #run(query: Query, stateAt: (query: Query) => QueryContext, slice: TimeSlice): void {
    let at: QueryContext;
    try {
      at = stateAt(query);
    } catch (error) {
      return query.fail(error);
    }
    const { instanceId } = at;
    const { exports } = query;
    if (query.smId === 0) return query.answer(instanceId, undefined);
    const machine = this.#machines.get(query.smId);
    let result: unknown;
    try {
      result =
        machine &&
        whileReadable(machine, () =>
          exports === undefined
            ? machine.query?.(query.query, at)
            : machine.exportSlot?.(exports, query.query as string | undefined, at),
        );
    } catch (error) {
      return this.#failByMachine(query, error);
    }
    if (!isThenable(result)) return answer(query, instanceId, resultForCaller(machine, result));
    void this.#await(query, instanceId, isOnThread(machine) ? this.#inWindow(result, slice) : result);
  }

  async #inWindow(result: PromiseLike<unknown>, slice: TimeSlice): Promise<unknown> {
    const window = (this.#window ??= new QueryWindow(slice.lengthMs));
    const wasAlone = window.begin();
    const beganMs = slice.read();
    try {
      return await result;
    } finally {
      window.end(slice.read() - beganMs, wasAlone, this.#waiting.length > 0);
    }
  }

  async #await(query: Query, instanceId: number, result: PromiseLike<unknown>): Promise<void> {
    const point: StallPoint = { smId: query.smId, instanceId: instanceId + 1, isQuery: true };
    this.#underWay ??= new Set();
    this.#underWay.add(point);
    try {
      answer(query, instanceId, resultForCaller(this.#machines.get(query.smId), await result));
    } catch (error) {
      this.#failByMachine(query, error);
    }
    this.#underWay.delete(point);
    if (this.#underWay.size === 0) this.#underWay = undefined;
    this.#ended();
  }

  /**
   * Fails a query with the error that its machine threw. The error of a slot export is marked as thrown by the machine,
   * because the status shows failed exports, and must not show a machine's own text.
   */
  #failByMachine(query: Query, error: unknown): void {
    query.fail(query.exports === undefined ? error : thrownBy(this.#machines.get(query.smId), error));
  }
}

const answer = (query: Query, instanceId: number, result: unknown): void => {
  if (!(result instanceof Uncopyable)) return query.answer(instanceId, result);
  query.fail(new GaiosError('RESULT_LOST', result.detail, { facts: { smId: query.smId, ...result.facts } }));
};
