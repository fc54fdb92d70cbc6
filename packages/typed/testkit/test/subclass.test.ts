/** A user's subclass of `TestCluster` may give its own helpers any name that the manual does not list. */

import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import type { Client } from '@gaios/client';
import { TestCluster } from '@gaios/testkit/cluster';

class OwnCluster extends TestCluster {
  connectWith(name: string): Promise<Client> {
    return this.connect({ name });
  }
}

test('a helper of a subclass does not replace a part of `connect`', async () => {
  const cluster = new OwnCluster({ voters: 1, clients: {} });
  await cluster.startAll();
  await cluster.waitForLeaders();
  const client = await cluster.connectWith('ann');
  expect(typeof client.machine).toBe('function');
  await cluster.complete(client.close());
  await cluster.close();
});

test('a cluster has only the methods and accessors that the manual lists', () => {
  const manual = readFileSync(new URL('../../../../docs/reference/testing.md', import.meta.url), 'utf8');
  const names = [TestCluster.prototype, Object.getPrototypeOf(TestCluster.prototype) as object]
    .flatMap((prototype) => Object.getOwnPropertyNames(prototype))
    .filter((name) => name !== 'constructor');
  expect(names).toContain('restart');
  expect(names.filter((name) => !new RegExp(`\`(\\w+ )?${name}[(<:\`]`).test(manual))).toEqual([]);
});
