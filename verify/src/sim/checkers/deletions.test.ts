import { EventEmitter } from 'node:events';
import { ExpectedFailures } from '@gaios/testkit-base/internal';
import { expect, test } from '@jest/globals';
import type { Node } from 'gaios/engine';
import { Deletions } from './deletions.ts';
import { Shipping } from './shipping.ts';

const deletionsOf = (log, shipping, excuses = new ExpectedFailures()): Deletions =>
  new Deletions({ logs: [log], shipping, checkpoints: { isOn: true, excuses }, fail() {} });

const nodeOf = (nodeId: number) => ({ nodeId, incarnation: `${nodeId}.1` });

test.each([
  ['the disk that took the checkpoint has it', 'new', [1]],
  ['only a former disk of the receiver has had it', 'old', [1, 2]],
])('whom a sender owes its log in a purge or an upgrade, if %s', (_how, having, keptFor) => {
  const log = {
    configuration: { members: [{ nodeId: 1 }, { nodeId: 2 }] },
    applied: [],
    chosenUpTo: () => 9,
    hasConcluded: (_nodeId, storageId) => storageId === having,
  };
  const kept = [];
  const shipping = {
    members: (_incarnation, _groupIdx, nodeIds) => kept.push(...nodeIds),
    cleaned: () => {},
  };
  const excuses = new ExpectedFailures();
  const deletions = deletionsOf(log, shipping, excuses);
  const on = (nodeId, storageId) => ({
    ...nodeOf(nodeId),
    disk: { storageId, checkpoints: () => [9], isDamaged: () => false },
  });
  const running = Object.assign(new EventEmitter(), { status: () => ({ groups: [] }) });
  excuses.give('purge', 1);
  for (const storageId of ['old', 'new']) deletions.started(on(2, storageId), running as unknown as Node);
  deletions.takes(on(2, 'new'), 1, 0);
  deletions.cleaning(on(1, 'sender'), { groupIdx: 0, deleteBelow: 9 });
  expect(kept).toEqual(keptFor);
});

test.each([
  ['a member', [[1, 2]], 0, true],
  ['a node whose removal is chosen, but not reported yet', [[1]], 0, false],
  ['a node that is added again before its removal is reported', [[1], [1, 2]], 0, false],
  ['a node that has taken a checkpoint after its removal was reported', [[1]], 5, true],
])('whether a sender owes its log to %s', (_whom, history, reported, isOwed) => {
  const applied = history.map((nodeIds, at) => ({
    after: { version: 5 + at, members: nodeIds.map((nodeId) => ({ nodeId })) },
  }));
  const { members } = applied[0].after;
  const log = { applied };
  const shipping = new Shipping({ nowMs: () => 0, holdMs: 1_000, clocksGoOn: true });
  const deletions = deletionsOf(log, shipping);
  const sender = { ...nodeOf(1), disk: { storageId: 's', checkpoints: () => [9], isDamaged: () => false } };
  const running = Object.assign(new EventEmitter(), { status: () => ({ groups: [] }) });
  deletions.started(sender, running as unknown as Node);
  running.emit('membershipChange', { groupIdx: 0, members, version: reported });
  const transfer = { groupIdx: 0, transfer: 1, id: 'c' };
  shipping.sent(sender, 2, { kind: 'CheckpointOffer', ...transfer, instanceId: 3 });
  shipping.received(sender, 2, { kind: 'TakeCheckpoint', ...transfer });
  shipping.sent(sender, 2, { kind: 'SendFile', ...transfer, flag: 'begin' });
  let complaint = '';
  try {
    deletions.cleaning(sender, { groupIdx: 0, deleteBelow: 9 }, 9);
  } catch (error) {
    complaint = error.message;
  }
  expect(complaint).toMatch(isOwed ? /node 2 needs it from 4 on/ : /^$/);
});

test('a process may trust a damaged manifest only if the damage came after its boot', () => {
  const start = (damagedPaths: string[]) => () => {
    const deletions = deletionsOf({}, {});
    const node = { ...nodeOf(1), disk: { storageId: 's', damagedPaths, isDamaged: () => true } };
    const running = Object.assign(new EventEmitter(), {
      status: () => ({ groups: [{ groupIdx: 0 }] }),
      listCheckpoints: () => [{ id: 'c' }],
    });
    deletions.booting(node);
    deletions.started(node, running as unknown as Node);
  };
  expect(start(['/checkpoints/0/c/manifest'])).toThrow('whose manifest is damaged');
  expect(start([])).not.toThrow();
});
