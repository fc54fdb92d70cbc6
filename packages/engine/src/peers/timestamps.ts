/**
 * The time that a leader writes into the values of one group (docs/internals/protocol.md, "Agreed time"). Execution
 * takes the maximum of all stamps. A stamp that is ahead can never be taken back. After one that is behind, the time
 * leaps, and a lock ends before its holder expects it. Hence a stamp is checked here, before it is in the log.
 */

import type { Clock } from '@gaios/sm-base';
import type { ReplicaView } from '@gaios/core';
import type { ClusterClock, Estimate } from './cluster-clock.ts';
import type { ClockReading, PeerClocks } from './peer-clocks.ts';
import type { SeenTime } from './seen-time.ts';

export interface TimestampsParts {
  readonly group: {
    readonly groupIdx: number;
    readonly view: Pick<ReplicaView, 'ballot' | 'configuration'>;
  };
  /** The agreed time of the last instance that this node has begun to execute. */
  readonly log: { readonly nowMs: number };
  readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>;
  readonly liveness: {
    readonly clocks: Pick<PeerClocks, 'whenHeard'>;
    readonly clusterClock: Pick<ClusterClock, 'isConfirmed' | 'estimate'>;
    readonly seen: Pick<SeenTime, 'stampMs'>;
    readonly hasSlept: boolean;
  };
  /** Called when there was no stamp, and there may be one now. */
  readonly retry: () => void;
  readonly warnings: { warn(skew: ClockSkew): void };
  readonly limits: { readonly maxClockSkewMs: number };
}

/** A difference of more than `maxClockSkewMs`. */
export interface ClockSkew {
  /**
   * `clock`: of this node's wall clock from the voters' time. `log`: of the agreed time from the voters' time. `voters`:
   * between the clocks of the voters, if it is unknown which of them is right.
   */
  readonly of: 'clock' | 'log' | 'voters';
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
  #isWaiting = false;
  /** The monotonic reading at which this node last executed something. */
  #executedAtMs = Infinity;

  constructor(parts: TimestampsParts) {
    this.#parts = parts;
  }

  /**
   * The stamp for a value that this node proposes now, as leader. Undefined: the value has to wait for `retry`, because
   * no majority's clocks are known.
   */
  next(): number | undefined {
    // Not the time of the turn: the thread may have been blocked since, and a proposal made after that.
    const { clock, liveness } = this.#parts;
    const own = { nowMs: clock.monotonicMs(), wallMs: clock.wallMs() };
    this.#followLog(own.nowMs);
    const passedMs = own.nowMs - this.#anchoredAtMs;
    const checkedMs = this.#checkedMs(own, this.#anchorMs + passedMs);
    if (checkedMs === undefined) {
      this.#wait();
      return undefined;
    }
    // The seen time may be this group's own last stamp, which must not make its time stand still.
    const seenMs = liveness.seen.stampMs(own, checkedMs);
    const timeMs = seenMs > this.#latestMs ? seenMs : checkedMs;
    if (timeMs >= this.#latestMs) {
      this.#anchorMs = timeMs;
      this.#anchoredAtMs = own.nowMs;
      this.#latestMs = Math.floor(timeMs);
    } else {
      this.#latestMs = Math.floor(this.#anchorMs + passedMs * SLOW_RATE);
      this.#warn(this.#skew('log', this.#latestMs - timeMs));
    }
    return this.#latestMs;
  }

  /** The voters' time, whether this node leads or not. Without a majority, it is the node's own wall clock. */
  presentMs(): number {
    const { clock, group, log, liveness } = this.#parts;
    const own = { nowMs: clock.monotonicMs(), wallMs: clock.wallMs() };
    const { configuration } = group.view;
    if (liveness.hasSlept || liveness.clusterClock.isConfirmed(configuration, own)) return own.wallMs;
    return liveness.clusterClock.estimate(configuration, own, log.nowMs)?.timeMs ?? own.wallMs;
  }

  /** The time for a query or a master: the voters' time, but never before that of the log. */
  agreedNowMs(): number {
    return Math.max(this.#parts.log.nowMs, Math.floor(this.presentMs()));
  }

  executed(nowMs: number): void {
    this.#executedAtMs = nowMs;
  }

  /** How far the stamp of a value that is proposed now will be ahead of the voters' time. 0 if that is within the allowed skew. */
  leadMs(): number {
    const { clock, log, limits } = this.#parts;
    // The leader's time goes on while the log is idle.
    const idleMs = Math.max(0, clock.monotonicMs() - this.#executedAtMs);
    const leadMs = log.nowMs + idleMs * SLOW_RATE - this.presentMs();
    return leadMs > limits.maxClockSkewMs ? leadMs : 0;
  }

  /** What is wrong now, whether this node leads or not. Nothing is known without a majority. */
  skews(own: ClockReading): readonly ClockSkew[] {
    const { group, log, liveness } = this.#parts;
    const { configuration } = group.view;
    const logSkew = (timeMs: number): ClockSkew[] => this.#skew('log', Math.max(0, log.nowMs - timeMs));
    if (liveness.clusterClock.isConfirmed(configuration, own)) return logSkew(own.wallMs);
    const estimate = liveness.clusterClock.estimate(configuration, own, log.nowMs);
    return estimate === undefined ? [] : [...this.#clockSkew(estimate, own), ...logSkew(estimate.timeMs)];
  }

  #checkedMs(own: ClockReading, logMs: number): number | undefined {
    const { group, liveness } = this.#parts;
    const { configuration } = group.view;
    if (liveness.clusterClock.isConfirmed(configuration, own)) return own.wallMs;
    // After a sleep that was not noticed yet, the peers' clocks only seem to be behind.
    if (liveness.hasSlept) return undefined;
    const estimate = liveness.clusterClock.estimate(configuration, own, logMs);
    if (estimate === undefined) return undefined;
    this.#warn(this.#clockSkew(estimate, own));
    return estimate.timeMs;
  }

  #wait(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#parts.liveness.clocks.whenHeard(() => {
      this.#isWaiting = false;
      this.#parts.retry();
    });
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

  #clockSkew({ timeMs, isGuess, spreadMs }: Estimate, own: ClockReading): ClockSkew[] {
    return isGuess ? this.#skew('voters', spreadMs) : this.#skew('clock', own.wallMs - timeMs);
  }

  /** Empty if the difference is allowed. */
  #skew(of: ClockSkew['of'], aheadMs: number): ClockSkew[] {
    const { group, limits } = this.#parts;
    return Math.abs(aheadMs) > limits.maxClockSkewMs ? [{ of, groupIdx: group.groupIdx, aheadMs }] : [];
  }

  #warn(skews: readonly ClockSkew[]): void {
    for (const skew of skews) this.#parts.warnings.warn(skew);
  }
}
