/** What an interrupted transfer has left goes when no transfer will continue it. It may be as large as the state. */

import { afterEach, expect, test } from '@jest/globals';
import { CheckpointCluster } from '../../../node/test/checkpoint-cluster.ts';

const SIDE = '/checkpoints/0/.receiving';

let world: CheckpointCluster;

afterEach(() => world.close());

const hasPartial = () =>
  world.cluster
    .volume(3)
    .paths()
    .some((path) => path.startsWith(SIDE));

const leavePartial = async (manifest: Uint8Array) => {
  const files = world.cluster.volume(3).open();
  await files.makeFolder(SIDE);
  const file = await files.open(`${SIDE}/manifest`, 'create');
  await file.write(manifest, 0);
  await file.sync();
  await file.close();
  for (const folder of [SIDE, '/checkpoints/0', '/checkpoints']) await files.syncFolder(folder);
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
