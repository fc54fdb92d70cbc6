/**
 * Brings the performers of one group to rest before balancing hands the group over, so that the next master repeats none
 * of them (docs/effects.md, "When the master changes"). No attempt is aborted: each one ends by its own `timeoutMs` at the latest.
 *
 * First, the drain only waits for the attempts that were running when it began. So a single slow or hanging performer holds
 * nothing back. Then an attempt may begin only if one that is running may last longer. So a steady stream comes to an end,
 * and yet a quick effect does not wait for a slow one.
 */

export interface RunningAttempt {
  /** When the attempt times out, on the monotonic clock. */
  readonly untilMs: number;
}

/** The effects of one machine, as a drain sees them. */
export interface Drained {
  readonly attempts: Iterable<RunningAttempt>;
  /** Whether some effects were performed, and are about to be removed from the outbox. */
  readonly hasOutcomes: boolean;
}

export class EffectDrain {
  readonly #runners: () => readonly Drained[];
  readonly #first: ReadonlySet<RunningAttempt>;
  #resolve: (() => void) | undefined;

  constructor(runners: () => readonly Drained[]) {
    this.#runners = runners;
    this.#first = new Set(this.#attempts);
  }

  /** Resolves when no performer runs, and the log has all outcomes. Undefined if that is so already. */
  done(): Promise<void> | undefined {
    return this.#isDone ? undefined : new Promise((resolve) => (this.#resolve = resolve));
  }

  /** Whether an attempt that would time out at `untilMs` may begin. */
  admits(untilMs: number): boolean {
    return this.#attempts.some((attempt) => this.#first.has(attempt) || attempt.untilMs > untilMs);
  }

  /** An attempt has ended, or outcomes were written. */
  changed(): void {
    if (this.#isDone) this.#resolve?.();
  }

  get #isDone(): boolean {
    return this.#attempts.length === 0 && !this.#runners().some(({ hasOutcomes }) => hasOutcomes);
  }

  get #attempts(): RunningAttempt[] {
    return this.#runners().flatMap(({ attempts }) => [...attempts]);
  }
}
