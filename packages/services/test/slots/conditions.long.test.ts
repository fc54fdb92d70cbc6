/** The options that a handle shares with `node.propose`, before and after their key has moved. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { decodeValue } from '@gaios/codec';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { StrictMachine } from '../../../node/src/index.ts';
import { encodeRequest } from '../../src/machines/forward-codec.ts';
import { FormerOwners } from '../../src/bytes/former-owners.ts';
import { KEY, ShardsCluster } from './shards-cluster.ts';

let shards: ShardsCluster;
afterEach(() => (jest.restoreAllMocks(), shards?.cluster.close()));

const idOf = (number: number) => ({ requestId: { clientId: 'teller', number } });
const write = (caller, number: number, options: object = idOf(number), key = KEY) =>
  caller.stateMachine(SHARDS, { key }).propose(valueOf(key, number), options);
const list = () => shards.complete(shards.handle(KEY).read(KEY));
const masterOf = (groupIdx: number) => {
  const node = shards.cluster.nodes.find((each) => each.isMaster(groupIdx));
  return { node, groupIdx, version: node.getMasterWithVersion(groupIdx).version };
};
/** Leaves the group to node 4 alone. */
const giveToNode4 = async (groupIdx: number) => {
  const members = [{ nodeId: 4, address: shards.cluster.addressOf(4), role: 'voter' }] as const;
  await shards.complete(shards.node.changeMembership(groupIdx, members, { timeoutMs: 30_000 }));
  await shards.cluster.advance(3_000);
};

test('a repeat gets the first result from any caller, wherever the slot has been since', async () => {
  shards = await ShardsCluster.start();
  const { cluster, node } = shards;
  await shards.complete(node.propose(0, valueOf(KEY, 2), SHARDS, idOf(2)));
  // The way back to group 0 overwrites the pointers that lead through groups 2 and 1.
  for (const [at, to] of [2, 1, 0, 1].entries()) {
    await shards.complete(shards.move(to));
    const number = at + 3;
    expect(await shards.complete(write(cluster.nodes[at % 3], number))).toBe(number);
    const client = await cluster.connect();
    for (let earlier = 2; earlier <= number; earlier++)
      expect(await shards.complete(write(client, earlier))).toBe(earlier);
    await shards.settled();
  }
  const confirmed = await shards.failureOf(write(node, 3, { ...idOf(3), confirm: 'majority' }));
  expect(confirmed).toMatchObject({ code: 'NOT_CONFIRMED', outcome: 'executed' });
  expect(await list()).toEqual([1, 2, 3, 4, 5, 6]);
});

test('a repeat is recognized on other nodes, and fails while its former group is down', async () => {
  shards = await ShardsCluster.start(undefined, { learners: 1 });
  const { cluster, node } = shards;
  await giveToNode4(2);
  await shards.complete(shards.move(2));
  expect(await shards.complete(write(node, 2))).toBe(2);
  await shards.complete(shards.move(1));
  expect(await shards.complete(write(node, 2))).toBe(2);
  cluster.crash(4);
  expect(await shards.failureOf(write(node, 2, { ...idOf(2), timeoutMs: 3_000 }))).toMatchObject({
    code: expect.stringMatching(/UNAVAILABLE|TIMEOUT/),
  });
  expect(await shards.complete(write(node, 3, {}))).toBe(3);
  await cluster.restart(4);
  expect(await shards.complete(write(node, 2, { ...idOf(2), timeoutMs: 30_000 }))).toBe(2);
  expect(await list()).toEqual([1, 2, 3]);
});

test('a call whose answer is lost is repeated, and ends as unknown if its time is over first', async () => {
  shards = await ShardsCluster.start();
  const { cluster } = shards;
  const client = await cluster.connect();
  await shards.complete(write(client, 2));
  const calls = [3, 4].map((number) =>
    write(client, number, { ...idOf(number), timeoutMs: number === 3 ? 60_000 : 500 }).catch(
      (error) => error,
    ),
  );
  await cluster.until('both have run', () =>
    [1, 2, 3].some((nodeId) => shards.machineAt(0, nodeId).lists.get(KEY)?.length === 4),
  );
  for (const nodeId of cluster.nodeIds) cluster.clientNetwork.block(nodeId);
  for (const nodeId of cluster.nodeIds) cluster.clientNetwork.reset(nodeId);
  expect(await shards.complete(calls[1])).toMatchObject({ outcome: 'unknown', retryable: false });
  await shards.complete(shards.move(2));
  cluster.clientNetwork.heal();
  expect(await shards.complete(calls[0])).toBe(3);
  expect(await list()).toEqual([1, 2, 3, 4]);
});

