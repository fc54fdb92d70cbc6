/**
 * This node's estimate of the agreed time of each group: its wall clock, corrected where the log has proved it wrong.
 * The estimate decides only when to ask the log. A wrong one never makes a key expire or come back.
 */

export class AgreedClock {
  readonly #wallMs: () => number;
  readonly #correctionsMs: number[] = [];

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
  }

  nowMs(groupIdx: number): number {
    return this.#wallMs() + (this.#correctionsMs[groupIdx] ?? 0);
  }

  /** An operation has had the time `agreedMs`, at some moment between the estimate `sentMs` and now. */
  observe(groupIdx: number, { sentMs, agreedMs }: { sentMs: number; agreedMs: number }): void {
    const plausibleMs = Math.min(Math.max(agreedMs, sentMs), this.nowMs(groupIdx));
    this.#correctionsMs[groupIdx] = (this.#correctionsMs[groupIdx] ?? 0) + agreedMs - plausibleMs;
  }
}
