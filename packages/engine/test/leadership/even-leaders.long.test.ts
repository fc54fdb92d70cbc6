/** Where the leaders are with the default options. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';

let cluster: TestCluster;
afterEach(() => cluster.close());

/** The default of a node, in place of that of a `TestCluster`. */
const start = async (groupCount: number) => (cluster = await TestCluster.start({ groupCount }));

const shares = () =>
  cluster.nodes.map((node) => node.status().groups.filter(({ leader }) => leader === node.nodeId).length);

const restartAll = async (pauseMs: number) => {
  for (const nodeId of [1, 2, 3]) {
    await cluster.stop(nodeId);
    await cluster.restart(nodeId);
    await cluster.waitForLeaders();
    await cluster.advance(pauseMs);
  }
  await cluster.advance(20_000);
};

test.each([500, 6_000])('the leaders are even after a rolling restart with pauses of %i ms', async (ms) => {
  await start(16);
  await restartAll(ms);
  expect(shares()).toEqual([6, 5, 5]);
});

test('so are those of groups that were created later', async () => {
  await start(1);
  for (let groupIdx = 1; groupIdx <= 6; groupIdx++)
    await cluster.complete(cluster.node(1).createGroup({ groupIdx, kind: '' }));
  await restartAll(500);
  expect(shares().toSorted((a, b) => a - b)).toEqual([2, 2, 3]);
});

test('a single group stays with its leader', async () => {
  await start(1);
  // Node 1 comes first in the order of group 0.
  await cluster.stop(1);
  await cluster.advance(5_000);
  const { nodeId } = cluster.leaderOf(0)!;
  await cluster.restart(1);
  await cluster.advance(20_000);
  expect(cluster.leaderOf(0)!.nodeId).toBe(nodeId);
});
