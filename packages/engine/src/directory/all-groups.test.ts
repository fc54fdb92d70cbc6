import { expect, test } from '@jest/globals';
import { changeAllGroups } from './all-groups.ts';

const members = [1, 2, 3, 4].map((nodeId) => ({ nodeId, role: 'voter' }));
/** The groups as a node sees them whose replicas never hear of a change. */
const groups = [0, 1].map((groupIdx) => ({
  groupIdx,
  state: 'live',
  runsHere: true,
  members,
  outgoing: [],
  version: 1,
}));
const lagging = {
  source: { readBarrier: () => Promise.resolve() },
  changes: { currentGroups: () => Promise.resolve(groups) },
};
const leave = (change) => changeAllGroups(lagging, { kind: 'removeMember', nodeId: 4 }, [0, 1], {}, change);

test('a node leaves group 0 once its removal from the others has succeeded, though its replicas lag', async () => {
  const ends = await leave((groupIdx) => Promise.resolve({ groupIdx, changed: {} }));
  expect(ends).toEqual([0, 1].map((groupIdx) => ({ groupIdx, changed: {} })));
});

test.each([
  ['has failed', () => Promise.reject(new Error('no quorum'))],
  ['was skipped', (groupIdx) => Promise.resolve({ groupIdx, unchanged: true })],
])('it stays in group 0 if its removal from another group %s', async (_, change) => {
  const [first] = await leave(change);
  expect(first).toMatchObject({ groupIdx: 0, error: { code: 'STILL_A_MEMBER' } });
});