test('a caller may reuse its options while the call waits for its slot', async () => {
  shards = await ShardsCluster.start();
  const moved = shards.move(2);
  await shards.untilFrozen(2);
  const options = idOf(2);
  const first = write(shards.node, 2, options);
  options.requestId.number = 3;
  await shards.complete(Promise.all([first, write(shards.node, 3, options), moved]));
  expect(((await list()) as number[]).toSorted((a, b) => a - b)).toEqual([1, 2, 3]);
});

test('a number that a former group has forgotten is not run again', async () => {
  shards = await ShardsCluster.start();
  await shards.complete(write(shards.node, 2));
  const [other] = keysIn(2, 1);
  await shards.complete(
    Promise.all(Array.from({ length: 64 }, (_, at) => write(shards.node, at + 3, undefined, other))),
  );
  const expired = { code: 'REQUEST_EXPIRED', outcome: 'unknown' };
  expect(await shards.failureOf(write(shards.node, 2))).toMatchObject(expired);
  await shards.complete(shards.move(2));
  expect(await shards.failureOf(write(shards.node, 2))).toMatchObject(expired);
  expect(await list()).toEqual([1, 2]);
});

test('a repeat that meets a refusal still gets its result, and a slot that never moved asks no other group', async () => {
  shards = await ShardsCluster.start();
  const asked = jest.spyOn(FormerOwners.prototype, 'firstReply');
  await shards.complete(write(shards.node, 2));
  expect(await shards.complete(write(shards.node, 2, { ...idOf(2), minVersion: 2 }))).toBe(2);
  const fresh = await shards.failureOf(write(shards.node, 3, { ...idOf(3), minVersion: 2 }));
  expect(fresh).toMatchObject({ code: 'NOT_DEPLOYED', outcome: 'not-executed' });
  expect(asked).not.toHaveBeenCalled();
});

test('each subject has request ids of its own', async () => {
  const authenticate = ({ token }) => ({ subject: token });
  shards = await ShardsCluster.start(undefined, { clients: { authenticate } });
  const [ann, bob, annAgain] = [
    await shards.cluster.connect({ token: 'ann' }),
    await shards.cluster.connect({ token: 'bob' }),
    await shards.cluster.connect({ token: 'ann' }),
  ];
  const results = [];
  for (const caller of [ann, bob, shards.node, annAgain])
    results.push(await shards.complete(write(caller, 9)));
  expect(results).toEqual([2, 3, 4, 2]);
  const reserved = await shards.failureOf(
    write(shards.node, 9, { requestId: { clientId: '~subject~x', number: 1 } }),
  );
  expect(reserved).toMatchObject({ code: 'INVALID_ARGUMENT', outcome: 'not-executed' });
});

test('`ifMasterVersion` fences a value, and its request id may be used again', async () => {
  shards = await ShardsCluster.start();
  const client = await shards.cluster.connect();
  const old = masterOf(0);
  expect(await shards.complete(write(client, 2, { ifMasterVersion: old.version }))).toBe(2);
  await shards.complete(old.node.transferMaster(0, (old.node.nodeId % 3) + 1));
  await shards.cluster.advance(2_000);
  for (const options of [{ ifMasterVersion: old.version }, { ifMasterVersion: old, ...idOf(3) }])
    expect(await shards.failureOf(write(client, 3, options))).toMatchObject({
      code: 'MASTER_CHANGED',
      outcome: 'not-executed',
    });
  expect(await shards.complete(write(client, 3, { ifMasterVersion: masterOf(0), ...idOf(3) }))).toBe(3);
  expect(await shards.complete(write(client, 3, { ifMasterVersion: old, ...idOf(3) }))).toBe(3);
  expect(await list()).toEqual([1, 2, 3]);
});

