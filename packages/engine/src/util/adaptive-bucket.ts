/** The default rates of writing and sending checkpoints. A limit protects commands, so it rises when there are few of them. */

import { TokenBucket, type Time } from '@gaios/checkpoint';

interface LogAmount {
  readonly instances: number;
  readonly bytes: number;
}

const MiB = 1024 * 1024;
/**
 * The amount of log per second at which a node counts as busy, and keeps to the lowest rate. Writing delays the syncs of
 * the log, so a single caller on a slow disk, who then gets few calls through, must still count as busy.
 */
export const BUSY = {
  checkpointSendBytes: { instances: 200, bytes: 8 * MiB },
  checkpointWriteBytes: { instances: 5, bytes: MiB },
} as const;
const SPEED_UP_MAX = 32;
const SAMPLE_MS = 250;
/** An average over a longer time may hide a load that has just begun. */
const STALE_MS = 2_000;

export class AdaptiveBucket extends TokenBucket {
  readonly #time: Time;
  readonly #lowest: number;
  readonly #busy: LogAmount;
  readonly #executed: () => readonly LogAmount[];
  #last = { atMs: -Infinity, busyMs: 0 };

  /** `executed` gives the totals of each group. */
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
      // `abs`, because the total falls when a group leaves this node.
      const load = spanMs > STALE_MS ? 1 : Math.min(1, Math.abs(busyMs - this.#last.busyMs) / spanMs);
      this.setRate(this.#lowest * Math.min(SPEED_UP_MAX, 1 / load));
      this.#last = { atMs, busyMs };
    }
    super.take(amount);
  }
}
