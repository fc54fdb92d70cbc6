/** A user's subclass of `TestCluster` has helpers of its own, whose names must not collide with those of `BaseCluster`'s protected methods. */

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
