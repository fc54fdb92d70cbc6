/** Handles for state machines on bytes, on nodes and in clients. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { MASTER_SM_ID, StateMachine, type ExecuteContext, type SmId } from '@gaios/sm-base';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { groupOfKey, StrictMachine } from '../../node/src/index.ts';
import { requestRows } from '../src/machines/requests.ts';

/** What a node's store keeps through a restart. */
const stores = new Map<string, { sum: number; instanceId: number }>();

class Sum extends StateMachine<number> {
  static readonly groups = 2;
  readonly smId: number;
  readonly store;

  constructor(smId: number, name: string) {
    super();
    this.smId = smId;
    this.store = stores.get(name) ?? { sum: 0, instanceId: 0 };
    stores.set(name, this.store);
  }
  override getCheckpointInstanceId() {
    return this.store.instanceId;
  }
  execute([added]: Uint8Array, { instanceId }: ExecuteContext) {
    this.store.instanceId = instanceId;
    return (this.store.sum += added);
  }
  override query(query: 'sum' | 'fail') {
    if (query === 'fail') throw new Error('a secret');
    return this.store.sum;
  }
}

class Notes extends StrictMachine {
  static readonly smId = 3;
  override state = { count: 0 };
  add = this.command(() => ++this.state.count);
}

const [SUM, HIDDEN]: SmId<Sum>[] = [1, 2];
const ONE = Uint8Array.of(1);

let cluster: TestCluster;
const start = async (options: TestClusterOptions = {}) => {
  stores.clear();
  cluster = await TestCluster.start({
    groupCount: 2,
    stateMachines: (groupIdx, nodeId) => [
      ...[SUM, HIDDEN].map((smId) => new Sum(smId, `${nodeId}/${groupIdx}/${smId}`)),
      new Notes(),
    ],
    clients: { expose: [SUM, Notes.smId] },
    ...options,
  });
  return cluster.connect();
};
const failureOf = (call: Promise<unknown>) => cluster.complete(call.catch((error) => error));
afterEach(() => cluster.close());

test('a key leads to the same group from a client and from a node that does not run it', async () => {
  const client = await start();
  const key = ['a', 'b', 'c', 'd'].find((each) => groupOfKey(each, 2) === 1)!;
  await cluster.complete(cluster.node(1).removeMember(1, 3));
  expect(await cluster.complete(client.stateMachine(SUM, { key }).propose(Buffer.of(5)))).toBe(5);
  expect(await cluster.complete(cluster.node(3).stateMachine(SUM, { key }).propose(ONE))).toBe(6);
  expect(await cluster.complete(client.stateMachine(SUM, { groupIdx: 1 }).read('sum'))).toBe(6);
  expect(await failureOf(client.stateMachine(SUM, { key, groups: 3 }).read('sum'))).toMatchObject({
    code: 'GROUP_COUNT_DIFFERS',
  });
});

test('bytes reach only the machines that the server exposes, and no machine class', async () => {
  const client = await start();
  const where = { groupIdx: 0 };
  expect(await failureOf(client.stateMachine(HIDDEN, where).propose(ONE))).toMatchObject({
    code: 'UNKNOWN_STATE_MACHINE',
    message: expect.stringContaining('clients.expose'),
  });
  expect(await cluster.complete(cluster.node(1).stateMachine(HIDDEN, where).propose(ONE))).toBe(1);
  for (const caller of [client, cluster.node(1)]) {
    expect(await failureOf(caller.stateMachine(Notes.smId).propose(ONE))).toMatchObject({
      code: 'UNKNOWN_NAME',
    });
    expect(() => caller.stateMachine(MASTER_SM_ID)).toThrow('smId');
  }
});

test('`authorize` sees each call, and a bad call changes nothing', async () => {
  const seen: unknown[] = [];
  const authorize = ({ kind, name, argument }) => seen.push([kind, name, argument]) > 0 && argument[0] !== 9;
  const sum = (await start({ clients: { expose: [SUM], authorize } })).stateMachine(SUM, { groupIdx: 0 });
  const notExecuted = (code: string) => ({ code, outcome: 'not-executed' });
  expect(await failureOf(sum.propose(Uint8Array.of(9)))).toMatchObject(notExecuted('FORBIDDEN'));
  expect(await cluster.complete(sum.read('sum'))).toBe(0);
  expect(seen).toEqual([
    ['command', 'propose', Uint8Array.of(9)],
    ['view', 'read', 'sum'],
  ]);
  expect(await failureOf(sum.propose('text' as never))).toMatchObject(notExecuted('INVALID_ARGUMENT'));
  expect(await failureOf(sum.propose(ONE, { idempotencyKey: 'k' } as never))).toMatchObject(
    notExecuted('INVALID_ARGUMENT'),
  );
  expect(await failureOf(sum.read('fail'))).toMatchObject({ code: 'MACHINE_QUERY_FAILED' });
  expect(await cluster.complete(sum.read('sum'))).toBe(0);
});

test('no session is opened while a member is too old for its rule', async () => {
  const sum = (await start()).stateMachine(SUM, { groupIdx: 0 });
  const unknown = jest.spyOn(requestRows.remembered, 'accepts').mockReturnValue(false);
  expect(await failureOf(sum.propose(ONE))).toMatchObject({ code: 'NOT_DEPLOYED', outcome: 'not-executed' });
  unknown.mockRestore();
  expect(await cluster.complete(sum.propose(ONE))).toBe(1);
});

test.each([
  ['another replica has it', [1, 2], 2],
  ['no replica has it', [1, 2, 3], expect.objectContaining({ code: 'RESULT_LOST', outcome: 'executed' })],
])('a repeat whose replica has lost the result, if %s', async (_, restarted, expected) => {
  const sum = (await start()).stateMachine(SUM, { groupIdx: 0 });
  const { clientNetwork, nodeIds } = cluster;
  await cluster.complete(sum.propose(ONE));
  const end = sum.propose(ONE, { timeoutMs: 600_000 }).catch((error) => error);
  const sums = () => nodeIds.map((nodeId) => stores.get(`${nodeId}/0/${SUM}`)!.sum);
  await cluster.until('it is executed', () => sums().includes(2));
  for (const nodeId of nodeIds) clientNetwork.block(nodeId);
  for (const nodeId of nodeIds) clientNetwork.reset(nodeId);
  await cluster.until('it is executed', () => sums().every((each) => each === 2));
  for (const nodeId of restarted) await cluster.restart(nodeId);
  await cluster.complete(Promise.all(nodeIds.map((nodeId) => cluster.node(nodeId).readBarrier(0))));
  clientNetwork.heal();
  clientNetwork.block(3);
  expect(await cluster.complete(end)).toEqual(expected);
  expect(sums()).toEqual([2, 2, 2]);
});
