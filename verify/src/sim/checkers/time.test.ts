import { expect, test } from '@jest/globals';
import { AgreedTime } from './time.ts';

/** The clocks are wrong by these offsets. The bound is 1,000 ms, and 100 ms for drift. */
const setUp = (offsetsMs: readonly number[], mayGuess = false) => {
  let [trueMs, instanceId] = [0, 0];
  const time = new AgreedTime({
    trueMs: () => trueMs,
    sides: () => [offsetsMs.map((ms) => ({ aheadMs: Math.max(0, ms), behindMs: Math.max(0, -ms) }))],
    mayGuess: () => mayGuess,
    reportAgeMaxMs: () => 1_000,
    maxClockSkewMs: 1_000,
  });
  /** A value is proposed and executed at `atMs`. */
  return (atMs: number, nowMs: number): void => {
    trueMs = atMs;
    const value = String(++instanceId);
    time.proposed(0, value);
    time.executed({ groupIdx: 0, instanceId, nowMs }, value);
  };
};

test('the time may be as far ahead as a majority of the clocks, plus the skew', () => {
  const execute = setUp([0, 5_000, 9_000]);
  execute(0, 6_000);
  expect(() => execute(0, 6_001)).toThrow(/^time:.*6001 ms ahead/);
});

test.each([9_000, -9_000])('one clock of three that is off by %d ms does not widen the bound', (offsetMs) => {
  const execute = setUp([0, 0, offsetMs]);
  execute(50_000, 48_900);
  expect(() => execute(60_000, 58_899)).toThrow(/^time:.*1101 ms behind/);
  execute(70_000, 71_100);
  expect(() => execute(80_000, 81_101)).toThrow(/^time:.*1101 ms ahead/);
});

test('a guess excuses a time that is behind only if a clock was behind', () => {
  setUp([0, 0, -9_000], true)(50_000, 41_000);
  expect(() => setUp([0, 0, 9_000], true)(50_000, 41_000)).toThrow(/^time:.*9000 ms behind/);
});

test('a burst may share its time, but steady work may not', () => {
  const execute = setUp([-9_000]);
  for (let atMs = 0; atMs < 2_400; atMs += 10) execute(atMs, 0);
  expect(() => execute(2_400, 0)).toThrow(/^time:.*stood still/);
});
