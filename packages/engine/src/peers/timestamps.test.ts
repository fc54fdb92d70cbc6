import { describe, expect, test } from '@jest/globals';
import { initialConfiguration } from '@gaios/core';
import { ClusterClock } from './cluster-clock.ts';
import { PeerClocks } from './peer-clocks.ts';
import { SeenTime } from './seen-time.ts';
import { Timestamps, type ClockSkew } from './timestamps.ts';

const T = 1.8e12;
const AHEAD = T + 1e9;
const BEHIND = T - 1e9;

const votersWith = (nodeIds: readonly number[]) =>
  nodeIds.map((nodeId) => ({ nodeId, address: `memory:${nodeId}`, role: 'voter' as const, storageId: '' }));

/** A peer's clock, or its heartbeat. Undefined: it sends no clock. Null: it is silent. */
type Heard = number | undefined | null | { wallMs: number; agreedMs?: number; echoAgeMs?: number };

/** Node 1 of a group of voters. At the monotonic time 0, the true time is T. */
const setUp = (voters: number, logMs = T - 60_000) => {
  const members = votersWith(Array.from({ length: voters }, (_, at) => at + 1));
  const view = { ballot: 1, configuration: initialConfiguration(members, 0) };
  const log = { nowMs: logMs };
  const limits = { maxClockSkewMs: 1_000, maxClockDriftPpm: 90_000 };
  const clocks = new PeerClocks({ nodeId: 1, ageMaxMs: 5_000 });
  const warned: ClockSkew[] = [];
  const calls = { retries: 0 };
  let own = { nowMs: 0, wallMs: T };
  const clock = { monotonicMs: () => own.nowMs, wallMs: () => own.wallMs };
  const clusterClock = new ClusterClock(clocks, limits);
  const seen = new SeenTime({ clock, clocks, clusterClock, limits });
  const liveness = { clocks, clusterClock, seen, hasSlept: false };
  const timestamps = new Timestamps({
    group: { groupIdx: 0, view },
    log,
    clock,
    liveness,
    retry: () => void calls.retries++,
    warnings: { warn: (skew) => void warned.push(skew) },
    limits,
  });
  /** The clocks of nodes 2, 3, …, in heartbeats that echo an answer of `roundTripMs` ago. */
  const hear = (atMs: number, heard: readonly Heard[], roundTripMs = 0): void => {
    for (const [at, each] of heard.entries()) {
      if (each === null) continue;
      const heartbeat = typeof each === 'object' ? each : { wallMs: each };
      clocks.heard(at + 2, heartbeat, { answeredMs: atMs - roundTripMs, atMs });
    }
  };
  /** One heartbeat interval. */
  const beat = (nowMs: number, wallMs: number, heard: readonly Heard[]): void => {
    hear(nowMs, heard);
    liveness.clusterClock.update(members, { nowMs, wallMs });
  };
  const stamp = (nowMs: number, wallMs: number): number | undefined => {
    own = { nowMs, wallMs };
    return timestamps.next();
  };
  return { view, log, liveness, warned, calls, hear, beat, stamp };
};

test.each([
  ['the middle of three', 3, [T - 7, T], T, 'clock'],
  ['that of a majority', 3, [T, AHEAD], AHEAD, undefined],
  ['its own if it is alone', 1, [], AHEAD, undefined],
  ['its own if the peers send no clock', 3, [undefined, undefined], AHEAD, undefined],
  ['the median if only a minority sends none', 5, [T, T, T, undefined], T, 'clock'],
  ['the lower of two', 2, [T], T, 'voters'],
  ['the lower middle of four', 4, [AHEAD, T, T], T, 'voters'],
  ['not that of two wrong clocks among three that are heard of five', 5, [AHEAD, T], T, 'voters'],
  ['not its own only because another sends none', 3, [T, undefined], T, 'voters'],
])('a leader that is ahead stamps %s', (_what, voters, clocks, expected, of) => {
  const { hear, stamp, warned } = setUp(voters);
  hear(0, clocks);
  expect(stamp(0, AHEAD)).toBe(expected);
  expect(warned).toEqual(of === undefined ? [] : [{ of, groupIdx: 0, aheadMs: 1e9 }]);
});

