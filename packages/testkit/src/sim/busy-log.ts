/**
 * How far the replicas of a group must have come if its log never rests. Deferred voters get their entries up to ten
 * times `announceDelayMs` late, so there may be no moment at which the replicas of all groups are equal.
 */

/** Twice the longest time for which a drawn scenario defers entries. After a pause this long, replicas must be equal. */
const LAG_MS = 1_000;
/** No lag is allowed until the log has been busy for this long. */
const BUSY_MS = 5_000;

export interface LogEnd {
  readonly atMs: number;
  readonly instanceId: number;
  /** The length of the group's history. */
  readonly operations: number;
}

export class BusyLog {
  /** Each growth since the last pause. */
  #ends: LogEnd[] = [];

  /** Notes the present end. Returns the earlier one that every replica must have executed, unless no lag is allowed. */
  look(end: LogEnd): LogEnd | undefined {
    const last = this.#ends.at(-1);
    if (last === undefined || end.atMs - last.atMs >= LAG_MS) this.#ends = [end];
    else if (end.instanceId > last.instanceId) this.#ends.push(end);
    const [first = end] = this.#ends;
    if (end.atMs - first.atMs < BUSY_MS) return undefined;
    return this.#ends.findLast(({ atMs }) => atMs <= end.atMs - LAG_MS);
  }
}
