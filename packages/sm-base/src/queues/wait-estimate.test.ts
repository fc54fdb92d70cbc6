import { expect, test } from '@jest/globals';
import { WaitEstimate } from './wait-estimate.ts';

/** A queue of `size` calls at the time 0, which is served every 10 ms until `untilMs`. */
const served = (size: number, untilMs: number) => {
  const estimate = new WaitEstimate();
  estimate.add(0, size);
  for (let atMs = 10; atMs <= untilMs; atMs += 10) estimate.served(atMs / 10, atMs);
  return estimate;
};

test('the wait is the backlog divided by the rate, and matters only beyond the patience', () => {
  const estimate = served(399, 1000);
  expect([2000, 2999, 3000].map((patienceMs) => estimate.excessiveMs(patienceMs, 1000))).toEqual([
    3000, 3000, 0,
  ]);
});

test('nothing is refused before the rate is known, or before calls have had to wait', () => {
  expect(served(100_000, 300).excessiveMs(1000, 300)).toBe(0);
  expect(served(100_000, 1000).excessiveMs(10_000, 1000)).toBe(0);
  expect(served(100_000, 3000).excessiveMs(10_000, 3000)).toBeGreaterThan(900_000);
});

test('calls that were dropped do not count', () => {
  const estimate = served(399, 1000);
  for (let position = 101; position <= 300; position++) estimate.dropped(position);
  expect([estimate.size, estimate.excessiveMs(500, 1000)]).toEqual([99, 1000]);
});

test('a backlog that is never served stops refusing once it should have been gone', () => {
  const estimate = served(399, 1000);
  expect([3900, 4100].map((nowMs) => estimate.excessiveMs(2000, nowMs))).toEqual([3000, 0]);
});

test('a pause is no overload, neither while it lasts nor after it', () => {
  const estimate = served(105, 1000);
  estimate.add(1500, 500);
  expect(estimate.excessiveMs(2000, 5000)).toBe(0);
  estimate.served(101, 6000);
  expect(estimate.excessiveMs(2000, 6000)).toBe(0);
});

test('callers that leave teach their patience only if they are many, and only for a while', () => {
  const estimate = served(399, 1000);
  estimate.left(700, 1000);
  expect(estimate.observedPatienceMs(10_000, 1000)).toBe(10_000);
  for (let i = 0; i < 50; i++) estimate.left(900, 1000);
  expect([1000, 100_000].map((nowMs) => estimate.observedPatienceMs(10_000, nowMs))).toEqual([900, 10_000]);
});