test('reports age on the monotonic clock, and a stamp is a whole number', () => {
  const { hear, stamp } = setUp(3);
  hear(0, [T, T]);
  expect(stamp(700.5, AHEAD)).toBe(T + 700);
});

describe('there is no stamp', () => {
  test('until a majority is heard, and the leader is told when to try again', () => {
    const { hear, stamp, calls } = setUp(3);
    expect([stamp(0, T), stamp(250, T + 250)]).toEqual([undefined, undefined]);
    hear(600, [T + 600, T + 600]);
    expect(calls.retries).toBe(1);
    expect(stamp(600, T + 600)).toBe(T + 600);
    expect(stamp(5_601, T + 5_601)).toBeUndefined();
  });

  test('by heartbeats that may have travelled for longer than support lasts', () => {
    const { hear, stamp } = setUp(3);
    hear(0, [T - 6_000, T - 6_000], 6_000);
    expect(stamp(0, T)).toBeUndefined();
  });

  test('after a sleep, until a heartbeat arrives that was sent after it', () => {
    const { hear, stamp, liveness } = setUp(3);
    hear(0, [T, T]);
    liveness.hasSlept = true;
    expect(stamp(10, T + 9_010)).toBeUndefined();
    liveness.hasSlept = false;
    liveness.clocks.clear(10);
    hear(20, [T + 100, T + 100], 20);
    expect(stamp(20, T + 9_020)).toBeUndefined();
    hear(120, [T + 9_120], 100);
    expect(stamp(120, T + 9_120)).toBe(T + 9_120);
  });
});

test('slow heartbeats do not overrule a clock that they allow to be right', () => {
  const { hear, stamp, warned } = setUp(3);
  hear(0, [T - 2_000, T - 2_000], 4_000);
  expect(stamp(0, T)).toBe(T);
  expect(warned).toEqual([]);
});

test('the time that a peer waited before its heartbeat does not count as travel', () => {
  const { hear, stamp } = setUp(3);
  const heartbeat = { wallMs: T, echoAgeMs: 2_000 };
  hear(0, [heartbeat, heartbeat], 2_000);
  expect(stamp(0, T + 1_500)).toBe(T);
});

