/**
 * The admission queue of one group. It holds the proposals that wait for room in the log, or the queries that wait for
 * earlier queries (docs/capacity.md). A call that is cancelled while it waits here has cost no work. Each caller has
 * its own sub-queue, called a *lane*. The invariants:
 *
 * 1. Urgent lanes go first. Once they have passed the others by a whole window of work, the others get a share.
 * 2. Waiting lanes get equal shares of the group's time, so cheap calls do not wait behind another caller's slow calls.
 * 3. A lane that promises an order is served in that order.
 *
 * The lanes take turns by self-clocked fair queueing (Golestani, 1994): a call is due at the virtual time of the call
 * that was served last, plus its own cost.
 */

import { Heap, InvariantViolation, type HeapItem } from '@gaios/sm-base';

/**
 * The least cost of a call. Even a call that seems to cost nothing must advance the virtual time, so that no lane waits
 * for ever.
 */
const COST_MIN = 1e-4;

/** Under a flood of urgent calls, urgent calls get this many times as much of the group's time as ordinary calls. */
const URGENT_WEIGHT = 3;

export interface Lane {
  /** Calls with the same id share a lane. */
  readonly id: string;
  /**
   * The order in which the lane's calls are served.
   * - `none`: any order.
   * - `kept`: the order in which they came.
   * - `chained`: like `kept`, and dropping a call also drops the later chained calls, since they could only run
   *   out of order.
   */
  readonly order: 'none' | 'kept' | 'chained';
  /**
   * The machine and the key of the call, for log messages only. A `Lane` object with this field belongs to a single
   * call.
   */
  readonly about?: { readonly smId: number; readonly key: string | undefined } | undefined;
  /** Whether the lane's calls go before ordinary calls, because they keep something alive, such as a lock. */
  readonly isUrgent?: boolean | undefined;
  /**
   * Whether the caller is in another process. Such a caller ends a cancelled call by itself, so an abort signal only
   * drops a call that has not entered the log. Giving up a call that is in the log would leave a gap in this node's
   * sequence of proposals, which holds up the calls of all callers.
   */
  readonly isRemote?: boolean | undefined;
}

export interface QueuedCall {
  readonly lane: Lane;
  readonly startMs: number;
  /** The number of user calls that this entry stands for. */
  readonly weight: number;
  /** Whether the call is in the queue. Only `AdmissionQueue` sets this field. */
  isQueued: boolean;
}

interface Queued<T> extends HeapItem {
  readonly id: string;
  readonly turns: Turns<T>;
  /** The lane's calls, from the index `head` on. The list may still hold removed calls, whose `isQueued` is false. */
  calls: T[];
  head: number;
  size: number;
  /** The virtual time of the lane's next turn. Lanes with the same time are served by `ticket`. */
  dueAt: number;
  ticket: number;
  newestFirstUntilMs: number;
}

/** The lanes of one priority. */
class Turns<T> {
  readonly lanes = new Heap<Queued<T>>((a, b) => a.ticket < b.ticket);
  virtualTime = 0;
}

export class AdmissionQueue<T extends QueuedCall> {
  size = 0;
  readonly #costOf: (laneId: string) => number;
  readonly #lanes = new Map<string, Queued<T>>();
  readonly #urgent = new Turns<T>();
  readonly #ordinary = new Turns<T>();
  #tickets = 0;
  /**
   * The cost of the urgent calls that have overtaken waiting ordinary calls. Serving an ordinary call lowers it again.
   * From 1 (a full window) on, ordinary calls go first.
   */
  #passedCost = 0;

  /** `costOf` estimates the cost of one call of a lane, where 1 is a full window. */
  constructor(costOf: (laneId: string) => number = () => 0) {
    this.#costOf = costOf;
  }

  add(call: T): void {
    const id = idOf(call.lane);
    let lane = this.#lanes.get(id);
    if (lane === undefined) {
      const turns = call.lane.isUrgent === true ? this.#urgent : this.#ordinary;
      lane = {
        id,
        turns,
        calls: [],
        head: 0,
        size: 0,
        dueAt: 0,
        ticket: 0,
        newestFirstUntilMs: -Infinity,
        heapIndex: -1,
      };
      this.#lanes.set(id, lane);
      this.#schedule(lane, call);
    }
    call.isQueued = true;
    lane.calls.push(call);
    lane.size++;
    this.size++;
  }

  /** Returns the call to serve next. The call stays in the queue until `serve` or `remove` is called. */
  next(nowMs: number): T | undefined {
    const [urgent, ordinary] = [this.#urgent.lanes.first, this.#ordinary.lanes.first];
    const lane = this.#passedCost < 1 ? (urgent ?? ordinary) : (ordinary ?? urgent);
    if (lane === undefined) return undefined;
    return nowMs < lane.newestFirstUntilMs ? lane.calls.at(-1) : lane.calls[lane.head];
  }

  /** Removes the call that `next` has returned, and ends the turn of its lane. */
  serve(call: T): void {
    const lane = this.#laneOf(call);
    if (call.lane.order !== 'none' && call !== lane.calls[lane.head])
      throw new InvariantViolation('the calls of a lane are served in order');
    lane.turns.virtualTime = lane.dueAt;
    const passedCost =
      this.#passedCost + (lane.turns === this.#urgent ? 1 : -URGENT_WEIGHT) * this.#cost(call);
    const compete = this.#urgent.lanes.size > 0 && this.#ordinary.lanes.size > 0;
    this.#passedCost = compete ? Math.max(0, passedCost) : 0;
    this.remove(call);
    if (lane.size > 0) this.#schedule(lane, lane.calls[lane.head] as T);
  }

  /**
   * Notes that a caller has cancelled a queued call before its timeout. The oldest calls of its lane are then the most
   * likely to be cancelled too. So, if the lane promises no order, it serves its newest call first, for as long as the
   * cancelled call had waited.
   */
  left(call: T, nowMs: number): void {
    if (call.lane.order === 'none') this.#laneOf(call).newestFirstUntilMs = 2 * nowMs - call.startMs;
  }

  remove(call: T): void {
    const lane = this.#laneOf(call);
    call.isQueued = false;
    lane.size--;
    this.size--;
    if (lane.size === 0) {
      this.#lanes.delete(lane.id);
      return lane.turns.lanes.remove(lane);
    }
    if (lane.calls.length > 2 * lane.size) {
      lane.calls = lane.calls.filter(({ isQueued }) => isQueued);
      lane.head = 0;
    }
    while (lane.calls[lane.head]?.isQueued === false) lane.head++;
    while (lane.calls.at(-1)?.isQueued === false) lane.calls.pop();
  }

  /** Returns the calls that are queued after `call` in the same lane. */
  behind(call: T): T[] {
    const { calls, head } = this.#laneOf(call);
    return calls.slice(calls.indexOf(call, head) + 1).filter(({ isQueued }) => isQueued);
  }

  #schedule(lane: Queued<T>, call: T): void {
    lane.dueAt = lane.turns.virtualTime + this.#cost(call);
    lane.ticket = this.#tickets++;
    lane.turns.lanes.set(lane, lane.dueAt);
  }

  #cost({ weight, lane }: T): number {
    return weight * Math.max(COST_MIN, this.#costOf(lane.id));
  }

  #laneOf({ lane }: T): Queued<T> {
    return this.#lanes.get(idOf(lane)) as Queued<T>;
  }
}

const idOf = ({ id, isUrgent }: Lane): string => (isUrgent === true ? `!${id}` : id);
