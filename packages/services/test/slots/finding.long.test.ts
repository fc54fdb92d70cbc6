/** A call needs only the group that owns its slot, whatever has become of the groups that had the slot before. */

import { afterEach, expect, test } from '@jest/globals';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { ByteMachine } from '../../src/bytes/byte-machine.ts';
import { ShardsCluster } from './shards-cluster.ts';

/** Its slot begins in group 1. */
const [KEY] = keysIn(1, 1);

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

/** Group 1 runs on these nodes, and group 2 on the nodes 1 to 3. So the crash of node 4 ends only group 1. */
const start = async (voters: readonly number[], make?: (groupIdx: number) => Shards) => {
  shards = await ShardsCluster.start(make, { learners: 1 });
  const { cluster, node } = shards;
  const members = voters.map((nodeId) => ({
    nodeId,
    address: cluster.addressOf(nodeId),
    role: 'voter' as const,
  }));
  await shards.complete(node.changeMembership(1, members, { timeoutMs: 60_000 }));
  await shards.complete(shards.handle(KEY).propose(valueOf(KEY, 1)));
  return cluster;
};

const DEATHS = [
  ['has lost its only node', [4]],
  ['has lost its quorum', [3, 4]],
] as const;

test.each(DEATHS)('new callers reach a slot whose first group %s', async (_, voters) => {
  const cluster = await start(voters);
  await shards.complete(shards.move(2, {}, 1));
  cluster.crash(4);
  await cluster.advance(3_000);
  const connect = (name: string) => cluster.connect({ via: [1, 2, 3], name });
  const handleOf = (caller) => caller.stateMachine(SHARDS, { key: KEY });
  expect(await shards.complete(handleOf(await connect('a')).propose(valueOf(KEY, 2)))).toBe(2);
  expect(await shards.complete(handleOf(cluster.node(3)).propose(valueOf(KEY, 3)))).toBe(3);
  expect(await shards.complete(handleOf(await connect('b')).read(KEY))).toEqual([1, 2, 3]);
  expect(await shards.complete(handleOf(cluster.node(2)).read(KEY))).toEqual([1, 2, 3]);
  const watcher = handleOf(await connect('c')).live(KEY);
  expect(await shards.complete(watcher.next())).toEqual({ done: false, value: [1, 2, 3] });
  expect(await shards.complete(cluster.node(3).locateSlot(SHARDS, 1))).toMatchObject({ groupIdx: 2 });
});

test.each(DEATHS)('running callers leave a former owner that %s', async (_, voters) => {
  const cluster = await start(voters);
  await shards.complete(shards.move(1));
  const [key] = keysIn(0, 1);
  const connect = (name: string) => cluster.connect({ via: [1, 2, 3], name });
  const [writers, watching] = [[await connect('a'), cluster.node(3)], await connect('b')];
  const handles = writers.map((caller) => caller.stateMachine(SHARDS, { key }));
  for (const handle of handles) await shards.complete(handle.propose(valueOf(key, 2)));
  // It asks only while a `next` waits, so it does not hear of the move.
  const watcher = watching.stateMachine(SHARDS, { key }).live(key);
  await shards.complete(watcher.next());
  await shards.complete(shards.move(2));
  await cluster.advance(1_000);
  cluster.crash(4);
  await cluster.advance(5_000);
  for (const handle of handles) await shards.complete(handle.propose(valueOf(key, 3)));
  expect((await shards.complete(watcher.next())).value).toEqual([1, 2, 2, 3, 3]);
});

test('a stalled group fails the calls for its own slots, and no others', async () => {
  class Brittle extends Shards {
    override execute(value, context) {
      if (Buffer.from(value).includes('666')) throw new Error('a bug');
      return super.execute(value, context);
    }
  }
  const cluster = await start([1, 2, 3], () => new Brittle());
  await shards.complete(shards.move(2, {}, 1));
  await shards.settled();
  const [staying] = keysIn(3, 1);
  await shards.failureOf(shards.handle(staying).propose(valueOf(staying, 666)));
  for (const [at, caller] of [cluster.node(2), await cluster.connect()].entries()) {
    const write = (key: string) => caller.stateMachine(SHARDS, { key }).propose(valueOf(key, 2));
    expect(await shards.complete(write(KEY))).toBe(2 + at);
    expect(await shards.failureOf(write(staying))).toMatchObject({
      code: 'GROUP_STALLED',
      outcome: 'not-executed',
    });
  }
});

test('a value that may have run is not sent to the next owner of its slot', async () => {
  const cluster = await start([4]);
  const handle = (await cluster.connect({ via: [1, 2, 3] })).stateMachine(SHARDS, { key: KEY });
  await shards.complete(handle.propose(valueOf(KEY, 2)));
  // The group executes the next value, but none of its answers arrives.
  const request = Reflect.get(ByteMachine.prototype, 'request');
  ByteMachine.prototype.request = function (asked, options) {
    const answer = request.call(this, asked, options);
    return asked.kind === 'command' && asked.groupIdx === 1 ? new Promise(() => {}) : answer;
  };
  try {
    const inDoubt = handle.propose(valueOf(KEY, 3), { timeoutMs: 30_000 }).catch((error) => error);
    await cluster.advance(500);
    await shards.complete(shards.move(2, {}, 1));
    cluster.crash(4);
    await cluster.advance(3_000);
    expect(await shards.complete(handle.propose(valueOf(KEY, 4)))).toBe(4);
    expect(await shards.complete(inDoubt)).toMatchObject({ outcome: 'unknown' });
  } finally {
    ByteMachine.prototype.request = request;
  }
  expect(await shards.complete(handle.read(KEY))).toEqual([1, 2, 3, 4]);
});
