/** A client that makes no call while all nodes are replaced. */

import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, stateMachines } from '@gaios/test-harness/journal';

test('an idle client learns of the new nodes from those that stop', async () => {
  const cluster = await TestCluster.start({ discover: true, stateMachines, clients: {} });
  const journal = (await cluster.connect()).machine(Journal);
  await cluster.complete(journal.append('before'));
  await cluster.rollOut();
  expect(cluster.nodeIds).toEqual([4, 5, 6]);
  await cluster.complete(journal.append('after'));
  expect(await cluster.complete(journal.entries())).toEqual(['before', 'after']);
  await cluster.close();
});
