import { expect, test } from '@jest/globals';
import { FinalChecks } from './final-checks.ts';

/** The instance that a replica has executed at a time. */
type Progress = (nowMs: number) => number;

const steady: Progress = (nowMs) => Math.max(0, Math.floor(nowMs / 25));
const deferred: Progress = (nowMs) => steady(nowMs - (nowMs % 500) - 50);
const rare: Progress = (nowMs) => Math.floor(nowMs / 1_500) + 1;

/** Whether a group with these replicas passes within a minute. */
const passes = (replicas: readonly Progress[], { keepsWriting = true, lost = 0 } = {}): boolean => {
  const at = (index: number): number => replicas[index]?.(world.nowMs) ?? 0;
  const world = {
    nowMs: 1_000,
    groupCount: 1,
    living: replicas.map((_, index) => {
      const status = () => ({
        state: 'running',
        leader: 1,
        chosenUpTo: at(index),
        executedUpTo: at(index),
        checksum: at(index),
      });
      return { incarnation: index, isUp: true, status, position: status };
    }),
    operator: { open: 0 },
    roster: { configuration: () => ({}), isMember: () => true, isBound: () => true },
    watcher: {
      calls: { open: 0 },
      operations: { count: () => at(0), countOf: (incarnation: string) => at(Number(incarnation[0])) - lost },
    },
  };
  const checks = new FinalChecks(world as never, { openReads: 0 } as never, undefined, keepsWriting);
  while (!checks.isDone()) {
    world.nowMs += FinalChecks.pollMs;
    if (world.nowMs > 60_000) return false;
  }
  checks.check();
  return true;
};

test('a deferred voter may lag only if the clients keep writing', () => {
  expect(passes([steady, deferred])).toBe(true);
  expect(passes([steady, deferred], { keepsWriting: false })).toBe(false);
});

test('a replica that is stuck or far behind does not pass', () => {
  expect(passes([steady, () => 7])).toBe(false);
  expect(passes([steady, (nowMs) => steady(nowMs - 1_500)])).toBe(false);
});

test('replicas must become equal if the log pauses', () => {
  expect(passes([rare, (nowMs) => rare(nowMs) - 1])).toBe(false);
});

test('a lag does not excuse the loss of older operations', () => {
  expect(() => passes([steady, deferred], { lost: 100 })).toThrow('durability');
});
