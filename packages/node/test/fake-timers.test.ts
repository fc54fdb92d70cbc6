/** A node and a client keep working, and close, while an application's test fakes the timers. */

import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, jest, test } from '@jest/globals';
import { freePort } from '../../../test/support/ports.ts';

// Before the imports, as with Jest's option `fakeTimers.enableGlobally`.
jest.useFakeTimers();
const { connect } = await import('../../typed/client/src/index.ts');
const { MapMachine, ReplicatedMap } = await import('../../typed/recipes/src/index.ts');
const { TestCluster } = await import('@gaios/testkit/cluster');
const { closeAll, closesLater, runAlone } = await import('@gaios/test-harness/alone');

const token = 'a token of more than sixteen bytes';
const stateMachines = () => [new MapMachine()];

afterEach(async () => {
  jest.useFakeTimers();
  await closeAll();
  jest.restoreAllMocks();
});

const start = async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const node = await runAlone({ stateMachines, clients: { address, token } });
  const client = await connect(address, { token });
  closesLater(() => client.close());
  return { node, client, map: new ReplicatedMap(client) };
};

test('calls succeed under fake timers, and after them', async () => {
  const { map } = await start();
  await map.set('during', 1);
  jest.useRealTimers();
  await map.set('after', 2);
  expect([await map.get('during'), await map.get('after')]).toMatchObject([{ value: 1 }, { value: 2 }]);
});

test('durations pass in real time, even if the clock of node:perf_hooks is replaced', async () => {
  const { node, map } = await start();
  jest.spyOn(performance, 'now').mockReturnValue(0);
  await map.set('key', 1, { ttlMs: 50 });
  while ((await map.get('key')) !== undefined) await sleep(10);
  await node.close();
  await expect(map.get('key', { timeoutMs: 100 })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});

test('a date expires by the faked time of day', async () => {
  const { map } = await start();
  await map.set('key', 1, { expiresAt: Date.now() + 3_600_000 });
  expect(await map.get('key')).toMatchObject({ value: 1 });
  jest.advanceTimersByTime(7_200_000);
  await map.set('other', 1);
  expect(await map.get('key')).toBeUndefined();
});

test('a TestCluster runs on its own clock', async () => {
  const cluster = await TestCluster.start({ stateMachines });
  closesLater(() => cluster.close());
  const map = new ReplicatedMap(cluster.node(1));
  await cluster.complete(map.set('key', 1));
  expect(await cluster.complete(map.get('key'))).toMatchObject({ value: 1 });
});
