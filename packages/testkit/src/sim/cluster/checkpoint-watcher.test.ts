/**
 * A fault explains failures of the affected node and of its peers in a transfer, in the affected group, and no others.
 */

import { EventEmitter } from 'node:events';
import { describe, expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import type { Node } from 'gaios';
import type { FailureCause } from './expected-failures.ts';
import { CheckpointWatcher } from './checkpoint-watcher.ts';
import type { LogChecker } from '../checkers/log.ts';
import { Shipping } from '../checkers/shipping.ts';

const full = new GaiosError('STORAGE_FULL');

/** The only node that was affected by a fault. */
const HIT = 2;

interface Told {
  readonly nodeId: number;
  readonly stage?: string;
  readonly groupIdx?: number;
  readonly peer?: number;
  readonly reason?: string;
  readonly error?: unknown;
}

const watcherOf = (cause: FailureCause | undefined, groupIdx?: number): [CheckpointWatcher, unknown[]] => {
  const wrong: unknown[] = [];
  const watcher = new CheckpointWatcher({
    logs: [],
    shipping: new Shipping({ nowMs: () => 0, holdMs: 1_000, clocksGoOn: true }),
    tell: () => {},
    fail: (error) => void wrong.push(error),
  });
  watcher.isOn = true;
  if (cause !== undefined) watcher.excuses.give(cause, HIT, groupIdx);
  return [watcher, wrong];
};

const nodeOf = (nodeId: number): Parameters<CheckpointWatcher['started']>[0] => ({
  nodeId,
  life: `${nodeId}.1`,
  disk: { storageId: 's', checkpoints: () => [], isDamaged: () => false },
});

const isExpected = ([watcher, wrong]: ReturnType<typeof watcherOf>, { nodeId, ...told }: Told): boolean => {
  const running = Object.assign(new EventEmitter(), { status: () => ({ groups: [] }) });
  watcher.started(nodeOf(nodeId), running as unknown as Node);
  running.emit('checkpointFailed', { groupIdx: 0, stage: 'receive', peer: 0, id: 'c', ...told });
  return wrong.length === 0;
};

describe('a checkpoint that fails', () => {
  test.each<[string, FailureCause, Told]>([
    ['file operations fail', 'files', { nodeId: HIT, stage: 'make', error: full }],
    ['machines fail', 'machines', { nodeId: HIT, stage: 'make', error: new Error('no') }],
    ['sent chunks were changed', 'chunks', { nodeId: 1, peer: HIT, reason: 'checksum' }],
    ['received chunks were changed', 'chunks', { nodeId: HIT, peer: 1, reason: 'checksum' }],
    ['the sender cannot read its files', 'files', { nodeId: 1, peer: HIT, reason: 'damaged' }],
    ['the receiver has no room', 'files', { nodeId: 1, stage: 'send', peer: HIT, reason: 'full' }],
    ['the sender has damaged files', 'damage', { nodeId: 1, peer: HIT, reason: 'hash' }],
    [
      'the checkpoint cannot be installed',
      'damage',
      { nodeId: HIT, peer: 1, reason: 'install', error: new Error('no') },
    ],
  ])('is explained by a fault of its node or its peer: %s', (_what, cause, told) => {
    expect(isExpected(watcherOf(cause), told)).toBe(true);
    expect(isExpected(watcherOf(cause, 0), told)).toBe(true);
    expect(isExpected(watcherOf(cause, 1), told)).toBe(false);
    expect(isExpected(watcherOf(undefined), told)).toBe(false);
    const elsewhere = { ...told, nodeId: told.nodeId === HIT ? 3 : told.nodeId, peer: 4 };
    expect(isExpected(watcherOf(cause), elsewhere)).toBe(false);
  });

  test('is explained by a reason that any transfer may have', () => {
    for (const reason of ['silence', 'unknown-transfer', 'gone', 'busy', 'aborted']) {
      expect(isExpected(watcherOf(undefined), { nodeId: 1, peer: 3, reason })).toBe(true);
    }
  });
});

test('a checkpoint may be removed as damaged only where a file was damaged', () => {
  const removed = (nodeId: number, groupIdx: number): boolean => {
    const [watcher, wrong] = watcherOf('damage', 0);
    const facts = { groupIdx, id: 'c', error: new Error('it is damaged') };
    watcher.loggerOf(nodeOf(nodeId)).log('warn', 'a checkpoint was removed', facts);
    return wrong.length === 0;
  };
  expect([removed(HIT, 0), removed(HIT, 1), removed(1, 0)]).toEqual([true, false, false]);
});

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
  const shipping = { members: (_life, _groupIdx, nodeIds) => kept.push(...nodeIds), cleaned: () => {} };
  const watcher = new CheckpointWatcher({ logs: [log as LogChecker], shipping, tell() {}, fail() {} });
  const on = (nodeId, storageId) => ({
    ...nodeOf(nodeId),
    disk: { storageId, checkpoints: () => [9], isDamaged: () => false },
  });
  const running = Object.assign(new EventEmitter(), { status: () => ({ groups: [] }) });
  watcher.isOn = true;
  watcher.excuses.give('purge', 1);
  for (const storageId of ['old', 'new']) watcher.started(on(2, storageId), running as unknown as Node);
  watcher.takes(on(2, 'new'), 1, 0);
  watcher.cleaning(on(1, 'sender'), { groupIdx: 0, deleteBelow: 9 });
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
  const watcher = new CheckpointWatcher({ logs: [log as LogChecker], shipping, tell() {}, fail() {} });
  const sender = { ...nodeOf(1), disk: { storageId: 's', checkpoints: () => [9], isDamaged: () => false } };
  const running = Object.assign(new EventEmitter(), { status: () => ({ groups: [] }) });
  watcher.isOn = true;
  watcher.started(sender, running as unknown as Node);
  running.emit('membershipChange', { groupIdx: 0, members, version: reported });
  const transfer = { groupIdx: 0, transfer: 1, id: 'c' };
  shipping.sent(sender, 2, { kind: 'CheckpointOffer', ...transfer, instanceId: 3 });
  shipping.received(sender, 2, { kind: 'TakeCheckpoint', ...transfer });
  shipping.sent(sender, 2, { kind: 'SendFile', ...transfer, flag: 'begin' });
  let complaint = '';
  try {
    watcher.cleaning(sender, { groupIdx: 0, deleteBelow: 9 }, 9);
  } catch (error) {
    complaint = error.message;
  }
  expect(complaint).toMatch(isOwed ? /node 2 needs it from 4 on/ : /^$/);
});

test.each([
  ['before its boot', ['/checkpoints/0/c/manifest'], 1],
  ['while it starts', [], 0],
])('a process that trusts a manifest that was damaged %s', (_when, damagedPaths, violations) => {
  const [watcher, wrong] = watcherOf(undefined);
  const node = { ...nodeOf(1), disk: { storageId: 's', damagedPaths, isDamaged: () => true } };
  const running = Object.assign(new EventEmitter(), {
    status: () => ({ groups: [{ groupIdx: 0 }] }),
    listCheckpoints: () => [{ id: 'c' }],
  });
  watcher.loggerOf(node);
  watcher.started(node, running as unknown as Node);
  expect(wrong).toHaveLength(violations);
});
