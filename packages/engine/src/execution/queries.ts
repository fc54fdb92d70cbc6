/** The reads of one group that are ready to run. The executor runs them when no instance is half executed. */

import type { QueryContext, SMFac } from '@gaios/sm-base';
import { appended, NONE } from '@gaios/core';
import type { StallPoint } from './stalls.ts';
import { isThenable } from '../util/thenable.ts';
import type { TimeSlice } from '../util/time-slice.ts';

/** A read that is ready to run. */
export interface Query {
  /** 0: the caller wants only the instance (`readBarrier`). */
  readonly smId: number;
  readonly query: unknown;
  /** The read has ended, for example by a timeout. */
  readonly done: boolean;
  answer(instanceId: number, result: unknown): void;
  fail(error: unknown): void;
}

export class Queries {
  readonly #groupIdx: number;
  readonly #machines: SMFac;
  /** Called when an asynchronous query has ended. */
  readonly #ended: () => void;
  #waiting: readonly Query[] = NONE;
  /**
   * Asynchronous queries that have not settled, the oldest first. Each blocks the instance after the one that it reads
   * at. Undefined: there are none.
   */
  #underWay: Set<StallPoint> | undefined;

  constructor(groupIdx: number, machines: SMFac, ended: () => void) {
    this.#groupIdx = groupIdx;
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
    this.#waiting = appended(this.#waiting, query);
  }

  /**
   * Starts the waiting reads, the oldest first, until the slice is over. `stateAt` returns the last instance that is
   * part of a machine's state.
   */
  run(slice: TimeSlice, stateAt: (smId: number) => number): void {
    const queries = this.#waiting;
    this.#waiting = NONE;
    let next = 0;
    for (; next < queries.length && slice.mayWork(); next++) {
      const query = queries[next] as Query;
      if (query.done) continue;
      this.#run(query, stateAt(query.smId));
      slice.worked();
    }
    if (next < queries.length) this.#waiting = [...queries.slice(next), ...this.#waiting];
  }

  failAll(error: unknown): void {
    const queries = this.#waiting;
    this.#waiting = NONE;
    for (const query of queries) query.fail(error);
  }

  #run(query: Query, instanceId: number): void {
    const at: QueryContext = { groupIdx: this.#groupIdx, instanceId };
    if (query.smId === 0) return query.answer(instanceId, undefined);
    let result: unknown;
    try {
      result = this.#machines.get(query.smId)?.query?.(query.query, at);
    } catch (error) {
      return query.fail(error);
    }
    if (isThenable(result)) void this.#await(query, instanceId, result);
    else query.answer(instanceId, result);
  }

  async #await(query: Query, instanceId: number, result: PromiseLike<unknown>): Promise<void> {
    const point: StallPoint = { smId: query.smId, instanceId: instanceId + 1, isQuery: true };
    this.#underWay ??= new Set();
    this.#underWay.add(point);
    try {
      query.answer(instanceId, await result);
    } catch (error) {
      query.fail(error);
    }
    this.#underWay.delete(point);
    if (this.#underWay.size === 0) this.#underWay = undefined;
    this.#ended();
  }
}
