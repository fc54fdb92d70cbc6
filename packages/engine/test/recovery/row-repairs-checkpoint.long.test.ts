/** A damaged value of a chosen instance that no node has in its log any more is replaced by a checkpoint. */

import { afterEach, expect, test } from '@jest/globals';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;

afterEach(() => world.close());

test('a node whose log lacks only such a value gets a checkpoint, and continues with its log', async () => {
  world = await CheckpointCluster.start();
  world.machine(3).breaks = () => true;
  await world.propose(1, 30);
  await world.cleaned([1, 2], 15);
  await world.cluster.waitForConvergence();
  world.cluster.crash(3);
  world.cluster.disk(3).damage(0, 10);
  // Nothing is proposed meanwhile, so there is nothing that the node could learn.
  await world.boot(3);
  await world.cluster.until(
    'node 3 to run',
    () => world.cluster.node(3).status().groups[0]?.state === 'running',
  );
  expect(world.said(3, 'needsCheckpoint')).toEqual([]);
  await world.propose(3, 3);
  await world.expectEqual();
});

test.each<readonly [leader: string, prepare: (leader: number) => void]>([
  ['will delete it', (leader) => world.cluster.node(leader).setHoldLogCount(0, 1_000)],
  ['deletes nothing', (leader) => world.cluster.node(leader).pauseLogCleaner(0)],
  ['has no checkpoint above it', (leader) => void (world.machine(leader).breaks = () => true)],
])(
  'a node that still has to learn such a value gets a checkpoint, too, if the leader %s',
  async (_leader, prepare) => {
    world = await CheckpointCluster.start();
    const { cluster } = world;
    await world.propose(1, 3);
    await cluster.waitForConvergence();
    cluster.crash(3);
    const leader = cluster.leaderOf(0)?.nodeId ?? 0;
    prepare(leader);
    await world.propose(1, 30);
    await world.cleaned([3 - leader], 15);
    cluster.disk(leader).damage(0, 10);
    await world.boot(3);
    // The leader always announces more instances.
    for (let i = 0; i < 60; i++) {
      await world.propose(leader, 1);
      await cluster.advance(500);
    }
    await cluster.waitForConvergence();
    world.machine(leader).breaks = () => false;
    await world.expectEqual();
  },
);

test('while the last leader waits for a checkpoint, another node leads', async () => {
  const slow = { node: { tuning: { checkpointSendBytes: 33_000, checkpointSendsMax: 1 } } };
  world = await CheckpointCluster.start(slow, () => new LogMachine(LOG, 500_000));
  const { cluster } = world;
  const leader = cluster.leaderOf(0)?.nodeId ?? 0;
  const others = [1, 2, 3].filter((nodeId) => nodeId !== leader);
  world.machine(leader).breaks = () => true;
  await world.propose(leader, 30);
  await world.cleaned(others, 15);
  await cluster.waitForConvergence();
  // Let all disks learn what is chosen.
  await cluster.advance(1_000);
  for (const nodeId of [1, 2, 3]) cluster.crash(nodeId);
  cluster.disk(leader).damage(0, 10);
  const boot = (nodeId: number): Promise<unknown> =>
    cluster.boot(nodeId, { masterPriority: nodeId === leader ? 10 : 0 });
  await cluster.complete(Promise.all([1, 2, 3].map(boot)));
  await cluster.until('another node to lead', () => others.includes(cluster.leaderOf(0)?.nodeId ?? 0));
  await cluster.complete(cluster.leaderOf(0)?.read(0, LOG, undefined) ?? Promise.reject(new Error('nobody')));
  expect(cluster.node(leader).status().groups[0]).toMatchObject({ state: 'joining', executedUpTo: 9 });
  await world.expectEqual();
});

test('the others delete their logs even if the machine of that node never finishes loading', async () => {
  let hangs = false;
  class Hanging extends LogMachine {
    override async loadSnapshot(groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
      if (hangs) await new Promise(() => {});
      await super.loadSnapshot(groupIdx, bytes);
    }
  }
  world = await CheckpointCluster.start({}, () => new Hanging());
  const { cluster } = world;
  world.machine(3).breaks = () => true;
  await world.propose(1, 30);
  await world.cleaned([1, 2], 15);
  await cluster.waitForConvergence();
  cluster.crash(3);
  cluster.disk(3).damage(0, 10);
  hangs = true;
  const node = await world.boot(3);
  await cluster.until(
    'node 3 to load',
    () => node.status().groups[0]?.checkpoints?.receiving === 'installing',
  );
  await world.propose(1, 100);
  await world.cleaned([1, 2], 100);
  expect(node.status().groups[0]).toMatchObject({ state: 'joining', executedUpTo: 9 });
});
