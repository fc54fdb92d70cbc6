/**
 * A token bucket that limits a rate over all its users. Taking tokens may overdraw the bucket; the next user then waits
 * until the debt is repaid. So even a piece larger than the bucket passes, and the average rate is kept.
 */

import { sleep, type Time } from '../base/time.ts';

export class TokenBucket {
  readonly #time: Time;
  #perSecond: number;
  #burst: number;
  #tokens: number;
  #sinceMs: number;

  /** `perSecond` is 0 for no limit. `burst` is the amount that may be taken at once after a pause. */
  constructor(time: Time, perSecond: number, burst: number) {
    this.#time = time;
    this.#perSecond = perSecond;
    this.#burst = burst;
    this.#tokens = burst;
    this.#sinceMs = time.nowMs();
  }

  setRate(perSecond: number): void {
    this.#refill();
    this.#perSecond = perSecond;
  }

  /** Returns the milliseconds until tokens may be taken, or 0. */
  waitMs(): number {
    if (this.#perSecond === 0) return 0;
    this.#refill();
    return this.#tokens > 0 ? 0 : Math.max(1, Math.ceil(((1 - this.#tokens) * 1000) / this.#perSecond));
  }

  take(amount: number): void {
    if (this.#perSecond === 0) return;
    this.#refill();
    this.#tokens -= amount;
  }

  /** Takes tokens, and resolves when tokens may be taken again. */
  async pace(amount: number): Promise<void> {
    this.take(amount);
    for (let waitMs = this.waitMs(); waitMs > 0; waitMs = this.waitMs()) await sleep(this.#time, waitMs);
  }

  #refill(): void {
    const nowMs = this.#time.nowMs();
    this.#tokens = Math.min(this.#burst, this.#tokens + ((nowMs - this.#sinceMs) * this.#perSecond) / 1000);
    this.#sinceMs = nowMs;
  }
}
