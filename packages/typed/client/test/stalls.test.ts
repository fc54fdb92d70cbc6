/** What a client is told when a handler stalls its replica, as one does that runs out of stack. */

import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, upTo } from '@gaios/test-harness/journal';

const start = async () => {
  const broken = new Set<number>();
  class Fragile extends Journal {
    nodeId = 0;
    arm = this.command((at) => this.alarm.set('a', at.nowMs + 100));
    risky = this.command(() => this.risk());
    alarm = this.timer(() => this.risk());
    risk() {
      if (broken.has(this.nodeId)) this.risk();
    }
  }
  const cluster = await TestCluster.start({
    clients: {},
    stateMachines: (_, nodeId) => [Object.assign(new Fragile(), { nodeId })],
  });
  const leader = cluster.leaderOf(0)!.nodeId;
  const journal = (await cluster.connect({ via: [leader] })).machine(Fragile);
  const watched = journal
    .watch()
    .next()
    .catch((error) => error);
  await cluster.complete(journal.echo(0));
  const failure = (call: Promise<unknown>, withinMs = 3_000) =>
    cluster.complete(
      call.catch((error) => error),
      withinMs,
    );
  return { cluster, leader, broken, journal, watched, failure };
};

const stalled = { code: 'GROUP_STALLED', message: expect.stringContaining('call stack') };

test('a timer that stalls every replica fails calls and watchers, until the code is corrected', async () => {
  const { cluster, broken, journal, watched, failure } = await start();
  for (const nodeId of cluster.nodeIds) broken.add(nodeId);
  await cluster.complete(journal.arm());
  expect(await failure(watched, 6_000)).toMatchObject(stalled);
  expect(await failure(journal.append(1), 10)).toMatchObject({ ...stalled, outcome: 'not-executed' });
  await cluster.advance(5_000);
  expect(await failure(journal.entries())).toMatchObject(stalled);
  broken.clear();
  await cluster.close();
  await cluster.startAll();
  expect(await cluster.complete(journal.append(2))).toBe(1);
});

test('the command that stalls the group has an unknown outcome, also while a node is down', async () => {
  const { cluster, leader, broken, journal, failure } = await start();
  for (const nodeId of cluster.nodeIds) broken.add(nodeId);
  cluster.crash(cluster.nodeIds.find((nodeId) => nodeId !== leader)!);
  expect(await failure(journal.risky(), 3_500)).toMatchObject({
    ...stalled,
    outcome: 'unknown',
    retryable: false,
  });
});

test('a client goes on while one replica is not stalled', async () => {
  const { cluster, leader, broken, journal, watched } = await start();
  broken.add(leader).add(cluster.nodeIds.find((nodeId) => nodeId !== leader)!);
  await cluster.complete(journal.risky(), 3_000);
  await cluster.advance(6_000);
  for (const n of upTo(10)) {
    expect(await cluster.complete(journal.append(n))).toBe(n + 1);
    await cluster.advance(400);
  }
  expect(await watched).toMatchObject({ value: { event: 0 } });
});
