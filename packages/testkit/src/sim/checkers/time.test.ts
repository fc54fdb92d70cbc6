import { expect, test } from '@jest/globals';
import { AgreedTime } from './time.ts';

const setUp = (aheadMs: readonly number[]) => {
  let [trueMs, instanceId] = [0, 0];
  const time = new AgreedTime({ trueMs: () => trueMs, votersAheadMs: () => aheadMs, maxClockSkewMs: 1_000 });
  return (atMs: number, nowMs: number): void => {
    trueMs = atMs;
    time.executed({ groupIdx: 0, instanceId: ++instanceId, nowMs });
  };
};

test('the time may be as far ahead as a majority of the clocks, plus the skew', () => {
  const execute = setUp([0, 5_000, 9_000]);
  execute(0, 6_000);
  expect(() => execute(0, 6_001)).toThrow(/^time:.*6001 ms ahead/);
});

test('a burst may share its time, but steady work may not', () => {
  const execute = setUp([0]);
  for (let atMs = 0; atMs < 2_400; atMs += 10) execute(atMs, 0);
  expect(() => execute(2_400, 0)).toThrow(/^time:.*stood still/);
});
