/** What callers see while a slot moves, and afterwards. */

import { afterEach, expect, test } from '@jest/globals';
import { decodeValue } from '@gaios/codec';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { TestCluster } from '@gaios/testkit/cluster';
import { speakAsLastRelease } from '../../../../verify/src/harness/last-release.ts';
import { slotMovesOf } from '../../../node/src/node-internal.ts';
import { ByteMachine } from '../../src/bytes/byte-machine.ts';
import { Backend } from '../../src/clients/backend.ts';
import { KEY, KEYS, ShardsCluster } from './shards-cluster.ts';

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

test('a client writes through a move and back, while the leaders crash, and each value is there once', async () => {
  shards = await ShardsCluster.start();
  const { cluster } = shards;
  const handle = (await cluster.connect()).stateMachine(SHARDS, { key: KEY });
  const written = [1];
  const load = { isOver: false };
  const writing = (async () => {
    while (!load.isOver) {
      expect(await handle.propose(valueOf(KEY, written.length + 1))).toBe(written.push(written.length + 1));
      expect(await handle.read(KEY)).toEqual(written);
    }
  })();
  for (const to of [2, 1, 0]) {
    const { nodeId } = cluster.leaderOf(to);
    const moved = cluster.node((nodeId % 3) + 1).moveSlot(SHARDS, 0, to, { pauseMs: 8_000 });
    await shards.untilCopying(to);
    await cluster.restart(nodeId);
    await shards.complete(moved);
    expect(await shards.settled()).toEqual({ [to]: KEYS.length });
  }
  load.isOver = true;
  await shards.complete(writing);
  const fresh = await cluster.connect();
  expect(await shards.complete(fresh.stateMachine(SHARDS, { slot: 0 }).read(KEY))).toEqual(written);
});

test('after a first move, a call needs its place, and the group cannot be destroyed', async () => {
  shards = await ShardsCluster.start();
  const { node } = shards;
  const old = await shards.complete(node.locateSlot(SHARDS, 0));
  await shards.complete(shards.move(2));
  const place = await shards.complete(node.locateSlot(SHARDS, 0));
  expect(place).toEqual({ groupIdx: 2, slot: 0, epoch: 1, isFrozen: false });
  const refused = [
    [node.propose(0, valueOf(KEY, 2), SHARDS), 'SLOT_REQUIRED'],
    [node.stateMachine(SHARDS, { groupIdx: 2 }).read(KEY), 'SLOT_REQUIRED'],
    [node.propose(0, valueOf(KEY, 2), SHARDS, { place: old }), 'SLOT_MOVED'],
    [node.read(0, SHARDS, KEY, { place: old }), 'SLOT_MOVED'],
    [node.propose(2, valueOf(KEY, 2), SHARDS, { place: old }), 'INVALID_ARGUMENT'],
    [node.propose(2, valueOf(KEY, 2), SHARDS, { place: null }), 'INVALID_ARGUMENT'],
    [node.destroyGroup(2), 'GROUP_HAS_SLOTS'],
  ].map(([call, code]: [Promise<unknown>, string]) => expect(call).rejects.toMatchObject({ code }));
  await shards.complete(Promise.all(refused));
  expect(await shards.complete(node.propose(2, valueOf(KEY, 2), SHARDS, { place }))).toMatchObject({
    result: 2,
  });
});

test('a write that waits for a copy ends at its signal or its time, and a read does not wait', async () => {
  shards = await ShardsCluster.start();
  const { clock } = shards.cluster;
  const moved = shards.move(2);
  await shards.untilFrozen(2);
  const controller = new AbortController();
  const aborted = shards.handle(KEY).propose(valueOf(KEY, 2), { signal: controller.signal });
  let abortedMs: number;
  clock.setTimer(30, () => ((abortedMs = clock.monotonicMs()), controller.abort()));
  expect(await shards.failureOf(aborted)).toMatchObject({ code: 'ABORTED', outcome: 'not-executed' });
  expect(clock.monotonicMs()).toBe(abortedMs);
  expect(
    await shards.failureOf(shards.handle(KEY).propose(valueOf(KEY, 3), { timeoutMs: 15 })),
  ).toMatchObject({
    code: 'TIMEOUT',
    outcome: 'not-executed',
    message: expect.stringContaining('slot 0 is moving'),
  });
  expect(await shards.complete(shards.handle(KEY).read(KEY))).toEqual([1]);
  expect(await shards.complete(shards.node.locateSlot(SHARDS, 0))).toMatchObject({ isFrozen: true });
  await shards.complete(moved);
  expect(await shards.complete(shards.handle(KEY).read(KEY))).toEqual([1]);
});

