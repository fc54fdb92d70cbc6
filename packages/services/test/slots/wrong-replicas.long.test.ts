/** A move copies what a majority of the source has, under a version that can export it. */

import { afterEach, expect, test } from '@jest/globals';
import { Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { slotMovesOf } from '../../../node/src/node-internal.ts';
import { KEY, KEYS, ShardsCluster } from './shards-cluster.ts';

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

/** All keys of slot 0 in one page, which `write` turns into text. The page is too large to be sent in place of its digest. */
const withPages = (write: (rows: unknown[], nodeId: number) => unknown[], hasHash = false) => {
  class OnePage extends Shards {
    nodeId = 0;

    override execute(value, context) {
      if (context.move !== 'import') return super.execute(value, context);
      for (const row of JSON.parse(Buffer.from(value).toString()).filter(Array.isArray))
        this.lists.set(row[0], row[1]);
      return 0;
    }

    override exportSlot(slot, after) {
      const rows = this.keysOf(slot).map((key) => [key, this.lists.get(key)]);
      if (after !== undefined || rows.length === 0) return undefined;
      return { bytes: Buffer.from(JSON.stringify(write(rows, this.nodeId)).padEnd(5_000)), last: 'all' };
    }
  }
  class Hashed extends OnePage {
    override stateHash() {
      return Buffer.from(JSON.stringify([...this.lists].toSorted(([a], [b]) => (a < b ? -1 : 1))));
    }
  }
  return (_groupIdx: number, nodeId: number) => Object.assign(new (hasHash ? Hashed : OnePage)(), { nodeId });
};

let salt = 0;
const inOneOrder = (rows: unknown[]) => rows;
const inOwnOrder = (rows: unknown[], nodeId: number) => [...rows.slice(nodeId), ...rows.slice(0, nodeId)];
const salted = (rows: unknown[]) => [++salt, ...rows];

const spoil = async (nodeId: number, list: number[]): Promise<void> => {
  await shards.cluster.waitForConvergence();
  shards.machineAt(0, nodeId).lists.set(KEY, list);
};

const expectMoved = async (): Promise<void> => {
  await shards.complete(shards.move(2));
  expect(await shards.complete(shards.handle(KEY).read(KEY))).toEqual([1]);
  expect(shards.keysAt(2)).toHaveLength(KEYS.length);
};

test.each([
  ['equal bytes', withPages(inOneOrder)],
  ['another order on each replica', withPages(inOwnOrder)],
  ['other bytes in each call, and a stateHash', withPages(salted, true)],
])("the driver's own replica is outvoted if the class exports %s", async (_, make) => {
  shards = await ShardsCluster.start(make);
  await spoil(shards.cluster.leaderOf(2).nodeId, [9]);
  await expectMoved();
});

test.each([1, 2, 3])(
  'a checkpoint shows that replica %i is wrong, if the class has no stateHash',
  async (nodeId) => {
    shards = await ShardsCluster.start(withPages(salted));
    await spoil(nodeId, [9]);
    await expectMoved();
  },
);

test.each([1, 2, 3])(
  'replica %i is not copied for having the right words in the wrong rows',
  async (nodeId) => {
    shards = await ShardsCluster.start(withPages(inOwnOrder));
    await shards.complete(shards.handle(KEYS[1]).propose(valueOf(KEYS[1], 2)));
    await spoil(nodeId, [1, 2]);
    shards.machineAt(0, nodeId).lists.set(KEYS[1], [1]);
    await expectMoved();
  },
);

test('a class whose pages differ moves while a voter is down', async () => {
  shards = await ShardsCluster.start(withPages(salted));
  await shards.cluster.stop(3);
  await shards.cluster.waitForLeaders();
  await expectMoved();
});

test('a slot stays, and is never frozen, if neither its pages nor the checkpoints can be compared', async () => {
  let write = salted;
  const make = withPages((rows) => write(rows));
  shards = await ShardsCluster.start((groupIdx, nodeId) => {
    const machine = make(groupIdx, nodeId);
    const padded = () => Buffer.from(JSON.stringify([...machine.lists]) + ' '.repeat(nodeId));
    return Object.assign(machine, {
      beginSnapshot: () => ({ bytes: ReadableStream.from([padded()]), abort() {} }),
    });
  });
  await spoil(shards.cluster.leaderOf(2).nodeId, [9]);
  const states = new Set<string>();
  let failure: unknown;
  shards.move(2).then(
    () => (failure = 'none'),
    (error) => (failure = error),
  );
  await shards.cluster.until('the move ends', () => {
    for (const state of shards.states) states.add(state);
    return failure !== undefined;
  });
  const message = expect.stringContaining('Let exportSlot return equal bytes for equal data, and try again');
  expect(failure).toMatchObject({ code: 'REPLICA_DIFFERS', outcome: 'not-executed', message });
  expect(states).not.toContain('leaving');
  expect(await shards.settled()).toEqual({ 0: KEYS.length });
  write = inOneOrder;
  await expectMoved();
});

test('a replica that goes wrong during the early copy is not trusted for the second', async () => {
  class Marked extends Shards {
    override exportSlot(slot, after) {
      const page = super.exportSlot(slot, after);
      return page && { ...page, bytes: Buffer.concat([page.bytes, Buffer.alloc(++salt % 97, ' ')]) };
    }
  }
  shards = await ShardsCluster.start(() => new Marked());
  const moved = shards.move(2);
  await shards.untilCopying(2);
  shards.machineAt(0, shards.cluster.leaderOf(2).nodeId).lists.set(KEYS[2], [9]);
  await shards.complete(shards.handle(KEY).propose(valueOf(KEY)));
  await shards.complete(moved);
  expect(await shards.complete(shards.handle(KEYS[2]).read(KEYS[2]))).toEqual([1]);
});

test('a source with one voter on another node moves pages that differ in each call', async () => {
  shards = await ShardsCluster.start(withPages(salted), { learners: 1 });
  const { cluster, node } = shards;
  const members = [{ nodeId: 4, address: cluster.addressOf(4), role: 'voter' as const }];
  await shards.complete(node.changeMembership(1, members, { timeoutMs: 60_000 }));
  await shards.complete(shards.move(1));
  await shards.cluster.advance(1_000);
  await expectMoved();
});

test('a slot stays if the hashes of its replicas have no majority', async () => {
  shards = await ShardsCluster.start(withPages(inOneOrder, true));
  for (const nodeId of [1, 2]) await spoil(nodeId, [9, nodeId]);
  const failure = { code: 'REPLICA_DIFFERS', outcome: 'not-executed' };
  expect(await shards.failureOf(shards.move(2))).toMatchObject(failure);
  expect(shards.machineAt(0, 3).lists.get(KEY)).toEqual([1]);
});

test('one replica that has lost a slot neither makes it count as empty, nor ends its drop', async () => {
  shards = await ShardsCluster.start();
  const { cluster } = shards;
  await cluster.waitForConvergence();
  const [wrong, slots] = [cluster.leaderOf(0).nodeId, [0, 2]];
  shards.machineAt(0, wrong).lists.clear();
  const moves = slotMovesOf(cluster.node(wrong));
  const batch = { smId: SHARDS, from: 0, to: 2, slots };
  expect(await shards.complete(moves.moveEmpty(batch, { timeoutMs: 5_000 }))).toEqual([2]);
  await expectMoved();
  await shards.settled();
  expect(cluster.nodeIds.flatMap((nodeId) => shards.keysAt(0, nodeId))).toEqual([]);
});

test('no slot moves before the version whose migration lets exportSlot find its keys is in force', async () => {
  class Second extends Shards {
    static readonly version = 2;

    override exportSlot(slot, after, { version } = { version: 1 }) {
      return version < 2 ? undefined : super.exportSlot(slot, after);
    }
  }
  let make = (): Shards => new Shards();
  shards = await ShardsCluster.start(() => make());
  const { cluster } = shards;
  await cluster.stop(3);
  make = () => new Second();
  for (const nodeId of [1, 2]) await cluster.restart(nodeId);
  await cluster.waitForLeaders();
  const message = expect.stringContaining('finish the deployment');
  const refusal = { code: 'NOT_DEPLOYED', outcome: 'not-executed', message };
  expect(await shards.failureOf(shards.move(2))).toMatchObject(refusal);
  const batch = { smId: SHARDS, from: 0, to: 2, slots: [0, 2] };
  const together = slotMovesOf(shards.node).moveEmpty(batch, { timeoutMs: 5_000 });
  expect(await shards.failureOf(together)).toMatchObject({ code: 'NOT_DEPLOYED' });
  await shards.complete(cluster.boot(3));
  await cluster.advance(1_000);
  await expectMoved();
});

test('a copy that has begun takes no page from a class whose version is not in force', async () => {
  class Second extends Shards {
    static readonly version = 2;

    override exportSlot() {
      return undefined;
    }
  }
  let make = (): Shards => new Shards();
  shards = await ShardsCluster.start((groupIdx) => (groupIdx === 0 ? make() : new Shards()));
  const { cluster } = shards;
  shards.move(2, { maxBytesPerSecond: 2 }).catch(() => {});
  await shards.untilCopying(2);
  make = () => new Second();
  for (const nodeId of [1, 2]) await cluster.restart(nodeId);
  expect(await shards.settled()).toEqual({ 0: KEYS.length });
});
