/**
 * Makes the timestamps that a leader writes into the values of one group (docs/internals/protocol.md, "Agreed time").
 * Execution uses the highest stamp so far as the time. So a stamp that is ahead can never be taken back. After a stamp
 * that is behind, the time leaps forward, and a lock ends before its holder expects it. Hence each stamp is checked
 * here, before it enters the log.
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
  /** Is called after `next` has returned no stamp, as soon as it may be able to return one. */
  readonly retry: () => void;
  readonly warnings: { warn(skew: ClockSkew): void };
  readonly limits: { readonly maxClockSkewMs: number };
}

/** A difference between two times that exceeds `maxClockSkewMs`. */
export interface ClockSkew {
  /**
   * Which times differ:
   *
   * - `clock`: this node's wall clock and the voters' time.
   * - `log`: the agreed time of the log and the voters' time.
   * - `voters`: the voters' clocks among themselves, and it is unknown which of them is right.
   */
  readonly of: 'clock' | 'log' | 'voters';
  readonly groupIdx: number;
  /** How far the first of the two times is ahead. A negative number means that it is behind. */
  readonly aheadMs: number;
}

/**
 * While the agreed time is ahead of the clocks, it advances at this share of the normal speed. The clocks then catch
 * up, even if the leader's monotonic clock is as fast as `maxClockDriftPpm` can allow.
 */
const SLOW_RATE = 9 / 10;

export class Timestamps {
  readonly #parts: TimestampsParts;
  /** The ballot that the other fields belong to. */
  #ballot = -1;
  /** The highest of the log's time and the stamps of this ballot. */
  #latestMs = 0;
  /**
   * The last time that was taken from the clocks or the log, and the monotonic clock at that moment. While the clocks
   * are behind the agreed time, the stamps are counted from this anchor. Counting from each stamp to the next would
   * lose every fraction of a millisecond.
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
    // Read the clocks afresh, instead of using the time at which the turn began. The thread may have been blocked
    // since, and a proposal may have been made after that.
    const { clock, liveness } = this.#parts;
    const own = { nowMs: clock.monotonicMs(), wallMs: clock.wallMs() };
    this.#followLog(own.nowMs);
    const passedMs = own.nowMs - this.#anchoredAtMs;
    const checkedMs = this.#checkedMs(own, this.#anchorMs + passedMs);
    if (checkedMs === undefined) {
      this.#wait();
      return undefined;
    }
    // Use the seen time only if it is beyond this group's last stamp. It may be that very stamp, and following it would
    // make the group's time stand still.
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

  /**
   * Returns the present time according to the voters' clocks, whether this node leads or not. If no majority is heard,
   * it returns this node's own wall clock.
   */
  presentMs(): number {
    const { clock, group, log, liveness } = this.#parts;
    const own = { nowMs: clock.monotonicMs(), wallMs: clock.wallMs() };
    const { configuration } = group.view;
    // `hasSlept` comes second because it makes a system call, and every query asks for this time.
    if (liveness.clusterClock.isConfirmed(configuration, own) || liveness.hasSlept) return own.wallMs;
    return liveness.clusterClock.estimate(configuration, own, log.nowMs)?.timeMs ?? own.wallMs;
  }

  /** Returns the time that a query or the master sees: the voters' time, but never earlier than the time of the log. */
  agreedNowMs(): number {
    return Math.max(this.#parts.log.nowMs, Math.floor(this.presentMs()));
  }

  executed(nowMs: number): void {
    this.#executedAtMs = nowMs;
  }

  /** How far the stamp of a value that is proposed now will be ahead of the voters' time. 0 if that is within the allowed skew. */
  leadMs(): number {
    const { clock, log, limits } = this.#parts;
    // Add the time since the last execution, since the leader's stamps advance even while the log is idle.
    const idleMs = Math.max(0, clock.monotonicMs() - this.#executedAtMs);
    const leadMs = log.nowMs + idleMs * SLOW_RATE - this.presentMs();
    return leadMs > limits.maxClockSkewMs ? leadMs : 0;
  }

  /**
   * Returns the clock skews that exist now, whether this node leads or not. If no majority is heard, none can be
   * detected.
   */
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
    // Make no stamp after a sleep of this computer that has not been handled yet. The reports of the peers' clocks are
    // stale then, and would seem to be behind.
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

  /**
   * Resets the latest stamp and the anchor to the time of the log, at a new ballot or if the log is ahead. A new leader
   * begins to stamp before it has executed everything, so the log's time may still rise.
   */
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

  /** Returns a list with one `ClockSkew` if the difference exceeds `maxClockSkewMs`, and otherwise an empty list. */
  #skew(of: ClockSkew['of'], aheadMs: number): ClockSkew[] {
    const { group, limits } = this.#parts;
    return Math.abs(aheadMs) > limits.maxClockSkewMs ? [{ of, groupIdx: group.groupIdx, aheadMs }] : [];
  }

  #warn(skews: readonly ClockSkew[]): void {
    for (const skew of skews) this.#parts.warnings.warn(skew);
  }
}
