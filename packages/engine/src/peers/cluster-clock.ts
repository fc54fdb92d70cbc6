/**
 * Estimates the time from the voters' clocks, of which a minority may be wrong (docs/internals/protocol.md, "Agreed
 * time"). If all voters are heard, the estimate is their median. If one of three is down and the other two disagree,
 * either may be the wrong one. So the node remembers the last reading on which a majority agreed, adds the time that
 * has passed since, and believes the clock that matches the sum. One such reading serves all groups, so that an idle
 * group costs nothing.
 */

import {
  exactly,
  type ClockReading,
  type HeardClock,
  type PeerClocks,
  type Side,
  type TimeRange,
} from './peer-clocks.ts';

export interface ClusterClockLimits {
  readonly maxClockSkewMs: number;
  readonly maxClockDriftPpm: number;
}

/**
 * The members of a configuration. During a joint change, `outgoing` has the old members, and a majority is needed on
 * both sides.
 */
export interface Voters {
  readonly members: Side;
  readonly outgoing?: Side | undefined;
}

export interface Estimate {
  readonly timeMs: number;
  /**
   * Whether `timeMs` is only a guess: no majority agrees on the time, and no voter that is heard remembers an agreed
   * reading.
   */
  readonly isGuess: boolean;
  /** A lower bound for the difference between the earliest and the latest of the clocks that are heard. */
  readonly spreadMs: number;
}

/**
 * The clocks that are heard from the voters of one side of a configuration, and how many voters make a majority there.
 */
interface Heard {
  readonly majority: number;
  readonly clocks: readonly HeardClock[];
}

/** The tolerance for comparing elapsed times, since wall clocks are read in whole milliseconds. */
const ROUNDING_MS = 2;

export class ClusterClock {
  readonly #peers: PeerClocks;
  readonly #limits: ClusterClockLimits;
  /** The agreed reading as of the last `update`, and what this node's own clocks showed at that moment. */
  #last: { readonly timeMs: number; readonly own: ClockReading } | undefined;

  constructor(peers: PeerClocks, limits: ClusterClockLimits) {
    this.#peers = peers;
    this.#limits = limits;
  }

  /**
   * Returns the last agreed reading plus the time that has passed since, or undefined if there is no such reading. The
   * elapsed time comes from the wall clock, which may keep a better rate. If the wall clock was set meanwhile, it comes
   * from the monotonic clock.
   */
  agreedMs(own: ClockReading): number | undefined {
    const last = this.#last;
    if (last === undefined) return undefined;
    const passedMs = own.nowMs - last.own.nowMs;
    const wallPassedMs = own.wallMs - last.own.wallMs;
    const driftMs = (Math.abs(wallPassedMs) * this.#limits.maxClockDriftPpm) / 1e6;
    const wasSet = Math.abs(wallPassedMs - passedMs) > driftMs + ROUNDING_MS;
    return last.timeMs + (wasSet ? passedMs : wallPassedMs);
  }

  /** Renews the agreed reading. Call this at each heartbeat interval, with the voters of all groups of this node. */
  update(members: Side, own: ClockReading): void {
    const estimate = this.estimate({ members }, own, 0);
    const timeMs = estimate?.isGuess === false ? estimate.timeMs : this.agreedMs(own);
    if (timeMs !== undefined) this.#last = { timeMs, own };
  }

  /**
   * Forgets the agreed reading. Call this when the monotonic clock has missed time, as in a sleep, so that the age of
   * the reading is unknown.
   */
  clear(): void {
    this.#last = undefined;
  }

  /** Whether the wall clock of this node is good enough: a majority's clocks are within `maxClockSkewMs` of it. */
  isConfirmed({ members, outgoing }: Voters, own: ClockReading): boolean {
    const { maxClockSkewMs } = this.#limits;
    if (outgoing !== undefined && !this.#peers.confirm(outgoing, own, maxClockSkewMs)) return false;
    return this.#peers.confirm(members, own, maxClockSkewMs);
  }

  /**
   * Estimates the time from the voters' clocks, or returns undefined if no majority was heard lately. If it has to
   * guess, it takes the clock that is nearest to `logMs`.
   */
  estimate({ members, outgoing }: Voters, own: ClockReading, logMs: number): Estimate | undefined {
    const sides = (outgoing === undefined ? [members] : [members, outgoing]).map((side) =>
      this.#heard(side, own),
    );
    if (sides.some(({ clocks, majority }) => clocks.length < majority)) return undefined;
    const clocks = sides.flatMap((side) => side.clocks);
    const walls = wallsOf(clocks);
    const expectedMs = this.#rememberedMs(clocks, own) ?? this.#agreedNowMs(sides, own);
    const bestMs = expectedMs === undefined ? nearestMs(walls, logMs) : this.#followMs(walls, expectedMs);
    return {
      timeMs: clamp(bestMs, possibleRange(sides, exactly(bestMs))),
      isGuess: expectedMs === undefined,
      spreadMs: Math.max(0, reachedMs(walls, 1) - notPassedMs(walls, 1)),
    };
  }

  #heard(side: Side, own: ClockReading): Heard {
    const voters = side.filter(({ role }) => role === 'voter');
    const clocks = voters.flatMap(({ nodeId }) => this.#peers.of(nodeId, own) ?? []);
    return { majority: (voters.length >> 1) + 1, clocks };
  }

  /**
   * Returns the present time according to the agreed readings that this node and its peers remember. After a restart,
   * only the peers have one. If the readings differ, the earliest counts, so that no single node can put the time
   * ahead, whatever its monotonic clock does.
   */
  #rememberedMs(clocks: readonly HeardClock[], own: ClockReading): number | undefined {
    const ownMs = this.agreedMs(own);
    const others = clocks.flatMap(({ agreed }) => agreed ?? []);
    if (others.length === 0) return ownMs;
    const earliestMs = Math.min(...others.map((range) => range.earliestMs));
    const latestMs = Math.min(...others.map((range) => range.latestMs));
    return ownMs === undefined ? pickMs({ earliestMs, latestMs }, own) : Math.min(ownMs, latestMs);
  }

  /** The time on which a majority agrees now, if any. */
  #agreedNowMs(sides: readonly Heard[], own: ClockReading): number | undefined {
    let [highMs, lowMs] = [-Infinity, Infinity];
    for (const { clocks, majority } of sides) {
      const walls = wallsOf(clocks);
      if (walls.length < majority) return undefined;
      // `spare` is how many clocks a majority can do without. Ignore that many of the earliest and of the latest
      // clocks.
      const spare = walls.length - majority;
      highMs = Math.max(highMs, reachedMs(walls, spare + 1));
      lowMs = Math.min(lowMs, notPassedMs(walls, spare + 1));
    }
    return highMs - lowMs <= this.#limits.maxClockSkewMs ? pickMs(possibleRange(sides), own) : undefined;
  }

