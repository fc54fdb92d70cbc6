import { expect, test } from '@jest/globals';
import { LinkLoss } from './link-loss.ts';

/** One character for each interval: `.` has an answer, `_` has none, and `?` has none while this node was busy. */
const verdictOn = (intervals: string): string => {
  const loss = new LinkLoss();
  for (const each of intervals) {
    if (each === '.') loss.answered(2);
    loss.endInterval(() => each !== '?');
  }
  return loss.lossy.includes(2) ? 'lossy' : loss.steady.includes(2) ? 'steady' : 'neither';
};

test.each([
  ['a new link', '.....', 'neither'],
  ['a sound link', '.'.repeat(20), 'steady'],
  ['a link that loses a quarter', '..._'.repeat(15), 'lossy'],
  ['one long outage', `${'.'.repeat(20)}${'_'.repeat(60)}.`, 'neither'],
  ['a busy node', '.?'.repeat(50), 'steady'],
  ['a link that has recovered', `${'._'.repeat(50)}${'.'.repeat(100)}`, 'steady'],
])('%s', (_, intervals, verdict) => expect(verdictOn(intervals)).toBe(verdict));
