/** The comparison of replicas whose databases rightly differ. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Bench, bytes, Numbers, SM_ID } from './support/numbers.ts';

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

test('a step that fills a new table with AUTOINCREMENT is no fork, wherever it has run', async () => {
  const folders = new Map([1, 2, 3].map((nodeId) => [nodeId, bench.folder()]));
  const machines = new Map<number, Numbers>();
  const steps = [
    'CREATE TABLE done (id INTEGER PRIMARY KEY AUTOINCREMENT, at INTEGER, text TEXT)',
    'CREATE TABLE numbers (key TEXT PRIMARY KEY, number INTEGER)',
  ];
  cluster = await TestCluster.start({
    stateMachines: (_groupIdx, nodeId) => {
      machines.get(nodeId)?.close();
      return [
        machines.set(nodeId, new Numbers({ directory: folders.get(nodeId)! }, [...steps])).get(nodeId)!,
      ];
    },
  });
  await cluster.complete(cluster.node(1).propose(0, bytes('add key 1'), SM_ID));
  await cluster.advance(1_000);
  steps.push('CREATE TABLE roles (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO roles VALUES (1)');
  // This node runs the step before the operation, and the others run it afterwards.
  folders.set(3, bench.folder());
  for (const nodeId of [1, 2, 3]) await cluster.restart(nodeId);
  await cluster.complete(cluster.node(1).propose(0, bytes('add key 1'), SM_ID));
  await cluster.advance(60_000);
  await cluster.complete(cluster.node(1).checkpoint(0));
  await cluster.advance(10_000);
  expect(cluster.node(3).status().groups[0]?.forks ?? []).toEqual([]);
  expect((await cluster.complete(cluster.node(3).read(0, SM_ID, 'key'))).result).toBe(2);
});
