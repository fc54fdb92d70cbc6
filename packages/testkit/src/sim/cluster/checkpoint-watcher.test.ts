/**
 * A fault explains failures of the affected node and of its peers in a transfer, in the affected group, and no others.
 */

import { EventEmitter } from 'node:events';
import { GaiosError } from '@gaios/sm-base';
import { describe, expect, test } from '@jest/globals';
import type { Node } from 'gaios/engine';
import type { FailureCause } from './expected-failures.ts';
import { CheckpointWatcher } from './checkpoint-watcher.ts';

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
    tell: () => {},
    fail: (error) => void wrong.push(error),
  });
  watcher.isOn = true;
  if (cause !== undefined) watcher.excuses.give(cause, HIT, groupIdx);
  return [watcher, wrong];
};

const isExpected = ([watcher, wrong]: ReturnType<typeof watcherOf>, { nodeId, ...told }: Told): boolean => {
  const running = Object.assign(new EventEmitter(), { status: () => ({ groups: [] }) });
  watcher.started({ nodeId }, running as unknown as Node);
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
    watcher.loggerOf({ nodeId }).log('warn', 'a checkpoint was removed', facts);
    return wrong.length === 0;
  };
  expect([removed(HIT, 0), removed(HIT, 1), removed(1, 0)]).toEqual([true, false, false]);
});
