/** What a holder of a lease needs: calls that pass bulk work, and a last word before closing. */

import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, stateMachines } from '@gaios/test-harness/journal';

const start = () => TestCluster.start({ stateMachines, clients: {} });
const endOf = (call: Promise<unknown>) => call.catch((error) => error.code);

test('an urgent call passes a full session and a full connection', async () => {
  const cluster = await start();
  const client = await cluster.connect();
  cluster.clientNetwork.bytesPerMs = 1_000;
  const bulk = new Uint8Array(50_000);
  for (let count = 0; count < 100; count++) void endOf(client.machine(Journal).append(bulk));
  await cluster.advance(200);
  const position = await cluster.complete(client.machine(Journal, { urgent: true }).append('renewal'), 100);
  expect(position).toBeLessThan(10);
  expect(() => client.machine(Journal, { urgent: 'yes' })).toThrow('urgent must be true or false');
});

test.each(['node', 'client'])('a %s runs its clean-ups before it refuses calls', async (kind) => {
  const cluster = await start();
  const caller = kind === 'node' ? cluster.node(1) : await cluster.connect();
  const journal = caller.machine(Journal);
  caller.onClose(async (timeoutMs) => {
    await journal.append('first');
    void journal.append(timeoutMs);
  });
  caller.onClose(() => Promise.reject(new Error('a bug')));
  caller.onClose(() => journal.append('removed'))();
  await cluster.complete(caller.close());
  expect(await cluster.complete(cluster.node(2).machine(Journal).entries())).toEqual(['first', 5_000]);
  expect(await cluster.complete(endOf(journal.append('late')))).toBe('CLOSED');
});

test('a clean-up that hangs costs five seconds', async () => {
  const cluster = await start();
  const client = await cluster.connect();
  client.onClose(() => new Promise(() => {}));
  await cluster.complete(client.close(), 5_100);
  expect(await cluster.complete(endOf(client.machine(Journal).append('late')))).toBe('CLOSED');
});
