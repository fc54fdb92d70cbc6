/**
 * A new node whose options name the present members, while its log begins with former ones, who are all gone. Until the
 * node has learned the whole log, none of the members that it reads there can help it.
 */

import { afterEach, beforeEach, test } from '@jest/globals';
import { CheckpointCluster, LOG } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

let world: CheckpointCluster;

/** Node 1 bootstrapped the group and was replaced by node 2. Node 3 has learned a part of the log. */
beforeEach(async () => {
  const tuning = { checkpointEveryInstances: 0, checkpointKeep: 1, learnWindowBytes: 1024 * 1024 };
  world = await CheckpointCluster.start({ voters: 1, diskMs: [20, 20], node: { tuning } });
  const { cluster } = world;
  for (let i = 0; i < 250; i++)
    await cluster.complete(cluster.node(1).propose(0, text(`${i}`.padEnd(20_000, '.')), LOG));
  await cluster.addNode(2);
  await cluster.complete(cluster.node(1).changeMember(0, 1, { nodeId: 2, address: cluster.addressOf(2) }));
  await cluster.retire(1);
  await cluster.waitForLeaders();
  await cluster.complete(cluster.node(2).addLearner(0, 3, cluster.addressOf(3)));
  world.watch(await cluster.addNode(3));
  const executedUpTo = (): number => cluster.node(3).status().groups[0]?.executedUpTo ?? 0;
  await cluster.until('node 3 has begun to learn', () => executedUpTo() > 0);
  if (executedUpTo() > 200) throw new Error('it has learned too much already');
});

afterEach(() => world.close());

test('a late joiner continues to learn after more than a minute without its peers', async () => {
  world.cluster.partition([[2], [3]]);
  await world.cluster.advance(70_000);
  world.cluster.heal();
  await world.expectEqual();
});

test('a late joiner continues to learn after a restart', async () => {
  await world.cluster.restart(3);
  await world.expectEqual();
});

test('a late joiner asks its peers for a checkpoint when the log that it lacks is deleted', async () => {
  const { cluster } = world;
  cluster.partition([[2], [3]]);
  await cluster.advance(1_000);
  await cluster.complete(cluster.node(2).checkpoint(0));
  await world.cleaned([2], 250);
  cluster.heal();
  await cluster.until('node 3 has a checkpoint', () => world.said(3, 'checkpointInstalled').length > 0);
  await world.expectEqual();
});
