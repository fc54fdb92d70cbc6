/** State machines with `pinCheckpointState`, which keep the state of the freeze until it is copied. */

import { beforeEach, expect, test } from '@jest/globals';
import { MemoryVolume } from '@gaios/testkit';
import { Making, type CheckpointStore } from '../src/index.ts';
import { Bytes, Files, frozen, put } from './machines.ts';
import { openStore } from './world.ts';

class Pinned extends Files {
  failsToPin = false;

  override pinCheckpointState(_groupIdx: number, executedUpTo: number): void {
    if (this.failsToPin) throw new Error('not now');
    this.calls.push(`pin ${executedUpTo}`);
  }
}

let store: CheckpointStore;
let machine: Pinned;

beforeEach(async () => {
  store = await openStore(new MemoryVolume());
  machine = new Pinned(2, '/machine');
  machine.instanceId = 100;
  await put(store.files, '/machine/db', 'rows');
  await put(store.files, '/machine/sub/index', 'tree');
});

test('is pinned when the group is frozen, and unlocked once', async () => {
  const making = Making.freeze(frozen, [machine]);
  expect(machine.calls).toEqual(['pin 100']);
  await making.run({ store });
  expect(machine.calls).toEqual(['pin 100', 'lock', 'get', 'unlock']);
});

test('is unlocked if the checkpoint is aborted before its files are copied', async () => {
  const making = Making.freeze(frozen, [new Bytes(1, 'abc'), machine]);
  making.abort();
  expect(machine.calls).toEqual(['pin 100', 'unlock']);
  await expect(making.run({ store })).rejects.toMatchObject({ code: 'ABORTED' });
  expect(machine.calls).toEqual(['pin 100', 'unlock']);
});

test('is unlocked if another state machine cannot be pinned', () => {
  const other = new Pinned(3, '/other');
  other.failsToPin = true;
  expect(() => Making.freeze(frozen, [machine, other])).toThrow(
    expect.objectContaining({ code: 'CHECKPOINT_FAILED', facts: expect.objectContaining({ smId: 3 }) }),
  );
  expect(machine.calls).toEqual(['pin 100', 'unlock']);
});

test.each([
  ['a pinned machine that has gone on', Pinned, 101, false],
  ['a machine without a pin that has not gone on', Files, 100, false],
  ['a machine without a pin that has gone on', Files, 101, true],
])('whether the files of %s are left out of comparisons', async (_which, Class, last, isLeftOut) => {
  const making = Making.freeze(frozen, [Object.assign(new Class(2, '/machine'), { instanceId: 100 })]);
  // The ports may be an instance of a class.
  await making.run(Object.create({ store, lastOperationOf: () => last }));
  expect(making.isIncomparable(2)).toBe(isLeftOut);
});
