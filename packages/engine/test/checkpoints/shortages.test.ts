/** A moment without descriptors is waited out. It is neither damage nor a failed disk. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { MemoryFiles } from '@gaios/testkit';
import { CheckpointCluster, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;
afterEach(async () => {
  jest.restoreAllMocks();
  await world.close();
});

const failure = (systemCode: string) => new GaiosError('STORAGE_IO', systemCode, { facts: { systemCode } });

/** Files whose path matches cannot be opened, on any node, until the returned function is called. */
const refuse = (paths: RegExp): (() => void) => {
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its object
  const { open } = MemoryFiles.prototype;
  const spy = jest.spyOn(MemoryFiles.prototype, 'open').mockImplementation(function (
    this: MemoryFiles,
    path,
    mode,
  ) {
    return paths.test(path) ? Promise.reject(failure('EMFILE')) : open.call(this, path, mode);
  });
  return () => spy.mockRestore();
};

const troubles = () => world.events.filter(([, name]) => /Failed|Removed|Stopped|^stalled/.test(name));

test('a checkpoint is made when descriptors are back', async () => {
  world = await CheckpointCluster.start({ voters: 1 });
  await world.propose(1, 3);
  world.cluster.clock.setTimer(2_000, refuse(/./));
  const made = await world.cluster.complete(world.cluster.node(1).checkpoint(0));
  expect(world.cluster.node(1).listCheckpoints(0)).toEqual([expect.objectContaining({ id: made.id })]);
  expect(troubles()).toEqual([]);
});

test('a group starts from its checkpoint when descriptors are back', async () => {
  world = await CheckpointCluster.start({ voters: 1 });
  await world.propose(1, 50);
  await world.cleaned([1], 10);
  await world.cluster.stop(1);
  world.cluster.clock.setTimer(20_000, refuse(/snapshot$/));
  await world.boot(1);
  await world.cluster.until('the state to be back', () => world.machine(1).log.length === 50);
  expect(troubles()).toEqual([]);
});

test('a sender does not call its checkpoint damaged', async () => {
  world = await CheckpointCluster.start();
  await world.cluster.stop(3);
  await world.propose(1, 50);
  await world.cleaned([1, 2], 30);
  world.cluster.clock.setTimer(5_000, refuse(/snapshot$/));
  await world.boot(3);
  await world.cluster.until('node 3 to have all', () => world.machine(3).log.length === 50);
  expect(troubles()).toEqual([]);
});

test('a node closes during a shortage', async () => {
  world = await CheckpointCluster.start({ voters: 1 });
  refuse(/./);
  await world.propose(1, 30);
  expect(world.cluster.node(1).status().groups[0]?.checkpoints?.making).toBe(true);
  await world.cluster.complete(world.cluster.node(1).close(), 5_000);
});

test('a sync that failed for lack of memory is not repeated', async () => {
  world = await CheckpointCluster.start({ voters: 1 });
  await world.propose(1, 3);
  jest.spyOn(MemoryFiles.prototype, 'syncFolder').mockRejectedValueOnce(failure('ENOMEM'));
  const made = world.cluster.complete(world.cluster.node(1).checkpoint(0));
  await expect(made).rejects.toMatchObject({ code: 'STORAGE_IO' });
});

test('a new group whose machine cannot open its files starts later, with the same machine', async () => {
  let isShort = true;
  let made = 0;
  class Opening extends LogMachine {
    override getCheckpointInstanceId(groupIdx: number): number {
      if (!isShort) return super.getCheckpointInstanceId(groupIdx);
      throw new GaiosError('STORAGE_IO', 'cannot open', { cause: { code: 'SQLITE_CANTOPEN' } });
    }
  }
  world = await CheckpointCluster.start({ voters: 1 }, (_nodeId, groupIdx) => {
    if (groupIdx === 0) return new LogMachine();
    made++;
    return new Opening();
  });
  const { cluster } = world;
  cluster
    .node(1)
    .createGroup({ groupIdx: 4, members: [1], kind: '' })
    .catch(() => {});
  await cluster.advance(3_500);
  isShort = false;
  await cluster.until('the group to run', () => cluster.node(1).status().groups[1]?.state === 'running');
  await world.propose(1, 2, 4);
  expect([made, world.machine(1, 4).log.length, troubles()]).toEqual([1, 2, []]);
});
