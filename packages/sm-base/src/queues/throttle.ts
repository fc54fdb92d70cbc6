/**
 * Keeps the backlog of a stage short whose calls cannot be taken back, such as the log (docs/internals/subsystems.md,
 * "Overload"). The other calls wait in a line before it. This class says how many calls the stage may have, and when the
 * time of a call in the line is nearly up.
 *
 * The limit follows the delay, as the window of FAST TCP does. The delay has a fixed part, such as the round trips and the
 * disks, which a shorter backlog would not shorten. Only the rest counts.
 */

const LIMIT_FIRST = 64;
/** The limit aims at this share of the allowed backlog, since the speed of a busy host can halve from one moment to the next. */
const TARGET_SHARE = 0.5;
/** By how much the limit may grow with one round of answers: at first, and after the backlog has been too long. */
const [GROWTH_FIRST, GROWTH_LATER] = [16, 2];
/** With so few calls under way, the whole delay counts as fixed. Otherwise a longer route would keep the limit this low. */
const FEW = 4;
/** A limit that no answer has confirmed for this many delays is forgotten. */
const KEPT_DELAYS = 4;
/** The line stands once a call has waited for this share of its time. A call keeps up to as much in reserve. */
const RESERVE_SHARE = 1 / 3;
/** For a call that may leave, the line stands as soon as for one with this timeout. That alone refuses nothing. */
const UNKNOWN_PATIENCE_MS = 2_000;
/** So many callers must leave in a row before it says anything about the others. */
const LEAVERS_MIN = 4;

export interface Waiter {
  readonly startMs: number;
  readonly timeoutMs: number;
  /** It has a signal, and its caller has named no timeout. So it may have much less time than `timeoutMs`. */
  readonly mayLeave?: boolean;
}

/** The way of one call through the stage. */
export interface Passage {
  readonly enteredMs: number;
  /** How many calls the stage had with this one. */
  readonly count: number;
  /** If the stage can tell: the most of the delay that may be fixed, and whether all of that is. */
  readonly fixedMs?: number;
  readonly isFixed?: boolean | undefined;
  /** The stage has reached its limit with this call. */
  readonly wasFull?: boolean;
}

export class Throttle {
  /** Calls are answered, but some have waited for a good part of their time, or their callers have left. */
  stands = false;
  /** How long the stage took for the last call. */
  delayMs = 0;
  readonly #backlogMs: number;
  #limit = LIMIT_FIRST;
  #keptUntilMs = -Infinity;
  #waryUntilMs = -Infinity;
  #fixedMs = 0;
  #answeredMs = -Infinity;
  /** When the last pause has ended. Waiting during a pause, such as an election, is no sign of overload. */
  #resumedMs = -Infinity;
  #leavers = 0;
  #leftMs = -Infinity;
  /** The callers who began before this, and have named no timeout, are about to leave. */
  #leavingBeforeMs = -Infinity;

  /** `backlogMs`: how much work the stage may hold beyond its fixed delay. */
  constructor(backlogMs = 250) {
    this.#backlogMs = backlogMs;
  }

  limit(nowMs: number): number {
    return nowMs < this.#keptUntilMs ? this.#limit : LIMIT_FIRST;
  }

  /** How many calls the stage may have before their cost is known. That is 0 soon after its backlog has been too long. */
  initialLimit(nowMs: number): number {
    return nowMs < this.#waryUntilMs ? 0 : Math.min(LIMIT_FIRST, this.limit(nowMs));
  }

  /** The stage has finished a call, whether or not its caller still waits. */
  answered(call: Waiter, passage: Passage, nowMs: number): void {
    const { enteredMs, count, fixedMs = Infinity, wasFull } = passage;
    const { startMs, timeoutMs } = call;
    const delayMs = (this.delayMs = nowMs - enteredMs);
    const wasPaused = !this.isMoving(call, nowMs);
    this.#answeredMs = nowMs;
    if (wasPaused) this.#resumedMs = nowMs;
    const patienceMs = call.mayLeave === true ? Math.min(timeoutMs, UNKNOWN_PATIENCE_MS) : timeoutMs;
    this.stands ||= nowMs - Math.max(startMs, this.#resumedMs) > RESERVE_SHARE * patienceMs;
    const isFixed = passage.isFixed ?? (wasPaused || count <= FEW);
    this.#fixedMs = Math.min(delayMs, fixedMs, isFixed ? Infinity : this.#fixedMs);

    const slackMs = Math.max(this.#fixedMs, TARGET_SHARE * Math.min(this.#backlogMs, timeoutMs / 4), 1);
    const targetMs = this.#fixedMs + slackMs;
    // On a long route, growing by the ratio of the delays would take many round trips.
    const idleGrowth =
      wasFull === true && passage.isFixed === true ? slackMs / (4 * (delayMs - this.#fixedMs)) : 0;
    const growthMax = nowMs < this.#waryUntilMs ? GROWTH_LATER : GROWTH_FIRST;
    const growth = Math.min(growthMax, Math.max(targetMs / delayMs, idleGrowth));
    // The root lets a newcomer win its share from those that fill the stage already.
    const limit = Math.ceil(count * growth + Math.sqrt(count));
    if (growth >= 1 && limit < this.limit(nowMs)) return;
    this.#limit = limit;
    this.#keptUntilMs = nowMs + KEPT_DELAYS * Math.max(targetMs, delayMs);
    if (growth < 1) this.#waryUntilMs = this.#keptUntilMs;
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
    if (this.#leavers < LEAVERS_MIN || nowMs - startMs < this.#backlogMs) return;
    this.stands = true;
    this.#leavingBeforeMs = (startMs + nowMs) / 2;
  }

  /** The line is empty. Forgets the overload, unless the stage is still full. */
  relax(count: number, nowMs: number): void {
    if (!this.stands || count >= this.limit(nowMs)) return;
    this.stands = false;
    this.#leavingBeforeMs = -Infinity;
  }

  /** Whether the stage has answered in the second half of this call's wait. If not, other calls are not why it waits. */
  isMoving({ startMs }: Waiter, nowMs: number): boolean {
    return 2 * this.#answeredMs > startMs + nowMs;
  }

  /** Whether a call's turn has come too late. */
  isLate({ startMs, timeoutMs, mayLeave }: Waiter, nowMs: number): boolean {
    if (!this.stands) return false;
    if (mayLeave === true && startMs < this.#leavingBeforeMs) return true;
    const reserveMs = Math.max(
      Math.min(RESERVE_SHARE * timeoutMs, 2 * (this.delayMs + this.#backlogMs)),
      // A short timeout, such as what is left for a repeat, needs more than its share.
      Math.min(1.5 * this.delayMs, 4 * this.#backlogMs),
    );
    return startMs + timeoutMs - nowMs < reserveMs;
  }

  /** For the fact `expectedWaitMs` of a call that is refused now. */
  expectedWaitMs({ startMs }: Waiter, nowMs: number): number {
    return Math.max(1, Math.ceil(nowMs - startMs + this.delayMs));
  }
}
