/** Handles for state machines on bytes, on nodes and in clients. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { Readable } from 'node:stream';
import {
  MASTER_SM_ID,
  SnapshotStateMachine,
  StateMachine,
  type ExecuteContext,
  type SmId,
} from '@gaios/sm-base';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { keepClusterVersion } from '../../../verify/src/harness/last-release.ts';
import { groupOfKey, StrictMachine, type Node } from '../../node/src/index.ts';
import { Deployments } from '../src/bytes/deployments.ts';
import { ByteSessions } from '../src/bytes/sessions.ts';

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

/** A session opens without an entry, as under Gaios 0.12.0 while a member was down. */
const withoutTheTable = () =>
  jest.spyOn(ByteSessions.prototype, 'open').mockImplementation(() => {
    const { gid, executedUpTo } = cluster.node(1).status().groups[0];
    return Promise.resolve({ gid, id: executedUpTo.toString(16).padStart(12, '0').padEnd(32, 'a') });
  });

/** Its results are its values, or `RESULTS` for an empty one. */
class Echo extends SnapshotStateMachine {
  readonly smId = SUM;
  count = 0;
  execute(value: Uint8Array) {
    this.count++;
    return value.length === 0 ? RESULTS : Buffer.from(value).toString();
  }
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.of(this.count)]), abort() {} };
  }
  async loadSnapshot(_: number, bytes: AsyncIterable<Uint8Array>) {
    for await (const [count] of bytes) this.count = count;
  }
}
const RESULTS = [Buffer.from('hi'), Uint8Array.of(1), 'a\ud83d', { '\udc00': '🐢' }];

const startEchoes = async (options: TestClusterOptions = {}) => {
  const echoes: Echo[] = [];
  const client = await start({
    groupCount: 1,
    stateMachines: (_, nodeId) => [(echoes[nodeId] = new Echo())],
    ...options,
  });
  /** Proposes a value that all replicas execute, while the client hears nothing until its network is healed. */
  const loseAnswer = async (value: Uint8Array) => {
    await cluster.complete(client.stateMachine(SUM).propose(ONE));
    await cluster.waitForConvergence();
    const count = echoes[1].count + 1;
    const end = client
      .stateMachine(SUM)
      .propose(value, { timeoutMs: 600_000 })
      .catch((error) => error);
    await cluster.until('it is executed', () => echoes.some((each) => each.count === count));
    for (const nodeId of cluster.nodeIds) cluster.clientNetwork.block(nodeId);
    for (const nodeId of cluster.nodeIds) cluster.clientNetwork.reset(nodeId);
    await cluster.waitForConvergence();
    return () => (cluster.clientNetwork.heal(), cluster.complete(end));
  };
  return { client, echoes, loseAnswer };
};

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

const restartAll = async () => {
  for (const node of cluster.nodes) await cluster.complete(node.checkpoint(0));
  for (const nodeId of cluster.nodeIds) await cluster.restart(nodeId);
};

test('a repeat gets Buffers and lone surrogates as the first attempt does, also from a checkpoint', async () => {
  const { client, echoes, loseAnswer } = await startEchoes();
  const expectExact = ([buffer, bytes, ...texts]: unknown[]) => {
    expect([Buffer.isBuffer(buffer), Buffer.isBuffer(bytes)]).toEqual([true, false]);
    expect(texts).toEqual(RESULTS.slice(2));
  };
  expectExact(await cluster.complete(client.stateMachine(SUM).propose(Buffer.of())));
  const repeat = await loseAnswer(Buffer.of());
  await restartAll();
  expectExact(await repeat());
  expect(echoes[1].count).toBe(3);
});

