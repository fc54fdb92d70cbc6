/**
 * Tracks the latest agreed time that this node has seen, in its own groups or through a peer or a client
 * (docs/internals/protocol.md, "Order across groups"). Requests and answers carry this time, and a leader gives no
 * value an earlier timestamp. So an operation is never earlier than one that its caller has seen in another group. A
 * restore to a point in time then never has the later operation without the earlier one.
 *
 * A timestamp cannot be taken back, and any client may claim a time. So a time is ignored if it is later than any
 * correct clock could show.
 */

import type { Clock } from '@gaios/sm-base';
import type { ClusterClock } from './cluster-clock.ts';
import type { ClockReading, PeerClocks } from './peer-clocks.ts';

export interface SeenTimeParts {
  readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>;
  readonly clocks: Pick<PeerClocks, 'fastestMs'>;
  readonly clusterClock: Pick<ClusterClock, 'agreedMs'>;
  readonly limits: { readonly maxClockSkewMs: number };
}

export class SeenTime {
  readonly #parts: SeenTimeParts;
  #ms = 0;

  constructor(parts: SeenTimeParts) {
    this.#parts = parts;
  }

  /** The latest time seen, or 0 if this node has seen none. */
  get ms(): number {
    return this.#ms;
  }

  note(ms = 0): void {
    if (!(ms > this.#ms)) return;
    const { clock } = this.#parts;
    if (ms <= this.#limitMs({ nowMs: clock.monotonicMs(), wallMs: clock.wallMs() }))
      this.#ms = Math.floor(ms);
  }

  /**
   * Forgets the seen time if it lies too far in the future, because it was accepted while this node's clock was wrong.
   * Call this at each heartbeat interval.
   */
  review(own: ClockReading): void {
    if (this.#ms > this.#limitMs(own) + this.#parts.limits.maxClockSkewMs) this.#ms = 0;
  }

  /**
   * Returns the earliest timestamp that a leader may use, if its checked clock shows `timeMs`. Within the allowed skew,
   * the result is raised to the seen time, and to the fastest clock of the peers. The latter keeps the order for
   * callers that carry no time, such as those over HTTP.
   */
  stampMs(own: ClockReading, timeMs: number): number {
    const limitMs = Math.min(this.#limitMs(own), timeMs + this.#parts.limits.maxClockSkewMs);
    return Math.max(timeMs, Math.min(this.#ms, limitMs), this.#parts.clocks.fastestMs(own, limitMs));
  }

  #limitMs(own: ClockReading): number {
    const { clusterClock, limits } = this.#parts;
    return (clusterClock.agreedMs(own) ?? own.wallMs) + limits.maxClockSkewMs;
  }
}
