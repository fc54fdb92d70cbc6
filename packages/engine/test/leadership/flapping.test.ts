/** A leader whose links break and return again and again. */

import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';

test('a leader keeps the lead through one short cut, and gives it up if the cuts go on', async () => {
  const cluster = await TestCluster.start({ node: { balanceMasters: false } });
  const leaderId = () => cluster.leaderOf(0)?.nodeId;
  const first = leaderId();
  const flap = async (): Promise<void> => {
    cluster.partition([cluster.nodeIds.filter((nodeId) => nodeId !== first)]);
    await cluster.advance(100);
    cluster.heal();
    await cluster.advance(300);
  };
  await flap();
  expect(leaderId()).toBe(first);
  for (let i = 0; i < 8; i++) await flap();
  expect(cluster.nodeIds.filter((nodeId) => nodeId !== first)).toContain(leaderId());
  await cluster.close();
});
