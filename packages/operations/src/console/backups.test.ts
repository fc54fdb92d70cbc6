import { expect, test } from '@jest/globals';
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
  expect([[aged(50 * HOUR)], [none], [undefined]].map(summarizeBackups)).toEqual([
    { text: 'The last good backup is 2 days old, and the next is overdue: /backup/a', isOverdue: true },
    { text: 'No complete backup is known at /backup', isOverdue: true },
    undefined,
  ]);
});
