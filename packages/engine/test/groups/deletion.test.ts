/** A node deletes the log of a group only after all its other files, since the log is the only record of them. */

import { afterEach, expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { SnapshotStateMachine } from '../../../node/src/index.ts';
import { COUNTER, text } from '@gaios/test-harness/machines';

const GROUP = 5;

let cluster;
let removals;
afterEach(() => cluster.close());

/** Destroys a group with a checkpoint. `fail` is called just before, and `onRemove` in place of deleting the state. */
const destroy = async ({ fail = () => {}, onRemove = () => {} }) => {
  class Stateless extends SnapshotStateMachine {
    smId = COUNTER;
    execute() {}
    beginSnapshot() {
      return { bytes: [text('state')] };
    }
    loadSnapshot() {}
    removeGroup() {
      removals++;
      onRemove();
    }
  }
  removals = 0;
  cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new Stateless()] });
  const node = cluster.node(1);
  await cluster.complete(node.createGroup({ groupIdx: GROUP, members: [1], kind: '' }));
  await cluster.complete(node.propose(GROUP, text('secret'), COUNTER));
  await cluster.complete(node.checkpoint(GROUP));
  fail();
  const destroyed = node.destroyGroup(GROUP, { timeoutMs: 60_000 });
  destroyed.catch(() => {});
  await cluster.advance(5_000);
  return { destroyed };
};

const hasLog = () => cluster.disk(1).peek(GROUP).meta !== undefined;
const hasCheckpoints = async () => {
  await cluster.stop(1);
  return (await cluster.volume(1).open().list('/checkpoints')).includes(String(GROUP));
};

test('checkpoints that the disk fails to delete go when it works again', async () => {
  let isFailing = true;
  const fail = () => {
    const volume = cluster.volume(1);
    const begin = volume.begin.bind(volume);
    volume.begin = (operation, path) => {
      if (isFailing && operation === 'rename') throw new GaiosError('STORAGE_IO');
      return begin(operation, path);
    };
  };
  const { destroyed } = await destroy({ fail });
  expect(hasLog()).toBe(true);
  await expect(cluster.complete(cluster.node(1).purge({ timeoutMs: 5_000 }))).rejects.toMatchObject({
    code: 'PURGE_INCOMPLETE',
  });
  isFailing = false;
  await cluster.complete(destroyed);
  expect([hasLog(), await hasCheckpoints()]).toEqual([false, false]);
});

test('the next process deletes what a machine has failed to delete', async () => {
  let isFailing = true;
  const onRemove = () => {
    if (isFailing) throw new GaiosError('STORAGE_FULL');
  };
  await destroy({ onRemove });
  await cluster.stop(1);
  expect([hasLog(), removals > 2]).toEqual([true, true]);
  [isFailing, removals] = [false, 0];
  await cluster.restart(1);
  await cluster.until('the log is deleted', () => !hasLog());
  expect(removals).toBe(1);
});

test('any other error of a machine does not keep the group', async () => {
  const onRemove = () => {
    throw new Error('a mistake');
  };
  const { destroyed } = await destroy({ onRemove });
  await cluster.complete(destroyed);
  expect([hasLog(), removals]).toEqual([false, 1]);
});
