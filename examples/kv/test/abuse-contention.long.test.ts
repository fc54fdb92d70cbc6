/**
 * Many connections use few keys while leaders are stopped and killed. The history must be linearizable. Longer version:
 * `pnpm --filter @gaios/example-kv run abuse -- contention --operations 100000`.
 */

import { describe, expect, test } from '@jest/globals';

import { TestCluster } from './support/cluster.ts';
import { contention } from './support/contention.ts';
import { checkRegister, type RegisterCall } from './support/register-history.ts';

const OPERATIONS = 6_000;
const LONG_MS = 240_000;

test(
  `${OPERATIONS} operations from 50 connections are linearizable`,
  async () => {
    const cluster = await TestCluster.start();
    try {
      const options = { operations: OPERATIONS, connections: 50, keys: 5 };
      const { answered, stops, kills } = await contention(cluster, options);
      expect(answered).toBeGreaterThanOrEqual(OPERATIONS);
      expect(Math.min(stops, kills)).toBeGreaterThan(0);
    } finally {
      await cluster.close();
    }
  },
  LONG_MS,
);

describe('the checker finds histories that are not linearizable', () => {
  const call = (
    calledAt: number,
    returnedAt: number,
    result: string | undefined,
    write?: string,
  ): RegisterCall => ({ write, result, calledAt, returnedAt });
  const verdict = (...calls: RegisterCall[]): string => checkRegister(calls).verdict;

  test('a stale read, in the same piece and in a later one', () => {
    expect(verdict(call(1, 2, '', 'a'), call(3, 6, 'a', 'b'), call(4, 5, 'a'))).toBe('linearizable');
    expect(verdict(call(1, 2, '', 'a'), call(3, 4, 'a', 'b'), call(5, 6, 'a'))).toBe('not-linearizable');
    expect(verdict(call(1, 2, '', 'a'), call(3, 4, 'a'), call(5, 6, ''))).toBe('not-linearizable');
  });

  test('a write that is lost, executed twice, or was never made', () => {
    expect(verdict(call(1, 2, '', 'a'), call(3, 4, '', 'b'))).toBe('not-linearizable');
    const doubled = [call(1, 2, '', 'a'), call(3, 4, 'a', 'b'), call(5, 6, 'b'), call(7, 8, 'a')];
    expect(verdict(...doubled)).toBe('not-linearizable');
    expect(verdict(call(1, 2, 'x'))).toBe('not-linearizable');
  });

  test('a write with an unknown outcome may happen late or never, but not twice', () => {
    const open = call(1, Infinity, undefined, 'a');
    expect(verdict(open, call(2, 3, ''), call(4, 5, 'a'))).toBe('linearizable');
    expect(verdict(open, call(2, 3, ''), call(4, 5, '', 'b'))).toBe('linearizable');
    expect(verdict(open, call(2, 3, 'a'), call(4, 5, ''))).toBe('not-linearizable');
    expect(verdict(call(6, Infinity, undefined, 'a'), call(2, 3, 'a'))).toBe('not-linearizable');
  });
});

test('the checker decides at once if many reads overlap a write', () => {
  const reads = (result: string, calledAt: number, count: number) =>
    Array.from({ length: count }, (_, at) => ({
      result,
      calledAt: calledAt + at,
      returnedAt: 200 + calledAt + at,
    }));
  // The write is called first, but one read must come before it.
  const calls = [
    { write: 'a', result: '', calledAt: 1, returnedAt: 100 },
    ...reads('', 2, 1),
    ...reads('a', 3, 25),
  ];
  const { verdict, steps } = checkRegister(calls);
  expect(verdict).toBe('linearizable');
  expect(steps).toBeLessThan(100);
});
