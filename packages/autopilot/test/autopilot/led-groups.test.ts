/** A disk that has left a group is bound there again only if a current group 0 shows that it was not replaced. */

import { setImmediate } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { LedGroups } from '../../src/autopilot/led-groups.ts';

const memberOf = (nodeId, role, storageId = `disk-${nodeId}`) => ({
  nodeId,
  role,
  storageId,
  address: `host-${nodeId}:7000`,
});

/** Node 1 leads group 1, and is ordered to add node 2, whose disk has left that group. Resolves with the changes that it makes. */
const readmissions = async (role, logBarrier) => {
  const zero = { view: { configuration: { members: [memberOf(1, 'voter'), memberOf(2, 'voter')] } } };
  const current = { version: 3, members: [memberOf(1, 'voter')], formerDisks: ['disk-2'] };
  const change = jest.fn();
  const led = { groupIdx: 1, view: { configuration: current }, membership: { current, change } };
  new LedGroups({
    groups: { at: (groupIdx) => [zero, led][groupIdx] },
    directory: { group0: { isLearning: true, logBarrier: () => logBarrier(zero) } },
    node: { options: { tuning: { timeoutMs: 1_000 } } },
  }).obey([{ groupIdx: 1, from: [1], members: [memberOf(1, 'voter'), memberOf(2, role)] }]);
  await setImmediate();
  return change.mock.calls.map(([, , { readmit }]) => readmit);
};

const timingOut = () => Promise.reject(new GaiosError('TIMEOUT'));

test.each(['voter', 'learner'])('the disk of a %s is bound again once group 0 is current', async (role) => {
  expect(await readmissions(role, () => Promise.resolve())).toEqual([['disk-2']]);
});

test('a disk is not bound again if the current group 0 shows that it was replaced', async () => {
  const replacing = async (zero) => {
    await Promise.resolve();
    zero.view.configuration.members[1] = memberOf(2, 'voter', 'new-disk');
  };
  expect(await readmissions('voter', replacing)).toEqual([[]]);
});

test('without group 0, a change that needs the vote of such a disk is not begun', async () => {
  expect(await readmissions('voter', timingOut)).toEqual([]);
});

test('without group 0, a change that only adds it as a learner goes on, and leaves it unbound', async () => {
  expect(await readmissions('learner', timingOut)).toEqual([[]]);
});
