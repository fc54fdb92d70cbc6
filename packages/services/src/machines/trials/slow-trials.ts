/**
 * A trial runs a migration in one go. A slow one can cost its node the connection over which it was asked, or its leadership.
 * So the result of such a trial is kept for a while, for whoever asks next.
 */

import type { Clock } from '@gaios/sm-base';

export const SLOW_MS = 500;
/** A result is kept for this many times as long as its trial took. */
export const KEPT_FACTOR = 100;

export class SlowTrials<Result> {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #last: { readonly key: string; readonly untilMs: number; readonly result: Result } | undefined;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** `key` names the versions before and after the migration. */
  run(key: string, trial: () => Result): Result {
    const startMs = this.#clock.monotonicMs();
    if (this.#last?.key === key && startMs < this.#last.untilMs) return this.#last.result;
    const result = trial();
    const tookMs = this.#clock.monotonicMs() - startMs;
    this.#last = tookMs < SLOW_MS ? undefined : { key, untilMs: startMs + KEPT_FACTOR * tookMs, result };
    return result;
  }
}
