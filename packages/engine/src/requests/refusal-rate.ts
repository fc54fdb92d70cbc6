/** The share of a group's recent proposals that this node has refused, for the event `overload`. */

/**
 * The length of one measuring period, as a multiple of `overloadIntervalMs`. The rate is reported at most once per
 * period.
 */
const PERIOD_INTERVALS = 4;
const STEP_PERCENT = 5;

export class RefusalRate {
  percent = 0;
  readonly #periodMs: number;
  readonly #onChange: (percent: number) => void;
  #startMs = 0;
  #asked = 0;
  #refused = 0;

  constructor(intervalMs: number, onChange: (percent: number) => void) {
    this.#periodMs = PERIOD_INTERVALS * intervalMs;
    this.#onChange = onChange;
  }

  asked(nowMs: number): void {
    const periods = (nowMs - this.#startMs) / this.#periodMs;
    if (periods >= 1) {
      // Compute the share of refusals in the last period. If a whole period without proposals has passed since, the
      // counts are out of date, and the share is 0.
      const share = periods < 2 && this.#refused > 0 ? Math.min(1, this.#refused / this.#asked) : 0;
      const before = this.percent;
      this.percent = STEP_PERCENT * Math.ceil((100 * share) / STEP_PERCENT);
      this.#startMs = nowMs;
      this.#asked = this.#refused = 0;
      if (this.percent !== before) this.#onChange(this.percent);
    }
    this.#asked++;
  }

  refused(): void {
    this.#refused++;
  }
}
