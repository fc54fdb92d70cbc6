/** Clients that have one address for all nodes. */

import { describe, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, stateMachines, upTo } from '@gaios/test-harness/journal';

/** `route` names the node for the dial with each number. It gets the nodes, the leader first. */
const start = async (route: (nodeIds: number[], dial: number) => number, advertise?: string) => {
  const cluster = await TestCluster.start({ stateMachines, clients: { advertise } });
  const { clientNetwork } = cluster;
  const leader = cluster.leaderOf(0)!.nodeId;
  const nodeIds = [leader, ...cluster.nodeIds.filter((nodeId) => nodeId !== leader)];
  const [address, open] = [clientNetwork.urlOf(9), clientNetwork.opener('client')];
  const seen = { dials: 0 };
  // What the nodes advertise of themselves cannot be reached.
  clientNetwork.opener = () => (url, handlers) =>
    open(url.startsWith(address) ? clientNetwork.urlOf(route(nodeIds, seen.dials++)) : address, handlers);
  const connect = async () => (await cluster.connect({ via: [9] })).machine(Journal);
  const cutOff = () => cluster.partition([[leader], nodeIds.slice(1)], { silent: true });
  const freeze = () => {
    cutOff();
    clientNetwork.block(leader);
  };
  return { cluster, nodeIds, seen, connect, cutOff, freeze };
};

/** It takes the first node for healthy a little longer. */
const stubborn = (nodeIds: number[], dial: number) => nodeIds[dial < 4 ? 0 : dial % 3];

describe.each([
  ['the balancer', 'node-9:7300'],
  ['themselves', undefined],
])('when the nodes advertise %s', (_, advertise) => {
  test.each(['cutOff', 'freeze'] as const)('calls and watchers leave their node after %s', async (fault) => {
    const scene = await start(stubborn, advertise);
    const journal = await scene.connect();
    const watcher = journal.watch();
    await scene.cluster.complete(journal.echo(0));
    scene[fault]();
    const calls = Promise.all([watcher.next(), ...upTo(5).map((n) => journal.append(n))]);
    expect(await scene.cluster.complete(calls, 4_000)).toMatchObject([
      { value: { event: 0 } },
      1,
      2,
      3,
      4,
      5,
    ]);
  });
});

test('connect gets past a frozen node', async () => {
  const { cluster, connect, freeze } = await start((nodeIds, dial) => nodeIds[dial % 3]);
  freeze();
  const startMs = cluster.clock.monotonicMs();
  await connect();
  expect(cluster.clock.monotonicMs() - startMs).toBeLessThan(2_000);
});

test('a client dials once while all is well, and ever more rarely in an outage', async () => {
  const { cluster, seen, connect, cutOff } = await start(([first]) => first, 'node-9:7300');
  const journal = await connect();
  const next = journal.watch().next();
  await cluster.advance(5_000);
  expect(seen.dials).toBe(1);
  cutOff();
  await cluster.advance(30_000);
  expect(seen.dials).toBeGreaterThan(5);
  expect(seen.dials).toBeLessThan(25);
  cluster.heal();
  await cluster.complete(Promise.all([journal.append(1), next]));
});
