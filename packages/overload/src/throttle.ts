/**
 * Limits the calls in a stage of which only the delay can be seen: the node behind a handle, or a machine's queries
 * (docs/internals/subsystems.md, "Overload").
 *
 * The limit follows the delay, as the window of FAST TCP does. The delay has a fixed part, such as the round trips and the
 * disks, and only the rest counts as queueing. Delays alone cannot prove that holding back helps. So the limit is tight only
 * while the queue is overloaded, that is, while callers would give up anyway.
 */

import { LoadShedder, type Waiter } from './load-shedder.ts';
import { ServiceTime, type Passage } from './service-time.ts';

/** How many calls a stage may have before anything is known about them. */
export const INITIAL_WINDOW = 64;
/** By how much a window may grow with one round of answers. */
export const GROWTH_MAX = 16;
/** With so few calls under way, the whole delay counts as fixed. Otherwise a longer route would keep a window this small. */
export const FEW_CALLS = 4;
/** A window that no answer has confirmed for this many delays is forgotten. */
export const KEPT_DELAYS = 4;

/** A call waits for room only while it has time for this many rounds of answers. */
const ROUNDS_LEFT = 3;

/** How long a caller is assumed to wait if it has only a signal. */
const ASSUMED_PATIENCE_MS = 1_000;

/** For how long a refusal shows that the stage has a queue. A longer route goes unnoticed for this time. */
const AFTER_REFUSAL_MS = 2_000;

export class Throttle extends LoadShedder {
  #limit = INITIAL_WINDOW;
  #keptUntilMs = -Infinity;
  #fixedMs = 0;
  readonly #service = new ServiceTime();
  #refusedMs = -Infinity;

  limit(nowMs: number): number {
    return nowMs < this.#keptUntilMs ? this.#limit : INITIAL_WINDOW;
  }

  /**
   * Whether the stage may have `count` calls with this one. Until the queue is overloaded, the limit is a mere precaution, which must not
   * cost a call its last chance. So a call also enters if it has no time for three more rounds.
   *
   * A round takes the fixed delay. It also takes at least as long as the stage has been silent, since the last answer may have
   * been that of a quicker kind of call. A silence that exceeds the call's remaining time admits nothing, or a stage that hangs
   * would get all calls.
   *
   * @param silentSinceMs since when the stage has had calls without finishing any
   */
  admits(call: Waiter, count: number, nowMs: number, silentSinceMs = nowMs): boolean {
    if (count <= this.limit(nowMs)) return true;
    if (this.isOverloaded) return false;
    const leftMs = call.startMs + call.timeoutMs - nowMs;
    return (
      leftMs < ROUNDS_LEFT * this.#fixedMs ||
      (nowMs >= this.lastChanceMs(call, silentSinceMs) && nowMs - silentSinceMs < leftMs)
    );
  }

  /** When a call has only three times as long left as the stage has been silent. */
  lastChanceMs({ startMs, timeoutMs }: Waiter, silentSinceMs: number): number {
    return silentSinceMs + (startMs + timeoutMs - silentSinceMs) / (1 + ROUNDS_LEFT);
  }

  /** The stage has finished a call, whether or not its caller still waits. */
  answered(call: Waiter, passage: Passage, nowMs: number): void {
    const { enteredMs, count } = passage;
    // After a refusal, even a lone call waits behind other callers. If that wait counted as fixed, overload would raise the limit.
    const hasQueue = this.#fixedMs > 0 && nowMs - this.#refusedMs < AFTER_REFUSAL_MS;
    const isFixed = !hasQueue && (count <= FEW_CALLS || !this.isMoving(call, nowMs));
    const isUnsure = call.mayLeave === true && call.timeoutMs > ASSUMED_PATIENCE_MS;
    this.finished(
      isUnsure ? { startMs: call.startMs, timeoutMs: ASSUMED_PATIENCE_MS } : call,
      enteredMs,
      nowMs,
    );
    const { delayMs, isOverloaded } = this;
    this.#fixedMs = isFixed ? delayMs : Math.min(delayMs, this.#fixedMs);
    this.#service.answered(passage, delayMs, delayMs > this.#targetMs(call));
    const targetMs = this.#targetMs(call);
    const growth = Math.min(isOverloaded ? 2 : GROWTH_MAX, targetMs / delayMs);
    // The root lets a newcomer win its share from those that fill the stage already.
    const limit = Math.ceil(count * growth + Math.sqrt(count));
    if (growth >= 1 && limit < this.limit(nowMs)) return;
    this.#limit = limit;
    this.#keptUntilMs = nowMs + KEPT_DELAYS * Math.max(targetMs, delayMs);
  }

  /** The delay up to which the limit grows. Under overload, a call that has bypassed the queue must not excuse it. */
  #targetMs(call: Waiter): number {
    const fixedMs = this.isOverloaded ? this.#fixedMs : Math.max(this.#fixedMs, this.#service.ms);
    return fixedMs + Math.max(fixedMs, this.isOverloaded ? this.queueTargetMs(call) : 4 * this.backlogMs);
  }

  /** The stage has refused a call for its wait. That proves a queue, so the limit is halved, as TCP's window is after a loss. */
  refused({ count }: Passage, nowMs: number): void {
    this.isOverloaded = true;
    this.#refusedMs = nowMs;
    this.#limit = Math.min(this.#limit, Math.max(FEW_CALLS, Math.ceil(count / 2)));
  }

  /** The queue is empty. Forgets the overload, unless the stage is still full with its `count` calls. */
  relax(count: number, nowMs: number): void {
    if (this.isOverloaded && count < this.limit(nowMs)) this.reset();
  }
}
