/** The comparison of replicas whose databases are ahead of the executed log. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Bench, bytes, SM_ID, type Numbers } from './support/numbers.ts';

const bench = new Bench();
let cluster: TestCluster;

afterEach(async () => {
  await cluster.close();
  bench.end();
});

test('a round ignores that a database already contains a part of its instance', async () => {
  const folders = new Map([1, 2, 3].map((nodeId) => [nodeId, bench.folder()]));
  const machines = new Map<number, Numbers>();
  cluster = await TestCluster.start({
    node: { tuning: { compareIntervalMs: 1 } },
    stateMachines: (_groupIdx, nodeId) => {
      machines.get(nodeId)?.close();
      const machine = bench.open(folders.get(nodeId));
      machines.set(nodeId, machine);
      return [machine];
    },
  });
  const stalled: unknown[] = [];
  // The leader asks for a round after an operation, and the next operation may be in the same instance.
  const leader = cluster.leaderOf(0)?.nodeId ?? 0;
  const follower = leader === 1 ? 2 : 1;
  for (let round = 0; round < 5; round++) {
    for (let i = 0; i < 5; i++)
      await cluster.complete(cluster.node(leader).propose(0, bytes('add key 1'), SM_ID));
    const count = (nodeId: number): number => machines.get(nodeId)?.count() ?? 0;
    await cluster.until('the follower to have it', () => count(follower) === count(leader));
    const node = await cluster.restart(follower);
    node.on('stalled', (event) => void stalled.push(event));
    await cluster.advance(500);
    expect(node.status().groups[0]).toMatchObject({ state: 'running' });
  }
  expect(stalled).toEqual([]);
});
