import { expect, test } from '@jest/globals';
import { archiveProblems } from '../health/backups.ts';
import { summarizeBackups } from './backups.ts';

const HOUR = 3_600_000;
const none = { to: '/backup', everyMs: 24 * HOUR };
const aged = (ageMs: number, to = '/backup/a') => ({
  ...none,
  last: { to, nodeId: 1, atMs: 1e12 - ageMs, ageMs },
});

test('the newest backup that any node knows is shown', () => {
  expect(summarizeBackups([undefined, none, aged(27 * HOUR), aged(3 * HOUR, '/backup/b')])).toEqual({
    text: 'The last good backup is 3 hours old: /backup/b',
    isOverdue: false,
  });
});

test('a backup that is late or missing is overdue, unless there is no schedule', () => {
  expect([[aged(50 * HOUR)], [none], [undefined]].map((each) => summarizeBackups(each))).toEqual([
    { text: 'The last good backup is 2 days old, and the next is overdue: /backup/a', isOverdue: true },
    { text: 'No complete backup is known at /backup', isOverdue: true },
    undefined,
  ]);
});

test('an archive is unhealthy if it is behind, has a gap, or is not set on all nodes', () => {
  const log = { everyMs: 1_000, restorable: { atMs: 1e12, ageMs: 500 } };
  const problemsOf = (...logs) =>
    archiveProblems(logs.map((each, at) => ({ nodeId: at + 1, backups: { ...none, log: each } })));
  expect([
    problemsOf(undefined),
    problemsOf({ everyMs: 1_000 }),
    problemsOf(log, { ...log, failure: 'no route' }),
  ]).toEqual([[], [], []]);
  expect(problemsOf(undefined, undefined, log)).toEqual([
    expect.stringContaining('logEveryMs is not set on nodes 1-2'),
  ]);
  expect(problemsOf(log, { everyMs: 1_000, hasGap: true })).toEqual([expect.stringContaining('has a gap')]);
  expect(problemsOf({ ...log, restorable: { atMs: 1e12, ageMs: 3 * HOUR } })).toEqual([
    'the log archive is 3 hours behind',
  ]);
});
