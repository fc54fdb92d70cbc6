/**
 * Decides which waiting calls are refused (docs/internals/subsystems.md, "Overload"). The calls wait in an admission queue before a
 * *stage* that cannot give them back, such as the log.
 *
 * Invariant: a call is refused for its wait only while the queue is *overloaded*, and only if its caller would probably not get the
 * result. A long delay alone refuses nothing, and neither does a pause.
 */

/** The last part of a call's time is its reserve. The queue is overloaded once a call is answered only within its reserve. */
const RESERVE_SHARE = 1 / 3;
/** The queue is also overloaded once this many callers in a row have left while the stage had their calls. */
const LEAVERS_MIN = 4;

export interface Waiter {
  readonly startMs: number;
  readonly timeoutMs: number;
  /** The call has a signal, and its caller has named no timeout. So the caller may wait much less than `timeoutMs`. */
  readonly mayLeave?: boolean;
}

export class LoadShedder {
  /** The stage answers calls, but so late that their callers give up. */
  isOverloaded = false;
  /** How long the stage took for the last call. */
  delayMs = 0;
  /** How much work the stage may hold under overload. */
  protected readonly backlogMs: number;
  #answeredMs = -Infinity;
  /** When the last pause has ended. Waiting during a pause, such as an election, is no sign of overload. */
  #resumedMs = -Infinity;
  #leavers = 0;
  #leftMs = -Infinity;
  /** The callers who began before this time, and have named no timeout, are about to leave. */
  #leavingBeforeMs = -Infinity;

  constructor(backlogMs = 250) {
    this.backlogMs = backlogMs;
  }

  /** The stage has finished a call, whether or not its caller still waits. */
  finished(call: Waiter, enteredMs: number, nowMs: number): void {
    this.delayMs = nowMs - enteredMs;
    if (!this.isMoving(call, nowMs)) this.#resumedMs = nowMs;
    this.#answeredMs = nowMs;
    this.isOverloaded ||=
      nowMs - Math.max(call.startMs, this.#resumedMs) > (1 - RESERVE_SHARE) * call.timeoutMs;
  }

  /** A caller has got its answer. */
  served(): void {
    this.#leavers = 0;
  }

  /**
   * A caller has left while the stage had its call. If that happens to one caller after the other, each call gets its turn
   * just too late, and all work is wasted.
   */
  left({ startMs }: Waiter, nowMs: number): void {
    if (nowMs > this.#leftMs) this.#leavers++;
    this.#leftMs = nowMs;
    if (this.#leavers < LEAVERS_MIN || nowMs - startMs < this.backlogMs) return;
    this.isOverloaded = true;
    this.#leavingBeforeMs = (startMs + nowMs) / 2;
  }

  /** The queue is empty and the stage has room, so the overload is over. */
  reset(): void {
    this.isOverloaded = false;
    this.#leavingBeforeMs = -Infinity;
  }

  /** Whether the stage has answered in the second half of this call's wait. If not, other calls are not why it waits. */
  isMoving({ startMs }: Waiter, nowMs: number): boolean {
    return 2 * this.#answeredMs > startMs + nowMs;
  }

  /** Whether a call's turn has come too late. */
  isLate({ startMs, timeoutMs, mayLeave }: Waiter, nowMs: number): boolean {
    if (!this.isOverloaded) return false;
    if (mayLeave === true && startMs < this.#leavingBeforeMs) return true;
    const reserveMs = Math.max(
      Math.min(RESERVE_SHARE * timeoutMs, 2 * (this.delayMs + this.backlogMs)),
      // A short timeout, such as what is left for a repeat, needs more than its share.
      Math.min(1.5 * this.delayMs, 4 * this.backlogMs),
    );
    return startMs + timeoutMs - nowMs < reserveMs;
  }

  /** How long a call should queue in the stage. That is half of the backlog, since a busy host's speed can halve at any time. */
  queueTargetMs({ timeoutMs }: Waiter): number {
    return Math.max(1, Math.min(this.backlogMs, timeoutMs / 4) / 2);
  }

  /** For the fact `expectedWaitMs` of a call that is refused now. */
  expectedWaitMs({ startMs }: Waiter, nowMs: number): number {
    return Math.max(1, Math.ceil(nowMs - startMs + this.delayMs));
  }
}
