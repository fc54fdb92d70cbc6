import { expect, test } from '@jest/globals';
import { QueueMachine } from '@gaios/recipes';
import type { NodeStatus } from 'gaios/engine';
import { machineLines, machinesOf } from '../machine/report.ts';

const members = [1, 2].map((nodeId) => ({ nodeId }));
const group = (groupIdx: number, machine: object = {}, more: object = {}) => ({
  groupIdx,
  kind: '',
  state: 'running',
  members,
  executedUpTo: 9,
  machines: [
    { smId: 1, name: 'Wallet', version: 3, versions: [1, 2, 3], oldestVersionNeeded: 3, ...machine },
  ],
  ...more,
});
const node = (nodeId: number, ...groups: object[]) =>
  ({ nodeId, peers: [], groups }) as unknown as NodeStatus;
const first = node(1, group(0), group(1));

test.each([
  ['no replica needs them', group(1), { canGo: true, versions: [1, 2] }],
  ['one replica needs version 2', group(1, { oldestVersionNeeded: 2 }), { canGo: true, versions: [1] }],
  ['one replica needs version 1', group(1, { oldestVersionNeeded: 1 }), { canGo: false, neededBy: [1] }],
  ['one replica has not begun', group(1, { version: 0 }), { canGo: false, neverCalled: [1] }],
  [
    'one replica is stalled',
    group(1, {}, { state: 'stalled', machines: [] }),
    { canGo: false, unheard: [2] },
  ],
  ['a member does not run the group yet', group(2, {}, { members: [] }), { canGo: false, unheard: [2] }],
  [
    'a learner was not asked',
    group(1, {}, { members: [{ nodeId: 3, role: 'learner' }] }),
    { canGo: false, unheard: [3] },
  ],
])('old classes, if %s', (_, replica, expected) => {
  expect(machinesOf([first, node(2, group(0), replica)])[0]?.oldClasses).toMatchObject(expected);
});

test.each([
  ['QueueMachine', 1, []],
  ['QueueMachine', 3, []],
  ['Jobs', 3, [expect.stringContaining('You can delete the old class')]],
])('advice on old classes is only for those of the user: %s, needing version %d', (name, needed, lines) => {
  const replica = group(0, { smId: QueueMachine.smId, name, oldestVersionNeeded: needed });
  expect(machinesOf([node(1, replica), node(2, replica)]).flatMap(machineLines)).toEqual(lines);
});

test('a class stays while a group runs it under its old name', () => {
  const old = { name: 'OldWallet', version: 1, versions: undefined, oldestVersionNeeded: undefined };
  const second = node(2, group(0), group(1), group(2, old, { members: [{ nodeId: 2 }] }));
  expect(machinesOf([first, second]).map(({ oldClasses }) => oldClasses)).toEqual([undefined, undefined]);
});

test.each([
  ['has not made a checkpoint since the upgrade', { stored: [{ instanceId: 6 }] }],
  ['once no other replica is still reading it', { stored: [{ instanceId: 7 }] }],
  ['its log cleaner is paused', { cleanerPaused: true }],
  ['cannot make checkpoints', { notOfferedBy: [5] }],
])('status names the node that keeps an old log, and says: %s', (reason, facts) => {
  const checkpoints = { stored: [], notOfferedBy: [], cleanerPaused: false, ...facts };
  const replica = group(1, { oldestVersionNeeded: 1, oldestVersionNeededUpTo: 7 }, { checkpoints });
  const text = machinesOf([first, node(2, group(0), replica)])
    .flatMap(machineLines)
    .join('\n');
  expect(text).toContain(
    'Wallet: keep the class of version 1-2. The log of group 1 still needs it. In group 1, node 2',
  );
  expect(text).toContain(reason);
});
