/** What an interrupted transfer has left goes when no transfer will continue it. It may be as large as the state. */

import { afterEach, expect, test } from '@jest/globals';
import { CheckpointCluster } from '@gaios/test-harness/checkpoint-cluster';

const sideOf = (groupIdx: number) => `/checkpoints/${groupIdx}/.receiving`;

let world: CheckpointCluster;

afterEach(() => world.close());

const hasPartial = (groupIdx = 0) =>
  world.cluster
    .volume(3)
    .paths()
    .some((path) => path.startsWith(sideOf(groupIdx)));

const leavePartial = async (manifest: Uint8Array, groupIdx = 0) => {
  const side = sideOf(groupIdx);
  const files = world.cluster.volume(3).open();
  await files.makeFolder(side);
  const file = await files.open(`${side}/manifest`, 'create');
  await file.write(manifest, 0);
  await file.sync();
  await file.close();
  for (const folder of [side, `/checkpoints/${groupIdx}`, '/checkpoints']) await files.syncFolder(folder);
};

test('a partial checkpoint stays while it may help, and goes once the log has led past it', async () => {
  world = await CheckpointCluster.start({ node: { tuning: { holdLogCount: 10_000 } } });
  const { cluster } = world;
  await cluster.stop(3);
  await world.propose(1, 5);
  const { id, instanceId } = await cluster.complete(cluster.node(1).checkpoint(0));
  const source = await cluster.volume(1).open().open(`/checkpoints/0/${id}/manifest`, 'read');
  const manifest = new Uint8Array(await source.size());
  for (let at = 0; at < manifest.length;) at += await source.read(manifest.subarray(at), at);
  await leavePartial(manifest);

  cluster.partition([[1, 2], [3]]);
  await cluster.restart(3);
  await cluster.advance(5_000);
  expect(cluster.node(3).status().groups[0]?.executedUpTo).toBeLessThan(instanceId);
  expect(hasPartial()).toBe(true);
  cluster.heal();
  await cluster.until('it is gone', () => !hasPartial());
  expect(world.said(3, 'checkpointInstalled')).toEqual([]);
});

test('one without a whole manifest goes at the start', async () => {
  world = await CheckpointCluster.start();
  await world.cluster.stop(3);
  await leavePartial(new Uint8Array(3));
  expect(hasPartial()).toBe(true);
  await world.cluster.restart(3);
  await world.cluster.until('it is gone', () => !hasPartial());
});

test('one of a group that has no log on the node goes if the node is not a member', async () => {
  world = await CheckpointCluster.start();
  const { cluster } = world;
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1], kind: '' }));
  await cluster.stop(3);
  await leavePartial(new Uint8Array(3), 1);
  expect(hasPartial(1)).toBe(true);
  await cluster.restart(3);
  await cluster.until('it is gone', () => !hasPartial(1));
});
