/**
 * A token bucket that sets the default rates for writing and sending checkpoints. The limit exists to protect commands,
 * so it rises while the node executes few commands.
 */

import { TokenBucket, type Time } from '@gaios/checkpoint';

interface LogAmount {
  readonly instances: number;
  readonly bytes: number;
}

const MiB = 1024 * 1024;
/**
 * How much log a node must execute per second to count as busy, and so to keep to the lowest rate. The threshold for
 * writing is low, because writing a checkpoint delays the syncs of the log. A single caller on a slow disk then gets
 * few calls through, and must still count as busy.
 */
export const BUSY = {
  checkpointSendBytes: { instances: 200, bytes: 8 * MiB },
  checkpointWriteBytes: { instances: 5, bytes: MiB },
} as const;
const SPEED_UP_MAX = 32;
const SAMPLE_MS = 250;
/**
 * If the last sample is older than this, the node is assumed to be busy. An average over a longer time may hide a load
 * that has just begun.
 */
const STALE_MS = 2_000;

export class AdaptiveBucket extends TokenBucket {
  readonly #time: Time;
  readonly #lowest: number;
  readonly #busy: LogAmount;
  readonly #executed: () => readonly LogAmount[];
  #last = { atMs: -Infinity, busyMs: 0 };

  /** `executed` returns, for each group, how many instances and bytes it has executed in total. */
  constructor(
    time: Time,
    { lowest, burst, busy }: { readonly lowest: number; readonly burst: number; readonly busy: LogAmount },
    executed: () => readonly LogAmount[],
  ) {
    super(time, lowest, burst);
    this.#time = time;
    this.#lowest = lowest;
    this.#busy = busy;
    this.#executed = executed;
  }

  override take(amount: number): void {
    const atMs = this.#time.nowMs();
    const spanMs = atMs - this.#last.atMs;
    if (spanMs >= SAMPLE_MS) {
      let busyMs = 0;
      for (const { instances, bytes } of this.#executed())
        busyMs += 1000 * (instances / this.#busy.instances + bytes / this.#busy.bytes);
      // Take the absolute difference, because the total falls when a group leaves this node.
      const load = spanMs > STALE_MS ? 1 : Math.min(1, Math.abs(busyMs - this.#last.busyMs) / spanMs);
      this.setRate(this.#lowest * Math.min(SPEED_UP_MAX, 1 / load));
      this.#last = { atMs, busyMs };
    }
    super.take(amount);
  }
}
