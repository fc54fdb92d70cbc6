import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';

test('a query on a thread can be watched', async () => {
  const cluster = await TestCluster.start({
    threads: { module: new URL('type-machine.ts', import.meta.url) },
  });
  const watcher = cluster.node(1).stateMachine(1).live();
  expect((await cluster.complete(watcher.next())).value).toEqual([]);
  const next = watcher.next();
  await cluster.advance(200);
  await cluster.complete(cluster.node(2).propose(0, Uint8Array.of(1), 1));
  expect((await cluster.complete(next, 1_000)).value).toEqual(['Buffer']);
  await cluster.close();
});
