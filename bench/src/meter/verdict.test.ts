import { expect, test } from '@jest/globals';
import { lineOf, NOISE } from './verdict.ts';

const turnsOf = (times: number[], bytes: number) => times.map((us) => ({ us, bytes }));

test('a ratio compares neighbouring turns, so neither a drift of the host nor one long turn changes it', () => {
  const own = turnsOf([9, 18, 36, 900, 18], 500);
  const other = turnsOf([10, 20, 40, 40, 20], 1_000);
  expect(lineOf(own, other, NOISE)).toEqual({
    own: { us: 18, bytes: 500 },
    ratios: { us: 0.9, bytes: 0.5 },
    verdict: 'pass',
  });
});

test.each([
  [102, 'pass'],
  [105, 'WORSE'],
])('%d µs beside 100 are judged as %s', (us, verdict) => {
  expect(lineOf(turnsOf([us], 0), turnsOf([100], 0), NOISE).verdict).toBe(verdict);
});

test('a side without a limit has a ratio and no verdict', () => {
  expect(lineOf(turnsOf([400], 0), turnsOf([100], 0))).toMatchObject({ ratios: { us: 4 }, verdict: '' });
});
