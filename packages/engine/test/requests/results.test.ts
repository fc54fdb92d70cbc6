/** Request ids in batches, and results that are hard to confirm. */

import { expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

class Counter extends StateMachine {
  smId = 1;
  count = 0;
  batches = 0;

  execute() {
    return ++this.count;
  }
  override executeBatch(values: readonly Uint8Array[]) {
    this.batches++;
    return values.map(() => this.execute());
  }
}

const proposeAtOnce = async (ids: readonly (readonly [string, number])[]) => {
  const counter = new Counter();
  const cluster = await TestCluster.start({
    stateMachines: (_, nodeId) => [nodeId === 1 ? counter : new Counter()],
  });
  const calls = ids.map(([clientId, number]) =>
    cluster
      .node(1)
      .propose(0, Uint8Array.of(1), 1, { requestId: { clientId, number } })
      .then(
        ({ result }) => result,
        ({ code }) => code,
      ),
  );
  const results = await cluster.complete(Promise.all(calls));
  await cluster.close();
  return { results, batches: counter.batches };
};

test('operations with request ids share batches', async () => {
  const { results, batches } = await proposeAtOnce(
    Array.from({ length: 200 }, (_, at) => [`client ${at % 10}`, at + 1]),
  );
  expect(results.at(-1)).toBe(200);
  expect(batches).toBeLessThan(10);
});

test('a repeat within a batch is not executed, nor a request that the batch lets expire', async () => {
  const later = Array.from({ length: 65 }, (_, at) => ['ann', at + 3] as const);
  const { results } = await proposeAtOnce([['bob', 1], ['bob', 1], ...later, ['ann', 2], ['bob', 2]]);
  expect([...results.slice(0, 3), ...results.slice(-2)]).toEqual([1, 1, 2, 'REQUEST_EXPIRED', 67]);
});

const shapes: Record<string, (total: number) => unknown> = {
  large: (total) => ['x'.repeat(2 << 20), total],
  deep: (total) => Array.from({ length: 40 }).reduce((inner) => [inner], total),
  date: (total) => new Date(total),
};

test('a large or deep result is compared, and one that cannot be compared is not confirmed', async () => {
  const report = (total: number) =>
    new (class extends StateMachine {
      smId = 1;
      execute = (value: Uint8Array) => shapes[Buffer.from(value).toString()](total);
    })();
  const cluster = await TestCluster.start({ stateMachines: (_, nodeId) => [report(nodeId === 1 ? 9 : 1)] });
  const confirm = (nodeId: number, shape: string) =>
    cluster.complete(cluster.node(nodeId).propose(0, Buffer.from(shape), 1, { confirm: 'majority' }));
  for (const shape of ['large', 'deep']) {
    await expect(confirm(1, shape)).rejects.toMatchObject({ code: 'NOT_CONFIRMED', outcome: 'executed' });
    await expect(confirm(2, shape)).resolves.toBeDefined();
  }
  await expect(confirm(2, 'date')).rejects.toMatchObject({
    code: 'NOT_CONFIRMED',
    outcome: 'executed',
    message: expect.stringContaining('cannot be compared'),
  });
  await cluster.close();
});
