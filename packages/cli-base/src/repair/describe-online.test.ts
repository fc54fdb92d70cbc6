import { expect, test } from '@jest/globals';
import { onlinePlanText } from './describe-online.ts';

const group = {
  groupIdx: 0,
  voters: 3,
  votersLeft: 1,
  keptUpTo: 17,
  members: [1],
  removed: [],
  lastEntries: [],
};
const plan = { hash: 'abc', survivors: [1], withoutCopy: [], groups: [group] };

test('says nothing of a log archive if there is none', () => {
  expect(onlinePlanText(plan)).toContain('--plan-hash abc');
  expect(onlinePlanText(plan)).not.toMatch(/archive/i);
});

test.each([
  [{ groups: [{ ...group, archivedUpTo: 17 }] }, 'has no later entries'],
  [{ groups: [{ ...group, archivedUpTo: 57 }] }, 'which this repair loses: 40 in group 0'],
  [{ archiveProblem: 'no route' }, 'cannot be read: no route'],
])('says what the log archive has: %j', (facts, text) => {
  expect(onlinePlanText({ ...plan, ...facts })).toContain(text);
});
