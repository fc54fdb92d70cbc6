/** A voter returns, and the other nodes of the majority have joined while it was down. */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { CheckpointCluster } from '@gaios/test-harness/checkpoint-cluster';

/** Five election timeouts. */
const SOON_MS = 5_000;

let world: CheckpointCluster;

afterEach(() => world.close());

const start = async (checkpointEveryInstances = 0): Promise<void> => {
  world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances } } });
  await world.propose(3, 1);
  await world.cluster.stop(3);
};

const replaceTwoByFour = async (): Promise<void> => {
  const { cluster } = world;
  await cluster.addNode(4);
  await cluster.complete(cluster.node(1).changeMember(0, 2, { nodeId: 4, address: cluster.addressOf(4) }));
  await cluster.stop(2);
};

const expectServing = async (nodeIds: readonly number[]): Promise<void> => {
  const startMs = world.cluster.clock.monotonicMs();
  for (const nodeId of nodeIds) await world.propose(nodeId, 1);
  expect(world.cluster.clock.monotonicMs() - startMs).toBeLessThan(SOON_MS);
  await world.expectEqual();
};

test('it lets in the node that has replaced another', async () => {
  await start();
  await replaceTwoByFour();
  world.cluster.crash(1);
  await world.boot(3);
  await expectServing([4, 3]);
});

test('it lets in the nodes by which three have grown to five', async () => {
  await start();
  const { cluster } = world;
  for (const nodeId of [4, 5]) {
    await cluster.addNode(nodeId);
    await cluster.complete(cluster.node(1).addMember(0, nodeId, cluster.addressOf(nodeId)));
  }
  for (const nodeId of [1, 2]) cluster.crash(nodeId);
  await world.boot(3);
  await expectServing([5, 4, 3]);
});

test('it gets a checkpoint from a new member that cannot lead without it', async () => {
  await start(20);
  const { cluster } = world;
  // Its new disk is bound, but it does not learn that, and so it gives nobody its vote.
  const versionAt = (nodeId: number): number => cluster.node(nodeId).showMembership(0).version;
  const before = versionAt(1);
  const { chosenUpTo } = cluster.node(1).status().groups[0];
  cluster.loseDisk(3);
  cluster.network.filter = ({ to, payload }) =>
    to !== 3 || !decodePayload(payload).messages?.some(({ message }) => message.chosenUpTo > chosenUpTo);
  await world.boot(3);
  await cluster.until('the disk is bound', () => versionAt(1) > before);
  expect(versionAt(3)).toBeLessThanOrEqual(before);
  cluster.crash(3);
  cluster.network.filter = undefined;
  await replaceTwoByFour();
  await world.propose(4, 50);
  await world.cleaned([4], 10);
  world.cluster.crash(1);
  await world.boot(3);
  await expectServing([4]);
  expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
});

test('a node that was removed while it was down is not let in, although the options of a node without a quorum name it', async () => {
  await start();
  const { cluster } = world;
  await cluster.complete(cluster.node(1).removeMember(0, 3));
  await cluster.stop(2);
  await cluster.restart(1);
  const ups: number[] = [];
  cluster.node(1).on('peerUp', ({ peer }) => void ups.push(peer.nodeId));
  await world.boot(3);
  await cluster.advance(SOON_MS);
  expect(ups).toEqual([]);
});
