/**
 * Adaptive overload protection. As in phxpaxos, a growing share of new proposals is refused while earlier ones wait too
 * long. phxpaxos uses the mean wait; this class uses the shortest wait of an interval, as CoDel does. A standing queue
 * is overload. A burst, or one election that made everybody wait once, is not.
 */

import type { Random } from '@gaios/sm-base';

/** The cap of phxpaxos. Some proposals must get through, or nothing would be measured any more. */
const RATE_MAX_PERCENT = 98;
const RATE_STEP_PERCENT = 5;
/** An interval without overload multiplies the rate by this. */
const RATE_DECAY = 0.7;

export interface OverloadLimits {
  proposeWaitTimeThresholdMs: number;
  readonly overloadIntervalMs: number;
}

export class Overload {
  readonly #limits: OverloadLimits;
  readonly #random: Random;
  readonly #onChange: (ratePercent: number) => void;
  #startMs = 0;
  #shortestMs = Infinity;
  #ratePercent = 0;

  constructor(limits: OverloadLimits, random: Random, onChange: (ratePercent: number) => void) {
    this.#limits = limits;
    this.#random = random;
    this.#onChange = onChange;
  }

  get ratePercent(): number {
    return this.#ratePercent;
  }

  /** Records that a proposal was executed after this wait. */
  sample(waitMs: number, nowMs: number): void {
    // Ends the old interval first. The first sample after an outage belongs to a new interval and must not be one on
    // its own.
    this.#roll(nowMs);
    if (waitMs < this.#shortestMs) this.#shortestMs = waitMs;
  }

  /** Whether to refuse a new proposal. */
  refuses(nowMs: number): boolean {
    if (this.#ratePercent === 0) return false;
    this.#roll(nowMs);
    return this.#random.next() * 100 < this.#ratePercent;
  }

  #roll(nowMs: number): void {
    const { overloadIntervalMs, proposeWaitTimeThresholdMs } = this.#limits;
    const intervals = Math.floor((nowMs - this.#startMs) / overloadIntervalMs);
    if (intervals < 1) return;
    const measured = this.#shortestMs < Infinity;
    const overloaded =
      measured && proposeWaitTimeThresholdMs > 0 && this.#shortestMs > proposeWaitTimeThresholdMs;
    this.#startMs = nowMs;
    this.#shortestMs = Infinity;
    const before = this.#ratePercent;
    const raised = overloaded ? Math.min(RATE_MAX_PERCENT, before + RATE_STEP_PERCENT) : before;
    // The other intervals that have passed had no samples, so they count as free of overload. A call after a long pause
    // is not refused because of what happened before it.
    const without = overloaded ? intervals - 1 : intervals;
    this.#ratePercent = Math.floor(raised * RATE_DECAY ** without);
    if (this.#ratePercent !== before) this.#onChange(this.#ratePercent);
  }
}
