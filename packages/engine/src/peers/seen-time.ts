/**
 * The latest agreed time that a node has seen, in its own groups or through a peer or a client (docs/internals/protocol.md,
 * "Order across groups"). Requests and answers carry it, and a leader stamps no earlier time. So an operation is never
 * earlier than one that its caller has seen in another group, and a restore to a time has both or lacks the later one.
 *
 * A stamp cannot be taken back, and any client may claim a time. So a time counts only if a right clock can have given it.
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

  /** 0: this node has seen none. */
  get ms(): number {
    return this.#ms;
  }

  note(ms = 0): void {
    if (!(ms > this.#ms)) return;
    const { clock } = this.#parts;
    if (ms <= this.#limitMs({ nowMs: clock.monotonicMs(), wallMs: clock.wallMs() }))
      this.#ms = Math.floor(ms);
  }

  /** Call this at each heartbeat interval. It forgets a time that was believed because this node's clock was wrong. */
  review(own: ClockReading): void {
    if (this.#ms > this.#limitMs(own) + this.#parts.limits.maxClockSkewMs) this.#ms = 0;
  }

  /**
   * The earliest stamp for a leader whose checked clock shows `timeMs`. It also keeps up with the fastest clock of the peers,
   * for the callers that carry no time, such as those over HTTP.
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