describe('while the third voter is down', () => {
  const LATER = 7_200_000;

  /** All three clocks were right at first. */
  const agreed = () => {
    const rig = setUp(3);
    rig.beat(0, T, [T, T]);
    return rig;
  };

  test.each([
    ['its own clock if that of the follower is behind', T, BEHIND],
    ['its own clock if that of the follower is ahead', T, AHEAD],
    ["the follower's clock if its own was set back", BEHIND, T],
    ["the follower's clock if its own was set forward", AHEAD, T],
    ['neither if both were set', T - 9_000, T + 5_000],
  ])('the leader stamps %s', (_what, ownMs, peerMs) => {
    const { beat, stamp, warned } = agreed();
    beat(100, ownMs + 100, [peerMs + 100]);
    beat(LATER, ownMs + LATER, [peerMs + LATER]);
    expect(stamp(LATER, ownMs + LATER)).toBe(T + LATER);
    expect(warned).toEqual(ownMs === T ? [] : [{ of: 'clock', groupIdx: 0, aheadMs: ownMs - T }]);
  });

  test('the drift of a wrong clock does not add up', () => {
    const { beat, stamp } = agreed();
    for (let ms = 1_000; ms <= 100_000; ms += 1_000) beat(ms * 0.95, BEHIND + ms * 0.95, [T + ms]);
    expect(stamp(95_000, BEHIND + 95_000)).toBe(T + 100_000);
  });

  test('the drift of the monotonic clock does not add up while nobody is heard', () => {
    const { beat, hear, stamp } = agreed();
    hear(0, [BEHIND]);
    for (let ms = 1_000; ms <= 100_000; ms += 1_000) beat(ms * 0.95, T + ms, []);
    hear(95_000, [BEHIND + 100_000]);
    expect(stamp(95_000, T + 100_000)).toBe(T + 100_000);
  });

  test('two clocks that are set alike are a majority', () => {
    const { hear, stamp } = agreed();
    hear(9_000, [AHEAD]);
    expect(stamp(9_000, AHEAD)).toBe(AHEAD);
  });

  test('a leader whose two clocks jump together does not put the time ahead', () => {
    const { beat, stamp } = agreed();
    beat(1e9, AHEAD, [{ wallMs: T + 100, agreedMs: T + 100 }]);
    expect(stamp(1e9, AHEAD)).toBe(T + 100);
  });

  test.each([
    [T, T - 50_000],
    [T - 50_000, T],
  ])('a restarted leader takes the agreed reading from its follower', (ownMs, wallMs) => {
    const { hear, stamp } = setUp(3);
    hear(0, [{ wallMs, agreedMs: T }]);
    expect(stamp(0, ownMs)).toBe(T);
  });

  test.each([
    [T, BEHIND],
    [BEHIND, T],
    [T, AHEAD],
  ])("without any agreed reading, the clock that is nearest to the log's time counts", (ownMs, peerMs) => {
    const { beat, stamp, warned, liveness } = setUp(3);
    beat(0, ownMs, [peerMs]);
    expect(stamp(0, ownMs)).toBe(T);
    expect(warned).toEqual([{ of: 'voters', groupIdx: 0, aheadMs: 1e9 }]);
    expect(liveness.clusterClock.agreedMs({ nowMs: 0, wallMs: ownMs })).toBeUndefined();
  });

  test('a follower that sends no clock does not confirm a clock that was set', () => {
    const { hear, stamp } = agreed();
    hear(9_000, [undefined]);
    expect(stamp(9_000, AHEAD)).toBe(T + 9_000);
  });
});

test.each([
  ['incoming', [1, 2, 3], [3, 4, 5]],
  ['outgoing', [3, 4, 5], [1, 2, 3]],
])(
  'in a joint configuration, a majority of the %s side alone decides nothing',
  (_side, members, outgoing) => {
    const { view, hear, stamp } = setUp(5);
    view.configuration = {
      ...view.configuration,
      members: votersWith(members),
      outgoing: votersWith(outgoing),
    };
    hear(0, [AHEAD, T]);
    expect(stamp(0, AHEAD)).toBeUndefined();
    hear(0, [AHEAD, T, T]);
    expect(stamp(0, AHEAD)).toBe(T);
  },
);

test('many stamps in a millisecond lose no time while the log is ahead', () => {
  const { stamp, log } = setUp(1, AHEAD);
  for (let nowMs = 0; nowMs <= 1_000; nowMs += 0.25) log.nowMs = stamp(nowMs, T + Math.floor(nowMs))!;
  expect(log.nowMs).toBe(AHEAD + 900);
});

test('a time that is executed after the reign began counts from its beginning', () => {
  const { stamp, log } = setUp(1);
  stamp(0, T);
  log.nowMs = AHEAD;
  expect(stamp(1_000, T + 1_000)).toBe(AHEAD + 900);
});

test('the time in which another node led is not counted twice', () => {
  const { stamp, log, view } = setUp(1, AHEAD);
  stamp(0, T);
  log.nowMs = AHEAD + 9_000;
  view.ballot = 3;
  expect([stamp(10_000, T + 10_000), stamp(11_000, T + 11_000)]).toEqual([AHEAD + 9_000, AHEAD + 9_900]);
});

test('a seen time that came from a wrong clock of this node is forgotten', () => {
  const { liveness, beat, stamp } = setUp(1);
  beat(0, AHEAD, []);
  stamp(0, AHEAD);
  liveness.seen.note(AHEAD);
  expect(liveness.seen.ms).toBe(AHEAD);
  beat(100, T + 100, []);
  liveness.seen.review({ nowMs: 100, wallMs: T + 100 });
  expect(liveness.seen.ms).toBe(0);
});
