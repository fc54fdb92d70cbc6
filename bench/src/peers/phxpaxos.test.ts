import { expect, test } from '@jest/globals';
import { batchingsOf } from './phxpaxos.ts';

test('a single caller never waits for a batch', () => {
  for (const groups of [1, 20]) expect(batchingsOf(groups, 1).map(({ batch }) => batch)).toEqual([1]);
});

test('with one group, a batch holds all callers', () => {
  expect(new Set(batchingsOf(1, 1000).map(({ batch }) => batch))).toEqual(new Set([1000]));
});

test("with several groups, the settings include that of phxpaxos's own benchmark, and batches that a group's callers can fill", () => {
  const batchings = batchingsOf(20, 100);
  expect(batchings).toContainEqual({ batch: 10, delayMs: 10 });
  expect(batchings).toContainEqual({ batch: 5, delayMs: 3 });
});