test('the refusal of one value does not settle another that is in doubt', async () => {
  shards = await ShardsCluster.start();
  const [other] = keysIn(2, 1);
  const client = await shards.cluster.connect();
  const [staying, moving] = [other, KEY].map((key) => client.stateMachine(SHARDS, { key }));
  await shards.complete(staying.propose(valueOf(other, 1)));
  await shards.complete(shards.move(2));
  // The next value is held up on its way, and comes when the test says so.
  const request = Reflect.get(ByteMachine.prototype, 'request');
  let arrive: () => Promise<unknown>;
  ByteMachine.prototype.request = function (asked, options) {
    if (asked.kind !== 'command') return request.call(this, asked, options);
    ByteMachine.prototype.request = request;
    return new Promise(
      (resolve) => (arrive = () => request.call(this, asked, { timeoutMs: 1_000 }).then(resolve)),
    );
  };
  expect(await shards.failureOf(staying.propose(valueOf(other, 2), { timeoutMs: 100 }))).toMatchObject({
    outcome: 'unknown',
  });
  await shards.complete(moving.propose(valueOf(KEY, 2)));
  expect(await shards.complete(staying.read(other))).toEqual([1]);
  await shards.complete(arrive());
  expect(await shards.complete(staying.read(other))).toEqual([1]);
});

test('a client that asks for a slot learns no key', async () => {
  shards = await ShardsCluster.start();
  const request = Reflect.get(Backend.prototype, 'request');
  const rows: object[] = [];
  Backend.prototype.request = async function (asked, ...others) {
    const answer = await request.call(this, asked, ...others);
    if (asked.kind === 'locate') rows.push(decodeValue(answer.value) as object);
    return answer;
  };
  try {
    const client = await shards.cluster.connect();
    void shards.move(2);
    await shards.untilFrozen(2);
    await shards.complete(client.stateMachine(SHARDS, { key: KEY }).propose(valueOf(KEY, 2)));
  } finally {
    Backend.prototype.request = request;
  }
  expect(new Set(rows.flatMap((row) => Object.keys(row)))).toEqual(new Set(['state', 'epoch', 'peer']));
});

test('while a node runs the last release, a slot moves by its steps, and such a move ends after the upgrade', async () => {
  shards = new ShardsCluster();
  const cluster = (shards.cluster = new TestCluster({ groupCount: 2, stateMachines: () => [new Shards()] }));
  let isOld = true;
  speakAsLastRelease(cluster.network, (nodeId) => isOld && nodeId === 3);
  await cluster.startAll();
  await cluster.waitForLeaders();
  await shards.complete(Promise.all(KEYS.map((key) => shards.handle(key).propose(valueOf(key, 1)))));
  const batch = { smId: SHARDS, from: 0, to: 1, slots: [2, 4] };
  expect(await shards.complete(slotMovesOf(shards.node).moveEmpty(batch, { timeoutMs: 5_000 }))).toEqual([]);
  cluster.network.setBehaviour({ delayMs: [30, 30] });
  const moved = shards.move(1, { pauseMs: 60_000 });
  await cluster.until('the freeze', () => shards.states.includes('leaving'));
  isOld = false;
  const groups = () => shards.node.status().groups;
  await cluster.until('the upgrade', () => groups().every(({ clusterVersion }) => clusterVersion === 3));
  expect(shards.states).toContain('leaving');
  await shards.complete(moved);
  expect(await shards.complete(shards.handle(KEY).propose(valueOf(KEY, 2)))).toBe(2);
});
