/** An upgrade that cannot finish takes no backups away. */

import { Writable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { TestCluster } from '@gaios/testkit/cluster';
import { keepClusterVersion, speakAsLastRelease } from '../../../../verify/src/harness/last-release.ts';

const newCluster = () =>
  new TestCluster({ groupCount: 2, learners: 1, stateMachines: () => [new LogMachine(LOG)] });

/** Expects a whole backup that has a write to each group, while the cluster stays at version 2. */
const expectBackup = async (cluster: TestCluster) => {
  const node = cluster.node(1);
  const written = [];
  for (const groupIdx of [0, 1])
    written.push(await cluster.complete(node.propose(groupIdx, Buffer.from('a'), LOG)));
  const to = new Writable({ write: (_piece, _encoding, done) => done() });
  const { checkpoints } = await cluster.complete(node.backup({ to }));
  expect(checkpoints.map(({ instanceId }, at) => instanceId >= written[at].instanceId)).toEqual([true, true]);
  expect(node.status().groups.map(({ clusterVersion }) => clusterVersion)).toEqual([2, 2]);
  await cluster.close();
};

test.each([
  ['a voter', 3, false],
  ['a dead learner', 4, true],
])('a backup works while %s has the last release', async (_, oldNodeId, isDead) => {
  const cluster = newCluster();
  speakAsLastRelease(cluster.network, (nodeId) => nodeId === oldNodeId);
  await cluster.startAll();
  await cluster.advance(5000);
  if (isDead) await cluster.stop(oldNodeId);
  await cluster.advance(10_000);
  await expectBackup(cluster);
});

test('a backup works on data of cluster version 1, although a learner has died before the upgrade', async () => {
  const upgrade = keepClusterVersion(1);
  const cluster = newCluster();
  await cluster.startAll();
  await cluster.advance(5000);
  for (const nodeId of [4, 3, 2, 1]) await cluster.stop(nodeId);
  upgrade();
  await cluster.complete(Promise.all([1, 2, 3].map((nodeId) => cluster.boot(nodeId))));
  await expectBackup(cluster);
});
