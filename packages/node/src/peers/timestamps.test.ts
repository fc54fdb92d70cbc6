import { expect, test } from '@jest/globals';
import { initialConfiguration } from '@gaios/core';
import { PeerClocks } from './peer-clocks.ts';
import { Timestamps, type ClockSkew } from './timestamps.ts';

const T = 1.8e12;
const AHEAD = T + 1e9;

/** Node 1 of a group of voters. At the monotonic time 0, the true time is T. */
const setUp = (voters: number, logMs = T - 60_000) => {
  const members = Array.from({ length: voters }, (_, at) => ({
    nodeId: at + 1,
    address: `memory:${at + 1}`,
    role: 'voter' as const,
    storageId: '',
  }));
  const view = { ballot: 1, configuration: initialConfiguration(members, 0) };
  const log = { nowMs: logMs };
  const peerClocks = new PeerClocks({ nodeId: 1, ageMaxMs: 1_000 });
  const warned: ClockSkew[] = [];
  const timestamps = new Timestamps({
    group: { groupIdx: 0, view },
    log,
    peerClocks,
    warnings: { warn: (skew) => void warned.push(skew) },
    limits: { maxClockSkewMs: 1_000 },
  });
  /** The clocks of nodes 2, 3, … */
  const hear = (atMs: number, clocks: readonly (number | undefined)[]): void => {
    for (const [at, wallMs] of clocks.entries()) peerClocks.heard(at + 2, { wallMs, atMs });
  };
  const stamp = (nowMs: number, wallMs: number): number => timestamps.next({ nowMs, wallMs });
  return { view, log, warned, hear, stamp };
};

test.each([
  ['the lower of two', 2, [T], T],
  ['the middle of three', 3, [T - 7, T], T],
  ['the lower middle of four', 4, [AHEAD, T, T - 7], T],
  ['not that of two wrong clocks among three that are heard of five', 5, [AHEAD, T], T],
  ['that of a majority', 3, [T, AHEAD], AHEAD],
  ['its own if it is alone', 1, [], AHEAD],
  ['its own if the peers send no clock', 3, [undefined, undefined], AHEAD],
  ['its own if it has a majority with those that send none', 3, [T, undefined], AHEAD],
  ['the median if only a minority sends none', 5, [T, T, T, undefined], T],
])('a leader that is ahead stamps %s', (_what, voters, clocks, expected) => {
  const { hear, stamp, warned } = setUp(voters);
  hear(0, clocks);
  expect(stamp(0, AHEAD)).toBe(expected);
  expect(warned).toEqual(expected === T ? [{ of: 'clock', groupIdx: 0, aheadMs: 1e9 }] : []);
});

test('reports age on the monotonic clock, and a stamp is a whole number', () => {
  const { hear, stamp } = setUp(3);
  hear(0, [T, T]);
  expect(stamp(700.5, AHEAD)).toBe(T + 700);
});

test('until a majority is heard, the time of the log advances only monotonically', () => {
  const { hear, stamp, warned } = setUp(3);
  expect([stamp(0, AHEAD), stamp(250, AHEAD), stamp(500, T + 500)]).toEqual([
    T - 60_000,
    T - 59_750,
    T - 59_500,
  ]);
  hear(600, [T + 600]);
  expect(stamp(600, T + 600)).toBe(T + 600);
  expect(warned).toEqual([]);
});

test('a jump of the monotonic clock is not taken for time', () => {
  const { hear, stamp } = setUp(3);
  hear(0, [T, T]);
  stamp(0, T);
  expect(stamp(100_000, T + 5)).toBe(T + 5);
});

test('many stamps in a millisecond lose no time while the log is ahead', () => {
  const { stamp, log } = setUp(1, AHEAD);
  for (let nowMs = 0; nowMs <= 1_000; nowMs += 0.25) log.nowMs = stamp(nowMs, T + Math.floor(nowMs));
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
