import { getMaxListeners } from 'node:events';
import { TestCluster } from '@gaios/testkit/cluster';
import { expect, test } from '@jest/globals';

test('many calls on one signal cause no warning about listeners', async () => {
  const cluster = await TestCluster.start({ voters: 1 });
  const { signal } = new AbortController();
  // Jest hides the warning itself from tests.
  const calls = Array.from({ length: 20 }, () => cluster.node(1).readBarrier(0, { signal }));
  expect(getMaxListeners(signal)).toBe(Infinity);
  await cluster.complete(Promise.all(calls));
});