test("after a move, the master of the key's former group is fenced out, even with an equal version", async () => {
  shards = await ShardsCluster.start();
  const { cluster } = shards;
  await shards.complete(shards.move(2));
  const master = masterOf(2);
  const others = [cluster.nodes.find((each) => each !== master.node), await cluster.connect()];
  for (const caller of others)
    for (const ifMasterVersion of [master.version, { groupIdx: 0, version: master.version }]) {
      const error = await shards.failureOf(write(caller, 9, { ifMasterVersion }));
      expect(error).toMatchObject({
        code: 'MASTER_CHANGED',
        outcome: 'not-executed',
        facts: { groupIdx: 2 },
      });
      expect(error.message).toContain('{ groupIdx, version }');
    }
  // These two handles still take group 0 for the owner.
  expect(await shards.complete(write(master.node, 2, { ifMasterVersion: master.version }))).toBe(2);
  expect(await shards.complete(write(await cluster.connect(), 3, { ifMasterVersion: master }))).toBe(3);
  expect(await list()).toEqual([1, 2, 3]);
});

test('`confirm` waits for a majority, and says that a value has run whose result differs', async () => {
  class Odd extends Shards {
    readonly #nodeId: number;
    constructor(nodeId: number) {
      super();
      this.#nodeId = nodeId;
    }
    override execute(value, context) {
      const length = super.execute(value, context);
      return length === 3 ? this.#nodeId : length;
    }
  }
  shards = await ShardsCluster.start((_, nodeId) => new Odd(nodeId));
  const client = await shards.cluster.connect();
  expect(await shards.complete(write(client, 2, { confirm: 'majority' }))).toBe(2);
  expect(await shards.failureOf(write(client, 3, { confirm: 'majority' }))).toMatchObject({
    code: 'NOT_CONFIRMED',
    outcome: 'executed',
  });
});

test('a call accepts each option that its errors offer, and refuses a wrong value before it is sent', async () => {
  class Notes extends StrictMachine {
    static readonly smId = 2;
    override state = { count: 0 };
    add = this.command(() => ++this.state.count);
    count = this.view(() => this.state.count);
  }
  shards = await ShardsCluster.start(undefined, { stateMachines: () => [new Shards(), new Notes()] });
  const values = {
    timeoutMs: 5_000,
    signal: new AbortController().signal,
    idempotencyKey: 'k',
    consistency: 'local',
    minVersion: 1,
    ...idOf(1),
    ifMasterVersion: masterOf(0).version,
    confirm: 'majority',
  };
  const notes = shards.node.machine(Notes);
  const calls = [
    (options) => write(shards.node, 2, options),
    (options) => shards.handle(KEY).read(KEY, options),
    (options) => notes.add(options),
    (options) => notes.count(options),
  ];
  const offers = [];
  for (const call of calls) {
    const offered = (await shards.failureOf(call({ unknown: 1 }))).message.split('the options are ')[1];
    for (const name of offered.split(', ')) await shards.complete(call({ [name]: values[name] }));
    offers.push(offered.replace('timeoutMs, signal, ', ''));
  }
  expect(offers).toEqual([
    'minVersion, requestId, ifMasterVersion, confirm',
    'consistency',
    'idempotencyKey',
    'consistency',
  ]);
  const [propose, read, add] = calls;
  for (const refused of [
    () => propose({ idempotencyKey: 'k' }),
    () => propose({ requestId: null }),
    () => propose({ requestId: { clientId: '', number: 1 } }),
    () => propose({ ifMasterVersion: 0 }),
    () => propose({ ifMasterVersion: { version: 1 } }),
    () => propose({ confirm: true }),
    () => read(idOf(1)),
    () => add(idOf(1)),
  ])
    expect(await shards.failureOf(refused())).toMatchObject({
      code: 'INVALID_ARGUMENT',
      outcome: 'not-executed',
    });
});

test('a node of the last release cannot take such a command for a plain one', () => {
  const command = {
    kind: 'command',
    groupIdx: 0,
    smId: 1,
    name: 'propose',
    argument: valueOf(KEY),
    sequence: undefined,
  } as const;
  for (const conditions of [idOf(1), { ifMasterVersion: 1 }, { confirm: 'majority' } as const])
    expect(decodeValue(encodeRequest({ ...command, ...conditions }))).toMatchObject({
      kind: 'conditionalCommand',
    });
});
