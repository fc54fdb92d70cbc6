/**
 * Brings the performers of one group to rest before balancing hands the group over, so that the next master repeats none
 * of them (docs/typed/effects.md, "When the master changes"). Balancing is never urgent, so it holds effects back as little as it can.
 *
 * The drain expects an attempt to take as long as the longest successful attempt of its effect that it has seen. A new attempt
 * may begin if it is expected to end before a running one. So a steady stream comes to an end, and yet a quick effect does not
 * wait for a slow one. Nobody knows when an overdue attempt will end, so nothing is held back while the drain waits for one.
 *
 * That cannot go on for ever. If an overdue attempt succeeds, the drain expects more of its effect, up to the `timeoutMs`. If it
 * fails, the effect hangs, and the drain does not wait for later attempts of that effect once they are overdue.
 */

import type { Clock } from '@gaios/sm-base';

/** An attempt is overdue when it has run for this much longer than expected, ms. */
const OVERDUE_MS = 500;

export interface RunningAttempt {
  /** The same object for all attempts of one effect. */
  readonly registration: object;
  /** On the monotonic clock. */
  readonly startMs: number;
}

/** The effects of one machine, as a drain sees them. */
export interface Drained {
  readonly attempts: Iterable<RunningAttempt>;
  /** Whether some effects were performed, and are about to be removed from the outbox. */
  readonly hasOutcomes: boolean;
}

export class EffectDrain {
  readonly #clock: Clock;
  readonly #runners: () => readonly Drained[];
  /** By effect: the duration of its longest successful attempt. */
  readonly #longestMs = new Map<object, number>();
  /** By effect: when the first of its overdue attempts failed. */
  readonly #hangsSinceMs = new Map<object, number>();
  /** Set during `alsoWaitFor`. */
  #otherWork: { readonly overdueMs: number; readonly untilMs: number } | undefined;
  /** Set while `done` is pending. */
  #resolve: (() => void) | undefined;

  constructor(clock: Clock, runners: () => readonly Drained[]) {
    this.#clock = clock;
    this.#runners = runners;
  }

  /** Resolves when no awaited performer runs, and the log has all outcomes. Undefined if that is so already. */
  done(): Promise<void> | undefined {
    return this.#isDone ? undefined : new Promise((resolve) => (this.#resolve = resolve));
  }

  /** Waits for other work, which ends within `limitMs`, and then as `done` does. If the work is slow, effects go on meanwhile. */
  async alsoWaitFor(work: Promise<void>, limitMs: number): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    this.#otherWork = { overdueMs: nowMs + OVERDUE_MS, untilMs: nowMs + limitMs };
    await work;
    this.#otherWork = undefined;
    await this.done();
  }

  /** Whether an attempt of this effect may begin now. */
  admits(registration: object): boolean {
    const startMs = this.#clock.monotonicMs();
    const endMs = this.#expectedEndMs({ registration, startMs });
    const other = this.#otherWork;
    if (other !== undefined) return startMs > other.overdueMs && endMs < other.untilMs;
    if (this.#resolve === undefined) return false;
    return this.#awaited.some((attempt) => this.#isOverdue(attempt) || this.#expectedEndMs(attempt) > endMs);
  }

  ended(attempt: RunningAttempt, hasFailed: boolean): void {
    const { registration, startMs } = attempt;
    const nowMs = this.#clock.monotonicMs();
    if (!hasFailed) {
      if (nowMs > this.#expectedEndMs(attempt)) this.#longestMs.set(registration, nowMs - startMs);
    } else if (this.#isOverdue(attempt) && !this.#hangsSinceMs.has(registration))
      this.#hangsSinceMs.set(registration, nowMs);
    this.changed();
  }

  /** Outcomes were written, or time has passed. */
  changed(): void {
    if (this.#resolve === undefined || !this.#isDone) return;
    this.#resolve();
    this.#resolve = undefined;
  }

  get #isDone(): boolean {
    return this.#awaited.length === 0 && !this.#runners().some(({ hasOutcomes }) => hasOutcomes);
  }

  get #awaited(): RunningAttempt[] {
    const hangs = (attempt: RunningAttempt): boolean =>
      attempt.startMs >= (this.#hangsSinceMs.get(attempt.registration) ?? Infinity) &&
      this.#isOverdue(attempt);
    return this.#runners().flatMap(({ attempts }) => [...attempts].filter((attempt) => !hangs(attempt)));
  }

  #expectedEndMs({ registration, startMs }: RunningAttempt): number {
    return startMs + (this.#longestMs.get(registration) ?? 0);
  }

  #isOverdue(attempt: RunningAttempt): boolean {
    return this.#clock.monotonicMs() > this.#expectedEndMs(attempt) + OVERDUE_MS;
  }
}
