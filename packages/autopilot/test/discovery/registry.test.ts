/** A `discover` function that asks a registry with a TCP check. */

import { expect, jest, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { addressOf, MemoryDiscovery } from '../../../testkit/src/platform/discovery.ts';

test('an empty node opens `listenAddress` although the registry lists nobody yet', async () => {
  const networkOf = jest.spyOn(MemoryDiscovery.prototype, 'networkOf');
  const cluster = await TestCluster.start({ discover: true, voters: 1 });
  const [[checker]] = networkOf.mock.calls;
  const [network] = networkOf.mock.contexts;
  networkOf.mockRestore();
  const discover = () => [addressOf(1)].filter((address) => network.listenerAt(checker, address));
  cluster.loseDisk(1);
  expect(discover()).toEqual([]);
  const node = await cluster.complete(cluster.boot(1, { discover, listenAddress: '0.0.0.0:7100' }));
  expect(node.showMembership(0).members).toMatchObject([{ address: addressOf(1) }]);
  await cluster.close();
});
