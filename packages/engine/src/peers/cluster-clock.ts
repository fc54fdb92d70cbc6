/**
 * Estimates the time from the voters' clocks, of which a minority may be wrong (docs/internals/protocol.md, "Agreed
 * time"). If all voters are heard, that is their median. If one of three is down and the other two disagree, either may
 * be the wrong one. So the node remembers the last reading on which a majority agreed, and believes the clock that
 * continues it. One such reading serves all groups, so that an idle group costs nothing.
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

/** A configuration. If it is joint, a majority is one of each side. */
export interface Voters {
  readonly members: Side;
  readonly outgoing?: Side | undefined;
}

export interface Estimate {
  readonly timeMs: number;
  /** No majority agrees on it, and no voter that is heard remembers an agreed reading. */
  readonly isGuess: boolean;
  /** How far apart the clocks that are heard are, at least. */
  readonly spreadMs: number;
}

/** The clocks of one side. */
interface Heard {
  readonly majority: number;
  readonly clocks: readonly HeardClock[];
}

/** Wall clocks are read in whole milliseconds. */
const ROUNDING_MS = 2;

export class ClusterClock {
  readonly #peers: PeerClocks;
  readonly #limits: ClusterClockLimits;
  /** The time as last agreed or continued, and what this node's clocks showed then. */
  #last: { readonly timeMs: number; readonly own: ClockReading } | undefined;

  constructor(peers: PeerClocks, limits: ClusterClockLimits) {
    this.#peers = peers;
    this.#limits = limits;
  }

  /**
   * The last agreed reading, continued until now; undefined: there was none. It goes on by the wall clock, which may
   * keep a better rate, unless that clock was set in between.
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

  /** Call this at each heartbeat interval, with the voters of all groups of this node. */
  update(members: Side, own: ClockReading): void {
    const estimate = this.estimate({ members }, own, 0);
    const timeMs = estimate?.isGuess === false ? estimate.timeMs : this.agreedMs(own);
    if (timeMs !== undefined) this.#last = { timeMs, own };
  }

  /** The monotonic clock has missed time, so the agreed reading cannot be continued. */
  clear(): void {
    this.#last = undefined;
  }

  /** Whether the wall clock of this node is good enough: a majority's clocks are within `maxClockSkewMs` of it. */
  isConfirmed({ members, outgoing }: Voters, own: ClockReading): boolean {
    const { maxClockSkewMs } = this.#limits;
    if (outgoing !== undefined && !this.#peers.confirm(outgoing, own, maxClockSkewMs)) return false;
    return this.#peers.confirm(members, own, maxClockSkewMs);
  }

  /** Undefined: no majority was heard lately. A guess is the clock that is nearest to `logMs`. */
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
   * The agreed reading of this node or, after a restart, that of its peers. If they differ, the earliest counts, so
   * that no single node can put the time ahead, whatever its monotonic clock does.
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
      // So many of the earliest and of the latest clocks can be left out of a majority.
      const spare = walls.length - majority;
      highMs = Math.max(highMs, reachedMs(walls, spare + 1));
      lowMs = Math.min(lowMs, notPassedMs(walls, spare + 1));
    }
    return highMs - lowMs <= this.#limits.maxClockSkewMs ? pickMs(possibleRange(sides), own) : undefined;
  }

  /** The clock that continues the agreed reading, so that drift does not add up. If none does, the reading itself. */
  #followMs(walls: readonly TimeRange[], expectedMs: number): number {
    const clockMs = nearestMs(walls, expectedMs);
    return Math.abs(clockMs - expectedMs) <= this.#limits.maxClockSkewMs ? clockMs : expectedMs;
  }
}

const wallsOf = (clocks: readonly HeardClock[]): TimeRange[] => clocks.flatMap(({ wall }) => wall ?? []);

const clamp = (ms: number, { earliestMs, latestMs }: TimeRange): number =>
  Math.min(Math.max(ms, earliestMs), latestMs);

/** This node's clock if it lies in the range. Otherwise the beginning, since most heartbeats travel quickly. */
const pickMs = (range: TimeRange, { wallMs }: ClockReading): number =>
  clamp(wallMs, range) === wallMs ? wallMs : range.earliestMs;

/** What the clock shows that is nearest to `ms`. */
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
 * Where true time must be if a majority's clocks are right: each majority includes a right clock. A voter that sends no
 * clock counts as showing `unknown`.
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
