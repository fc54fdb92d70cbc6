/** Before a node has told a handle the members of its machine, a lone parameter may be the argument or the options. */

import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, stateMachines } from '@gaios/test-harness/journal';

const start = async () => {
  const cluster = await TestCluster.start({ stateMachines, clients: {} });
  cluster.clientNetwork.delayMs = [10, 10];
  const journal = (await cluster.connect({ via: [1] })).machine(Journal);
  const failure = (call: Promise<unknown>, withinMs: number) =>
    cluster.complete(
      call.catch((error) => error),
      withinMs,
    );
  const cutOff = () => cluster.nodeIds.forEach((nodeId) => cluster.clientNetwork.block(nodeId));
  return { cluster, journal, failure, cutOff };
};

test('an argument that looks like options does not shorten its call, even in an outage', async () => {
  const { cluster, journal, cutOff } = await start();
  cutOff();
  const calls = Promise.all([journal.echo({ timeoutMs: 5 }), journal.mirror({ timeoutMs: 5 })]);
  calls.catch(() => {});
  await cluster.advance(3_000);
  cluster.clientNetwork.heal();
  expect(await cluster.complete(calls)).toEqual([{ timeoutMs: 5 }, { timeoutMs: 5 }]);
});

test('a command whose time has passed when the members arrive is not sent', async () => {
  const { journal, failure } = await start();
  const error = await failure(journal.refuse({ timeoutMs: 5 }), 25);
  expect(error).toMatchObject({ code: 'TIMEOUT', outcome: 'not-executed' });
});

test('options hold from the start if they cannot be the argument', async () => {
  const { journal, failure, cutOff } = await start();
  cutOff();
  const { signal } = new AbortController();
  for (const call of [
    () => journal.append(1, { timeoutMs: 100 }),
    () => journal.entries({ timeoutMs: 100, signal }),
  ])
    expect(await failure(call(), 101)).toMatchObject({ code: 'TIMEOUT' });
});

test('a timeout holds while the group has no quorum', async () => {
  const { cluster, journal, failure } = await start();
  cluster.crash(2);
  cluster.crash(3);
  await failure(cluster.node(1).readBarrier(0), 20_000);
  expect(await failure(journal.entries({ timeoutMs: 500 }), 501)).toMatchObject({ code: 'NO_QUORUM' });
});
