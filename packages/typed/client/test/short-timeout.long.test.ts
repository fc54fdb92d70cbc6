/** A client follows a cluster with a short election timeout, and still bears with a slow link. The times are virtual. */

import { expect, test } from '@jest/globals';
import { decodeClientFrame } from '@gaios/proto/client';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, stateMachines, upTo } from '@gaios/test-harness/journal';

const start = async (prepare?: (cluster: TestCluster) => void) => {
  const tuning = { electionTimeoutMs: 250, heartbeatIntervalMs: 25 };
  const cluster = await TestCluster.start({ stateMachines, clients: {}, node: { tuning } });
  const leader = cluster.leaderOf(0)!.nodeId;
  const without = (nodeId: number) => cluster.nodeIds.filter((each) => each !== nodeId);
  prepare?.(cluster);
  const journal = (await cluster.connect({ via: [leader] })).machine(Journal);
  await cluster.complete(journal.echo(0));
  const sent = { hellos: 0, pings: 0, requests: 0 };
  cluster.clientNetwork.observe = ({ to, frame }) => {
    if (to !== 'node') return;
    const { hello, ping, requests } = decodeClientFrame(frame);
    sent.hellos += hello ? 1 : 0;
    sent.pings += Number(ping);
    sent.requests += requests.length;
  };
  const isolate = (nodeId: number) => cluster.partition([[nodeId], without(nodeId)], { silent: true });
  const freeze = (nodeId: number) => {
    isolate(nodeId);
    cluster.clientNetwork.block(nodeId);
  };
  return { cluster, leader, follower: without(leader)[0], journal, sent, isolate, freeze };
};

test.each(['freezes', 'crashes'])(
  'calls go on, once and in order, soon after the leader %s',
  async (fault) => {
    const { cluster, leader, journal, freeze } = await start();
    if (fault === 'freezes') freeze(leader);
    else cluster.crash(leader);
    await cluster.complete(Promise.all(upTo(5).map((n) => journal.append(n))), 400);
    expect(await cluster.complete(journal.entries())).toEqual(upTo(5));
  },
);

test('leaves a follower that freezes', async () => {
  const { cluster, leader, follower, freeze } = await start();
  cluster.clientNetwork.block(leader);
  const journal = (await cluster.connect({ via: [follower] })).machine(Journal);
  await cluster.complete(journal.echo(0));
  freeze(follower);
  expect(await cluster.complete(journal.append(1), 400)).toBe(1);
});

test('a client that only watches pings four times a second, and still follows', async () => {
  const { cluster, leader, follower, journal, sent, freeze } = await start();
  const next = journal.watch().next();
  await cluster.advance(1_000);
  expect(sent.pings).toBeLessThanOrEqual(4);
  freeze(leader);
  void cluster.node(follower).machine(Journal).append(7);
  expect(await cluster.complete(next, 500)).toMatchObject({ value: { event: 7 } });
});

test('watchers ask ever more rarely while there is no quorum', async () => {
  const { cluster, leader, journal, sent } = await start();
  const watchers = [journal.watch(), journal.live('entries')];
  await cluster.complete(watchers[1].next());
  for (const each of watchers) void each.next();
  await cluster.advance(100);
  for (const nodeId of cluster.nodeIds) if (nodeId !== leader) cluster.crash(nodeId);
  sent.requests = 0;
  await cluster.advance(1_500);
  expect(sent.requests).toBeGreaterThan(watchers.length);
  expect(sent.requests).toBeLessThanOrEqual(12 * watchers.length);
});

test.each([false, true])(
  'repeats nothing when its link turns slow (a follower is cut off: %s)',
  async (isCut) => {
    const { cluster, leader, follower, journal, sent, isolate } = await start();
    if (isCut) isolate(follower);
    cluster.clientNetwork.block(leader);
    const call = journal.append(1);
    await cluster.advance(1_200);
    cluster.clientNetwork.heal();
    expect(await cluster.complete(call)).toBe(1);
    expect(sent.requests).toBe(1);
  },
);

test('dials no other node over a link that is always slow', async () => {
  const { cluster, journal, sent } = await start(({ clientNetwork }) => (clientNetwork.delayMs = [200, 200]));
  for (const n of upTo(5)) await cluster.complete(journal.append(n));
  expect(sent).toMatchObject({ hellos: 0, requests: 5 });
});
