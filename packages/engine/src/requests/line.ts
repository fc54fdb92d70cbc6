/**
 * The calls of one group that wait outside the log, or for the queries before them (docs/overload.md). Here a caller that
 * leaves costs nothing. Each caller has a lane. Lanes take turns, and urgent lanes come before all others.
 */

import { Queue } from '../util/queue.ts';

export interface Lane {
  /** Calls with the same id share a lane. */
  readonly id: string;
  /**
   * - `none`: the calls may be served in any order.
   * - `kept`: they are served in the order in which they came.
   * - `chained`: moreover, a call is of no use if the one before it was dropped.
   */
  readonly order: 'none' | 'kept' | 'chained';
  /** Its calls keep something alive, such as a lock. */
  readonly isUrgent?: boolean | undefined;
}

export interface InLine {
  readonly lane: Lane;
  readonly startMs: number;
  /** How many turns it takes. */
  readonly weight: number;
  /** Belongs to `Line`. */
  isInLine: boolean;
}

interface Queued<T> {
  readonly id: string;
  /** From `head` on. Some of them have left. */
  calls: T[];
  head: number;
  size: number;
  /** How many turns the lane has taken in advance. */
  debt: number;
  newestFirstUntilMs: number;
}

export class Line<T extends InLine> {
  size = 0;
  readonly #lanes = new Map<string, Queued<T>>();
  /** The urgent lanes and the others, each in the order of their turns. Some are empty. */
  readonly #turns = [new Queue<Queued<T>>(), new Queue<Queued<T>>()] as const;

  add(call: T): void {
    const id = idOf(call.lane);
    let lane = this.#lanes.get(id);
    if (lane === undefined) {
      lane = { id, calls: [], head: 0, size: 0, debt: 0, newestFirstUntilMs: -Infinity };
      this.#lanes.set(id, lane);
      this.#turns[call.lane.isUrgent === true ? 0 : 1].push(lane);
    }
    call.isInLine = true;
    lane.calls.push(call);
    lane.size++;
    this.size++;
  }

  /** The call whose turn it is. It stays in the line until it is served or removed. */
  next(nowMs: number): T | undefined {
    for (const turns of this.#turns)
      for (let lane = turns.first; lane !== undefined; lane = turns.first) {
        if (lane.size > 0 && lane.debt === 0)
          return nowMs < lane.newestFirstUntilMs ? lane.calls.at(-1) : lane.calls[lane.head];
        turns.shift();
        lane.debt--;
        if (lane.size > 0) turns.push(lane);
      }
    return undefined;
  }

  serve(call: T): void {
    this.#laneOf(call).debt += call.weight;
    this.remove(call);
  }

  /**
   * A caller has left the line before its timeout. The oldest calls are then the most likely to be served in vain. So for
   * as long as that caller has waited, its lane serves the newest first, if it promises no order.
   */
  left(call: T, nowMs: number): void {
    if (call.lane.order === 'none') this.#laneOf(call).newestFirstUntilMs = 2 * nowMs - call.startMs;
  }

  remove(call: T): void {
    const lane = this.#laneOf(call);
    call.isInLine = false;
    lane.size--;
    if (lane.size === 0) this.#lanes.delete(lane.id);
    if (lane.calls.length > 2 * lane.size) {
      lane.calls = lane.calls.filter(({ isInLine }) => isInLine);
      lane.head = 0;
    }
    while (lane.calls[lane.head]?.isInLine === false) lane.head++;
    while (lane.calls.at(-1)?.isInLine === false) lane.calls.pop();
    this.size--;
    // While nothing is served, nothing else would remove the empty lanes.
    for (const turns of this.#turns)
      if (turns.length > 2 * this.#lanes.size)
        for (const each of turns.takeAll()) if (each.size > 0) turns.push(each);
  }

  /** The calls that came after this one in its lane. */
  behind(call: T): T[] {
    const { calls, head } = this.#laneOf(call);
    return calls.slice(calls.indexOf(call, head) + 1).filter(({ isInLine }) => isInLine);
  }

  #laneOf({ lane }: T): Queued<T> {
    return this.#lanes.get(idOf(lane)) as Queued<T>;
  }
}

const idOf = ({ id, isUrgent }: Lane): string => (isUrgent === true ? `!${id}` : id);