test('a session from before the table goes on in it, and a purge then erases its results', async () => {
  const old = withoutTheTable();
  const { client, echoes, loseAnswer } = await startEchoes();
  const first = await loseAnswer(Buffer.from('first'));
  old.mockRestore();
  await cluster.complete(cluster.node(2).stateMachine(SUM).propose(ONE));
  await restartAll();
  expect(await first()).toBe('first');

  const second = await loseAnswer(Buffer.from('second'));
  const byId = () => cluster.node(3).propose(0, ONE, SUM, { requestId: { clientId: 'a', number: 1 } });
  await cluster.complete(byId());
  await cluster.complete(cluster.node(1).purge());
  expect(await second()).toMatchObject({ code: 'RESULT_LOST', outcome: 'executed' });
  expect(await failureOf(byId())).toMatchObject({ code: 'RESULT_LOST', outcome: 'executed' });
  expect(await cluster.complete(client.stateMachine(SUM).propose(Buffer.from('last')))).toBe('last');
  await cluster.waitForConvergence();
  expect(echoes.slice(1).map(({ count }) => count)).toEqual([7, 7, 7]);
});

test.each([
  ['small results', 1, true, 300],
  ['large results', 100_000, true, 64],
  ['small results, until the upgrade is finished', 1, false, 64],
])('with %s, a session has as many values under way as it may', async (_, bytes, isUpgraded, expected) => {
  const restore = isUpgraded ? undefined : keepClusterVersion(2);
  await startEchoes();
  const handle = cluster.node(1).stateMachine(SUM);
  const value = Buffer.alloc(bytes, 'a');
  await cluster.complete(handle.propose(value));
  const requestIdOf = jest.spyOn(ByteSessions.prototype, 'requestIdOf');
  const results = await cluster.complete(Promise.all(Array.from({ length: 300 }, () => handle.propose(ONE))));
  const widths = requestIdOf.mock.calls.map(([{ number, floor }]) => number - floor + 1);
  requestIdOf.mockRestore();
  restore?.();
  expect(new Set(results)).toEqual(new Set(['\x01']));
  expect(Math.max(...widths.slice(0, expected + 1))).toBe(expected);
});

test('a purge keeps the results that are newer than its age', async () => {
  const repeat = await (await startEchoes()).loseAnswer(Buffer.from('new'));
  await cluster.complete(cluster.node(1).purge({ olderThanMs: 3_600_000 }));
  expect(await repeat()).toBe('new');
});

test.each([
  ['is down', (nodeId: number) => cluster.crash(nodeId)],
  [
    'is silent',
    (nodeId: number) =>
      cluster.partition([cluster.nodeIds.filter((each) => each !== nodeId), [nodeId]], { silent: true }),
  ],
])('a value in doubt does not run after a read has missed it, although a member %s', async (_, lose) => {
  await start();
  const leader = cluster.leaderOf(0)!;
  const [other, lost] = cluster.nodeIds.filter((nodeId) => nodeId !== leader.nodeId);
  await Promise.resolve(lose(lost));
  const handle = leader.stateMachine(SUM, { groupIdx: 0 });
  await cluster.complete(handle.propose(ONE));
  cluster.disk(other).delayMs = () => 2_000;
  expect(await failureOf(handle.propose(ONE, { timeoutMs: 50 }))).toMatchObject({ outcome: 'unknown' });
  cluster.disk(other).delayMs = () => 1;
  const sum = await cluster.complete(handle.read('sum'));
  await cluster.advance(5_000);
  expect(await cluster.complete(handle.read('sum'))).toEqual(sum);
});

test.each([
  ['a node', (node: Node) => node.propose(0, ONE, SUM, { timeoutMs: 300 }).then(({ result }) => result)],
  ['a handle', (node: Node) => node.stateMachine(SUM, { groupIdx: 0 }).propose(ONE, { timeoutMs: 300 })],
])('the first value of %s keeps a short timeout while a member is up, but silent', async (_, propose) => {
  await start();
  const leader = cluster.leaderOf(0)!;
  const [other, silent] = cluster.nodeIds.filter((nodeId) => nodeId !== leader.nodeId);
  cluster.partition([[leader.nodeId, other], [silent]], { silent: true });
  expect(await cluster.complete(propose(leader))).toBe(1);
});

test('`readLog` marks a repeat, and says where it cannot tell', async () => {
  const repeat = await (await startEchoes()).loseAnswer(Buffer.from('pay'));
  await repeat();
  await cluster.waitForConvergence();
  const statuses = async (node = cluster.node(1)) =>
    (await cluster.complete(node.readLog(0, 1, node.status().groups[0].executedUpTo)))
      .flatMap(({ values }) => values)
      .flatMap(({ value, status }) => (Buffer.from(value).toString() === 'pay' ? [status] : []));
  expect(await statuses()).toEqual([undefined, 'skipped']);
  await restartAll();
  await cluster.waitForConvergence();
  expect(await statuses()).toEqual(['unknown', 'unknown']);
});

