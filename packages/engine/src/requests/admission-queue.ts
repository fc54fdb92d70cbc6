/**
 * The admission queue of one group: the calls that wait for room in the log, or for the queries before them
 * (docs/capacity.md). Here a caller that leaves costs nothing. Each caller has a *lane*. The invariants:
 *
 * 1. Urgent lanes come before all others. Once they have kept the others waiting for a whole window, they leave them a share.
 * 2. Lanes that wait get equal shares of the group's time. So cheap calls do not queue up behind another caller's slow ones.
 * 3. A lane that promises an order is served in that order.
 *
 * The turns follow self-clocked fair queueing (Golestani, 1994): a call is due at the virtual time of the call that was
 * served last, plus its own cost.
 */

import { Heap, InvariantViolation, type HeapItem } from '@gaios/sm-base';

/** Even a call that seems to cost nothing advances the virtual time, so that no lane waits for ever. */
const COST_MIN = 1e-4;

/** Under a flood of urgent calls, these get so many times as much of the group's time as the ordinary ones. */
const URGENT_WEIGHT = 3;

export interface Lane {
  /** Calls with the same id share a lane. */
  readonly id: string;
  /**
   * - `none`: the calls may be served in any order.
   * - `kept`: they are served in the order in which they came.
   * - `chained`: moreover, a call is dropped with an earlier one of this kind, since it could run only out of order.
   */
  readonly order: 'none' | 'kept' | 'chained';
  /** Only for the log: the machine and the key of the one call that has this object. */
  readonly about?: { readonly smId: number; readonly key: string | undefined } | undefined;
  /** Its calls keep something alive, such as a lock. */
  readonly isUrgent?: boolean | undefined;
  /**
   * Its caller is in another process, and ends a cancelled call by itself. A signal then only drops a call that has not entered
   * the log. To give one up in the log would leave a gap, which holds up the calls of all callers.
   */
  readonly isRemote?: boolean | undefined;
}

export interface QueuedCall {
  readonly lane: Lane;
  readonly startMs: number;
  /** How many calls of users it stands for. */
  readonly weight: number;
  /** Belongs to `AdmissionQueue`. */
  isQueued: boolean;
}

interface Queued<T> extends HeapItem {
  readonly id: string;
  readonly turns: Turns<T>;
  /** From `head` on. Some of them have left. */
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
  /** The cost of the urgent calls that have passed ordinary ones, less the share that those have got for it. */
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

  /** The call whose turn it is. It stays in the queue until it is served or removed. */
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
   * A caller has left the queue before its timeout. The oldest calls are then the most likely to be served in vain. So for
   * as long as that caller has waited, its lane serves the newest first, if it promises no order.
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

  /** The calls that came after this one in its lane. */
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
