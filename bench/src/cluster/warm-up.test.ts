import { expect, test } from '@jest/globals';
import { warmRow } from './warm-up.ts';

test.each([
  ['a fast row', 50, 100_000, undefined, 1],
  ['a slow row', 50, 500, undefined, 40],
  ['one caller', 1, 500, undefined, 10],
  ['fresh processes', 50, 100_000, 20_000, 20],
  ['a row that only waits', 50, 1, undefined, 60],
])('the seconds that warm up %s', async (_, callers, rate, minMs, seconds) => {
  const plan = { rowWarmCalls: 20_000, rowWarmMs: 1_000 };
  expect(await warmRow(plan, callers, () => Promise.resolve({ rate }), minMs)).toHaveLength(seconds);
});