test('a node that lags behind the directory finds a new group, also for its clients', async () => {
  await start();
  const near = cluster.leaderOf(0);
  const far = cluster.nodes.find((node) => node !== near);
  const members = cluster.nodeIds.filter((nodeId) => nodeId !== far.nodeId);
  const client = await cluster.connect({ via: [far.nodeId] });
  for (const from of members) cluster.network.setLink(from, far.nodeId, { delayMs: [100, 100] });
  await cluster.complete(near.createGroup({ groupIdx: 5, members, kind: '' }));
  const calls = [far, client].map((each) => each.stateMachine(SUM, { groupIdx: 5 }).propose(ONE));
  expect((await cluster.complete(Promise.all(calls))).toSorted((a, b) => a - b)).toEqual([1, 2]);
  expect(await failureOf(far.stateMachine(SUM, { groupIdx: 6 }).propose(ONE))).toMatchObject({
    code: 'UNKNOWN_GROUP',
  });
});

test('a caller whose result is an Error is told that results must be plain data', async () => {
  class Stock extends StateMachine {
    smId = SUM;
    execute() {
      return { refusal: new RangeError('sold out') };
    }
  }
  const client = await start({ stateMachines: () => [new Stock()], clients: { expose: [SUM] } });
  for (const caller of [client, cluster.node(1)])
    expect(await failureOf(caller.stateMachine(SUM).propose(ONE))).toMatchObject({
      code: 'RESULT_LOST',
      outcome: 'executed',
      message: expect.stringMatching(/result\.refusal cannot be encoded: a result must be plain data.*Error/),
    });
});

test('a key that leads beyond groupCount is refused with the class and the option to raise', async () => {
  const client = await start({ groupCount: 1 });
  const key = ['a', 'b', 'c', 'd'].find((each) => groupOfKey(each, Sum.groups) === 1);
  for (const caller of [client, cluster.node(1)])
    expect(await failureOf(caller.stateMachine(SUM, { key }).propose(ONE))).toMatchObject({
      code: 'UNKNOWN_GROUP',
      message: expect.stringContaining(
        'Sum (state machine 1) has `static groups = 2`, so raise the option groupCount from 1 to 2',
      ),
    });
  expect((await failureOf(cluster.node(1).readBarrier(2))).message).toBe('there is no group 2 here');
});

test('a refused checkpoint names the classes that offer none', async () => {
  await start();
  expect(await failureOf(cluster.node(1).checkpoint(1))).toMatchObject({
    code: 'CHECKPOINT_NOT_OFFERED',
    message: expect.stringMatching(
      /^Sum \(state machine 1\) and Sum \(state machine 2\) offer no .* group 1 /,
    ),
    facts: { groupIdx: 1, smIds: [SUM, HIDDEN] },
  });
});

test('a closing node does not poll the members for a new version', async () => {
  const { promise: slow, resolve } = Promise.withResolvers<void>();
  class Slow extends StateMachine {
    readonly smId = HIDDEN;
    execute = () => slow;
  }
  class Newer extends Sum {
    static readonly version = 2;
  }
  cluster = await TestCluster.start({ stateMachines: () => [new Notes(), new Slow()] });
  await cluster.until('a node is master', () => cluster.nodes.some((each) => each.isMaster(0)));
  const node = cluster.nodes.find((each) => each.isMaster(0));
  // The call keeps the node from closing at once.
  const call = node.propose(0, ONE, HIDDEN);
  await cluster.advance(500);
  node.addStateMachine(0, new Newer(SUM, 'newer'));
  const attempt = jest.spyOn(Deployments.prototype, 'attempt');
  const closed = node.close();
  await cluster.advance(1_000);
  resolve();
  await cluster.complete(Promise.all([call, closed]));
  expect(attempt).not.toHaveBeenCalled();
  attempt.mockRestore();
});
