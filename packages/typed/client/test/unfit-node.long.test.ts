/** A node whose own calls cannot succeed says so to probes, and sends clients elsewhere. */

import { randomBytes } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, stateMachines } from '@gaios/test-harness/journal';

test('a node whose disk hangs is not ready, and a first call does not wait there', async () => {
  const cluster = await TestCluster.start({ stateMachines, clients: {} });
  const leader = cluster.leaderOf(0)!;
  const sick = cluster.node((leader.nodeId % 3) + 1);
  const codes = () =>
    [{}, { forTraffic: true }].flatMap((how) => sick.readiness(how).reasons.map(({ code }) => code));
  cluster.disk(sick.nodeId).hang();
  await cluster.complete(leader.machine(Journal).echo(1));
  await cluster.advance(2000);
  expect(codes()).not.toContain('DISK_SLOW');
  await cluster.advance(4000);
  expect(codes().filter((code) => code === 'DISK_SLOW')).toHaveLength(2);
  const client = await cluster.connect({ via: [sick.nodeId] });
  expect(await cluster.complete(client.machine(Journal).echo(2), 1000)).toBe(2);
});

test('a first call does not wait at a node that is receiving a checkpoint', async () => {
  const tuning = { holdLogCount: 0, cleanSettleMs: 0, checkpointSendBytes: 65_536 };
  const cluster = await TestCluster.start({ stateMachines, clients: {}, node: { tuning } });
  cluster.crash(3);
  await cluster.complete(cluster.node(1).machine(Journal).append(randomBytes(900_000)));
  for (const nodeId of [1, 2]) await cluster.complete(cluster.node(nodeId).checkpoint(0));
  await cluster.advance(15_000);
  const joining = await cluster.restart(3);
  await cluster.advance(2000);
  const client = await cluster.connect({ via: [3] });
  expect(await cluster.complete(client.machine(Journal).echo(2), 1000)).toBe(2);
  expect(joining.status().groups[0]).toMatchObject({ state: 'joining', leader: cluster.leaderOf(0)!.nodeId });
});
