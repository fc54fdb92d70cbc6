/** The default rate of sending checkpoints. The limit protects commands, so it rises when there are few of them. */

import { TokenBucket, type Time } from '@gaios/checkpoint';

/** The amount of log per second at which a node counts as busy, and sends at the lowest rate. */
const BUSY = { instances: 200, bytes: 8 * 1024 * 1024 };
const SPEED_UP_MAX = 32;
const SAMPLE_MS = 250;
/** An average over a longer time may hide a load that has just begun. */
const STALE_MS = 2_000;

export class AdaptiveBucket extends TokenBucket {
  readonly #time: Time;
  readonly #lowest: number;
  readonly #executed: () => readonly (typeof BUSY)[];
  #last = { atMs: -Infinity, busyMs: 0 };

  /** `executed` gives the totals of each group. */
  constructor(time: Time, lowest: number, burst: number, executed: () => readonly (typeof BUSY)[]) {
    super(time, lowest, burst);
    this.#time = time;
    this.#lowest = lowest;
    this.#executed = executed;
  }

  override take(amount: number): void {
    const atMs = this.#time.nowMs();
    const spanMs = atMs - this.#last.atMs;
    if (spanMs >= SAMPLE_MS) {
      let busyMs = 0;
      for (const { instances, bytes } of this.#executed())
        busyMs += 1000 * (instances / BUSY.instances + bytes / BUSY.bytes);
      // `abs`, because the total falls when a group leaves this node.
      const load = spanMs > STALE_MS ? 1 : Math.min(1, Math.abs(busyMs - this.#last.busyMs) / spanMs);
      this.setRate(this.#lowest * Math.min(SPEED_UP_MAX, 1 / load));
      this.#last = { atMs, busyMs };
    }
    super.take(amount);
  }
}
