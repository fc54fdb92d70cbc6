/** A repeat of an executed command gets its first answer, also where a new command is refused. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { StrictMachine } from '../../../../node/src/index.ts';

class Orders extends StrictMachine {
  static smId = 1;
  state = { count: 0 };
  place = this.command(() => ++this.state.count);
}

class Counter extends StateMachine {
  smId = 2;
  count = 0;
  execute() {
    return ++this.count;
  }
}

const MiB = 2 ** 20;
let cluster: TestCluster;
afterEach(() => cluster.close());

const start = async () => {
  cluster = await TestCluster.start({
    stateMachines: () => [new Orders(), new Counter()],
    clients: { expose: [2] },
    node: { tuning: { diskReserveBytes: MiB } },
  });
  for (const nodeId of cluster.nodeIds) {
    cluster.disk(nodeId).bytesMax = 100 * MiB;
    await cluster.complete(cluster.stop(nodeId));
    await cluster.complete(cluster.boot(nodeId));
    await cluster.waitForLeaders();
  }
};

const fillDisks = async () => {
  for (const nodeId of cluster.nodeIds) cluster.disk(nodeId).bytesMax = 0.9 * MiB;
  await cluster.advance(6_000);
};

const place = (nodeId: number, idempotencyKey: string, more = {}) =>
  cluster
    .node(nodeId)
    .machine(Orders)
    .place({ idempotencyKey, ...more });

const count = (nodeId: number, number: number, more = {}) =>
  cluster
    .node(nodeId)
    .propose(0, Uint8Array.of(1), 2, { requestId: { clientId: 'ann', number }, ...more })
    .then(({ result }) => result);

const refusal = (code: string) => ({ code, outcome: 'not-executed' });

describe.each([
  ['an idempotency key', (nodeId, number, more?: object) => place(nodeId, `order ${number}`, more)],
  ['a request id', count],
])('with %s', (_, call) => {
  test('on full disks, every node answers the repeat, and refuses a new command', async () => {
    await start();
    expect(await cluster.complete(call(1, 1))).toBe(1);
    await fillDisks();
    for (const nodeId of cluster.nodeIds) {
      expect(await cluster.complete(call(nodeId, 1))).toBe(1);
      await expect(cluster.complete(call(nodeId, 2))).rejects.toMatchObject(refusal('NO_SPACE'));
    }
  });

  test('a replica without a quorum answers the repeat', async () => {
    await start();
    expect(await cluster.complete(call(1, 1))).toBe(1);
    for (const nodeId of [2, 3]) await cluster.complete(cluster.stop(nodeId));
    await cluster.advance(10_000);
    expect(await cluster.complete(call(1, 1, { timeoutMs: 1_000 }))).toBe(1);
    await expect(cluster.complete(call(1, 2, { timeoutMs: 1_000 }))).rejects.toMatchObject(
      refusal('NO_QUORUM'),
    );
  });
});

test('a repeat that cannot be confirmed is reported as executed', async () => {
  await start();
  await cluster.complete(count(1, 1));
  await fillDisks();
  await expect(cluster.complete(count(2, 1, { confirm: 'majority' }))).rejects.toMatchObject({
    code: 'RESULT_LOST',
    outcome: 'executed',
  });
});

test('an overloaded replica answers the repeat', async () => {
  await start();
  await cluster.complete(count(1, 1));
  cluster.node(1).setMaxPending(0, 1);
  const [, repeat, fresh] = await cluster.complete(
    Promise.allSettled([count(1, 2), count(1, 1), count(1, 3)]),
  );
  expect(repeat).toMatchObject({ value: 1 });
  expect(fresh).toMatchObject({ reason: refusal('OVERLOADED') });
});

test.each([
  ['a class', (client) => client.machine(Orders).place()],
  ['a machine on bytes', (client) => client.stateMachine(2).propose(Uint8Array.of(1))],
])('on full disks, the handle of %s gets the answer that it has lost', async (_, call) => {
  await start();
  const client = await cluster.connect({ timeoutMs: 60_000 });
  expect(await cluster.complete(call(client))).toBe(1);
  cluster.network.setBehaviour({ delayMs: [20, 20] });
  const lost = call(client).catch(({ code }) => code);
  await cluster.advance(10);
  for (const nodeId of cluster.nodeIds) cluster.clientNetwork.block(nodeId);
  await cluster.advance(500);
  await fillDisks();
  cluster.clientNetwork.heal();
  expect(await cluster.complete(lost)).toBe(2);
  await expect(cluster.complete(call(client))).rejects.toMatchObject(refusal('NO_SPACE'));
});
