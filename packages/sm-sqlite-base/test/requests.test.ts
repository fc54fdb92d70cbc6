/** Results of repeated requests that the database contains, but that were executed before a restart. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Bench, bytes, SM_ID, type Numbers } from './support/numbers.ts';

const bench = new Bench();
let cluster: TestCluster;

afterEach(async () => {
  await cluster.close();
  bench.end();
});

test('a request that is repeated after a restart is not executed again, and rejects with RESULT_LOST', async () => {
  const folders = new Map([1, 2, 3].map((nodeId) => [nodeId, bench.folder()]));
  const machines = new Map<number, Numbers>();
  cluster = await TestCluster.start({
    stateMachines: (_groupIdx, nodeId) => {
      machines.get(nodeId)?.close();
      const machine = bench.open(folders.get(nodeId));
      machines.set(nodeId, machine);
      return [machine];
    },
  });
  const requestId = { clientId: 'shop', number: 1 };
  const add = (): Promise<{ readonly result: unknown }> =>
    cluster.complete(cluster.node(1).propose(0, bytes('add key 5'), SM_ID, { requestId }));
  expect(await add()).toMatchObject({ result: 5 });
  await cluster.waitForConvergence();
  for (const nodeId of [1, 2, 3]) await cluster.stop(nodeId);
  await cluster.startAll();
  await cluster.waitForLeaders();
  await expect(add()).rejects.toMatchObject({ code: 'RESULT_LOST', outcome: 'executed' });
  expect(machines.get(1)?.count()).toBe(1);
});
