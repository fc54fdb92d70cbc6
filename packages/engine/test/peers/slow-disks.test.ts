/** A node stands aside for its disk only if the others do better without it. */

import { expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import type { Node } from '../../../node/src/engine.ts';

class Counter extends StateMachine<number> {
  readonly smId = 1;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  override query(): number {
    return this.#count;
  }
}

const start = async () => {
  const cluster = await TestCluster.start({ stateMachines: () => [new Counter()] });
  const leader = cluster.leaderOf(0)!;
  const add = (node: Node, timeoutMs = 10_000) =>
    cluster.complete(node.propose(0, Uint8Array.of(1), 1, { timeoutMs }));
  await add(leader);
  const slow = (nodes: readonly Node[], ms: number): void => {
    for (const { nodeId } of nodes) cluster.disk(nodeId).delayMs = () => ms;
  };
  const downs: string[] = [];
  for (const node of cluster.nodes)
    node.on('peerDown', ({ nodeId, reason }) => downs.push(`${nodeId}: ${reason}`));
  return { cluster, leader, others: cluster.nodes.filter((node) => node !== leader), add, slow, downs };
};

const namedBy = (node: Node): number[] =>
  node
    .status()
    .notices.flatMap((line) => /^the disk of node (\d) is slow/.exec(line)?.slice(1).map(Number) ?? []);

test('if all disks are slow, the leader stays, reads do not wait, and the status names the disks', async () => {
  const { cluster, leader, others, add, slow, downs } = await start();
  slow(cluster.nodes, 6_000);
  const adding = leader.propose(0, Uint8Array.of(1), 1, { timeoutMs: 30_000 });
  await cluster.advance(5_800);
  expect(await cluster.complete(others[0].read(0, 1, undefined), 100)).toMatchObject({ result: 1 });
  expect(namedBy(leader)).toEqual([1, 2, 3]);
  expect(leader.readiness().reasons).toMatchObject([{ code: 'DISK_SLOW' }]);
  expect(cluster.nodes.map((node) => node.readiness({ forTraffic: true }).reasons)).toEqual([[], [], []]);
  await cluster.complete(adding);
  slow(cluster.nodes, 1);
  await add(leader, 30_000);
  await cluster.advance(15_000);
  expect([downs, cluster.leaderOf(0)?.nodeId, namedBy(leader)]).toEqual([[], leader.nodeId, []]);
});

test('a slow disk that the quorum needs stays in it', async () => {
  const { cluster, leader, others, add, slow, downs } = await start();
  cluster.crash(others[0].nodeId);
  await cluster.advance(2_000);
  downs.length = 0;
  slow([others[1]], 2_000);
  for (let i = 0; i < 3; i++) await add(leader);
  expect(downs).toEqual([]);
});

test('a leader whose disk hangs gives way to disks that are only slow, and its peers say why', async () => {
  const { cluster, leader, others, add, slow, downs } = await start();
  slow(others, 1_500);
  cluster.disk(leader.nodeId).hang();
  leader.propose(0, Uint8Array.of(1), 1).catch(() => {});
  for (let i = 0; i < 8; i++) await add(others[0], 30_000);
  expect(cluster.leaderOf(0)?.nodeId).not.toBe(leader.nodeId);
  expect(new Set(downs)).toEqual(
    new Set([`${leader.nodeId}: its disk is slow, so it has stopped sending heartbeats`]),
  );
  expect(namedBy(others[0])).toContain(leader.nodeId);
});

test('slow disks elect a leader', async () => {
  const { cluster, leader, others, add, slow } = await start();
  slow(others, 2_000);
  cluster.crash(leader.nodeId);
  await expect(add(others[0], 3_000)).rejects.toThrow(/no leader is known .*slow disks: \d/);
  expect(await add(others[0], 20_000)).toMatchObject({ result: 2 });
});