  /**
   * Returns the time of the clock that is nearest to `expectedMs`, or `expectedMs` itself if no clock is within the
   * allowed skew. Following a real clock keeps the drift of the remembered reading from adding up.
   */
  #followMs(walls: readonly TimeRange[], expectedMs: number): number {
    const clockMs = nearestMs(walls, expectedMs);
    return Math.abs(clockMs - expectedMs) <= this.#limits.maxClockSkewMs ? clockMs : expectedMs;
  }
}

const wallsOf = (clocks: readonly HeardClock[]): TimeRange[] => clocks.flatMap(({ wall }) => wall ?? []);

const clamp = (ms: number, { earliestMs, latestMs }: TimeRange): number =>
  Math.min(Math.max(ms, earliestMs), latestMs);

/**
 * Picks one time from a range: this node's wall clock if it lies in the range, and otherwise the start of the range,
 * since most heartbeats travel quickly.
 */
const pickMs = (range: TimeRange, { wallMs }: ClockReading): number =>
  clamp(wallMs, range) === wallMs ? wallMs : range.earliestMs;

/** Finds the clock that is nearest to `ms`, and returns the time in that clock's range that is closest to `ms`. */
const nearestMs = (walls: readonly TimeRange[], ms: number): number => {
  const [nearest] = walls.toSorted((a, b) => Math.abs(a.earliestMs - ms) - Math.abs(b.earliestMs - ms));
  return nearest === undefined ? ms : clamp(ms, nearest);
};

/** The latest time that `count` of the clocks have certainly reached. */
const reachedMs = (walls: readonly TimeRange[], count: number): number =>
  walls.map(({ earliestMs }) => earliestMs).toSorted((a, b) => b - a)[count - 1] ?? -Infinity;

/** The earliest time that `count` of the clocks have certainly not passed. */
const notPassedMs = (walls: readonly TimeRange[], count: number): number =>
  walls.map(({ latestMs }) => latestMs).toSorted((a, b) => a - b)[count - 1] ?? Infinity;

/**
 * Returns the range in which the true time must lie, if the clocks of a majority are right. The bounds hold because
 * every majority then includes a right clock. A voter that reports no clock counts as showing `unknown`.
 */
const possibleRange = (sides: readonly Heard[], unknown?: TimeRange): TimeRange => {
  let [earliestMs, latestMs] = [Infinity, -Infinity];
  for (const { clocks, majority } of sides) {
    const walls = clocks.flatMap(({ wall }) => wall ?? unknown ?? []);
    earliestMs = Math.min(earliestMs, reachedMs(walls, majority));
    latestMs = Math.max(latestMs, notPassedMs(walls, majority));
  }
  return { earliestMs, latestMs };
};
