/** These answers are in users' logs. If a new version of croner changes one, it needs a new version of the queue. */

import { expect, test } from '@jest/globals';
import { checkedOffsets, nextRunMs } from './cron.ts';

const runs = (pattern: string, timeZone: string, from: string, count: number) => {
  const offsets = checkedOffsets(pattern, timeZone);
  let atMs = Date.parse(from);
  return Array.from({ length: count }, () =>
    new Date((atMs = nextRunMs(pattern, offsets, atMs))).toISOString().slice(0, 16),
  ).join(' ');
};

test.each([
  ['30 6 * * MON-FRI', 'UTC', '2026-01-02T06:30Z', '2026-01-05T06:30 2026-01-06T06:30'],
  ['0 0 L * *', 'UTC', '2028-01-31T00:00Z', '2028-02-29T00:00 2028-03-31T00:00'],
  ['0 0 13 * 5', 'UTC', '2026-01-08T00:00Z', '2026-01-09T00:00 2026-01-13T00:00'],
  ['@daily', 'Asia/Kathmandu', '2026-01-01T00:00Z', '2026-01-01T18:15 2026-01-02T18:15'],
  ['0 9 1 */6 *', 'America/New_York', '2026-01-02T00:00Z', '2026-07-01T13:00 2027-01-01T14:00'],
  // 02:30 does not exist on the first of these days, and exists twice on the second.
  ['30 2 * * *', 'Europe/Warsaw', '2026-03-28T12:00Z', '2026-03-29T01:00 2026-03-30T00:30'],
  ['30 2 * * *', 'Europe/Warsaw', '2026-10-24T12:00Z', '2026-10-25T00:30 2026-10-26T01:30'],
  ['30 * * * *', 'Europe/Warsaw', '2026-03-29T00:00Z', '2026-03-29T00:30 2026-03-29T01:30'],
  ['@hourly', 'Europe/Warsaw', '2026-10-24T23:30Z', '2026-10-25T00:00 2026-10-25T01:00 2026-10-25T02:00'],
])('%s in %s after %s', (pattern, timeZone, from, expected) => {
  expect(runs(pattern, timeZone, from, expected.split(' ').length)).toBe(expected);
});

test.each(['', '* * *', '61 * * * *', '0 0 30 2 *', '2030-01-01T00:00:00', '0 0 0 * * * 2030'])(
  '"%s" is refused',
  (pattern) => {
    expect(() => checkedOffsets(pattern, 'UTC')).toThrow('cron must be a pattern such as');
  },
);
