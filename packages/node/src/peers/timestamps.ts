/**
 * The time that a leader writes into the values of one group (docs/internals/protocol.md, "Agreed time"). Execution
 * takes the maximum of all stamps, so one that is too late can never be taken back. Hence it is checked here, before it
 * is in the log.
 */

import { votersOf, type ReplicaView } from '@gaios/core';
import type { ClockReading, PeerClocks } from './peer-clocks.ts';

export interface TimestampsParts {
  readonly group: {
    readonly groupIdx: number;
    readonly view: Pick<ReplicaView, 'ballot' | 'configuration'>;
  };
  /** The agreed time of the last instance that this node has begun to execute. */
  readonly log: { readonly nowMs: number };
  readonly peerClocks: PeerClocks;
  readonly warnings: { warn(skew: ClockSkew): void };
  readonly limits: { readonly maxClockSkewMs: number };
}

/** A difference of more than `maxClockSkewMs`. */
export interface ClockSkew {
  /** `clock`: of this node's wall clock from the voters' median. `log`: of the agreed time from the voters' time. */
  readonly of: 'clock' | 'log';
  readonly groupIdx: number;
  /** Negative: behind. */
  readonly aheadMs: number;
}

/**
 * The rate of the agreed time while it is ahead of the clocks. At this rate the clocks catch up even if the leader's
 * monotonic clock is as fast as `maxClockDriftPpm` can allow.
 */
const SLOW_RATE = 9 / 10;

export class Timestamps {
  readonly #parts: TimestampsParts;
  /** The ballot that the other fields belong to. */
  #ballot = -1;
  /** The highest of the log's time and the stamps of this ballot. */
  #latestMs = 0;
  /**
   * Where the clocks cannot be followed, time is counted from this time and this monotonic reading. Counting from each
   * stamp to the next would lose every fraction of a millisecond.
   */
  #anchorMs = 0;
  #anchoredAtMs = 0;

  constructor(parts: TimestampsParts) {
    this.#parts = parts;
  }

  /** The stamp for a value that this node proposes now, as leader. */
  next(own: ClockReading): number {
    this.#followLog(own.nowMs);
    const passedMs = own.nowMs - this.#anchoredAtMs;
    const medianMs = this.#medianMs(own);
    const isHeard = medianMs !== -Infinity;
    const isSkewed = isHeard && this.#exceeds(Math.abs(own.wallMs - medianMs));
    if (isSkewed) this.#warn('clock', own.wallMs - medianMs);
    const checkedMs = isSkewed ? medianMs : own.wallMs;
    const timeMs = isHeard ? checkedMs : Math.min(own.wallMs, this.#anchorMs + passedMs);
    if (timeMs >= this.#latestMs) {
      this.#anchorMs = timeMs;
      this.#anchoredAtMs = own.nowMs;
      this.#latestMs = Math.floor(timeMs);
    } else {
      this.#latestMs = Math.floor(this.#anchorMs + passedMs * SLOW_RATE);
      if (isHeard && this.#exceeds(this.#latestMs - timeMs)) this.#warn('log', this.#latestMs - timeMs);
    }
    return this.#latestMs;
  }

  /** What is wrong now, whether this node leads or not. Nothing is known without a majority. */
  skews(own: ClockReading): readonly ClockSkew[] {
    const { group, log } = this.#parts;
    const { groupIdx } = group;
    const medianMs = this.#medianMs(own);
    if (medianMs === -Infinity) return [];
    const skews: ClockSkew[] = [];
    const isSkewed = this.#exceeds(Math.abs(own.wallMs - medianMs));
    if (isSkewed) skews.push({ of: 'clock', groupIdx, aheadMs: own.wallMs - medianMs });
    const aheadMs = log.nowMs - (isSkewed ? medianMs : Math.max(medianMs, own.wallMs));
    if (this.#exceeds(aheadMs)) skews.push({ of: 'log', groupIdx, aheadMs });
    return skews;
  }

  /** A new leader begins to stamp before it has executed everything, so the log's time may still rise. */
  #followLog(nowMs: number): void {
    const { group, log } = this.#parts;
    const { ballot } = group.view;
    const isNew = ballot !== this.#ballot;
    if (isNew) {
      this.#ballot = ballot;
      this.#anchoredAtMs = nowMs;
    }
    if (isNew || log.nowMs > this.#latestMs) {
      this.#latestMs = log.nowMs;
      this.#anchorMs = log.nowMs;
    }
  }

  #medianMs(own: ClockReading): number {
    const { group, peerClocks } = this.#parts;
    return peerClocks.medianMs(votersOf(group.view.configuration), own);
  }

  #exceeds(differenceMs: number): boolean {
    return differenceMs > this.#parts.limits.maxClockSkewMs;
  }

  #warn(of: ClockSkew['of'], aheadMs: number): void {
    const { group, warnings } = this.#parts;
    warnings.warn({ of, groupIdx: group.groupIdx, aheadMs });
  }
}
