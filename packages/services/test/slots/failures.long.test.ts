/** Moves that cannot succeed. The slot stays whole where it was, and the caller or the status says why. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { KEY, KEYS, ShardsCluster } from './shards-cluster.ts';

jest.setTimeout(60_000);

const MiB = 2 ** 20;

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

const expectStays = async (move: Promise<void>, code: string, text: string): Promise<void> => {
  expect(await shards.failureOf(move)).toMatchObject({
    code,
    outcome: 'not-executed',
    message: expect.stringContaining(text),
  });
  expect(await shards.settled()).toEqual({ 0: KEYS.length });
};

test.each([
  [
    'throws',
    () => {
      throw new Error('a secret');
    },
    'MACHINE_QUERY_FAILED',
    'exportSlot has thrown',
  ],
  ['returns no page', () => null, 'INVALID_ARGUMENT', '{ bytes, last }'],
  [
    'does not advance',
    (last) => ({ bytes: valueOf(last), last }),
    'INVALID_ARGUMENT',
    'the same `last` twice',
  ],
  [
    'returns too much',
    () => ({ bytes: new Uint8Array(MiB + 1), last: '' }),
    'VALUE_TOO_LARGE',
    'smaller pages',
  ],
])('if exportSlot %s, the writes go on at once', async (_, page, code, text) => {
  class Faulty extends Shards {
    override exportSlot(slot, after) {
      return after === KEYS[3] ? page(after) : super.exportSlot(slot, after);
    }
  }
  shards = await ShardsCluster.start(() => new Faulty(), { node: { tuning: { valueBytesMax: MiB } } });
  const beganMs = shards.cluster.clock.monotonicMs();
  await expectStays(shards.move(2), code, text);
  expect(await shards.complete(shards.handle(KEY).propose(valueOf(KEY, 2)))).toBe(2);
  expect(shards.cluster.clock.monotonicMs() - beganMs).toBeLessThan(1_000);
  expect(shards.warnings).toContain('the copy of a slot has failed, so the slot stays');
});

test('a copy that takes longer than its pause is given up, and can be repeated with a longer one', async () => {
  shards = await ShardsCluster.start();
  const moved = shards.move(2, { pauseMs: 20 });
  await shards.untilFrozen(2);
  await expectStays(moved, 'NOT_EXECUTED', 'within 20 ms');
  await expect(moved).rejects.toMatchObject({ facts: { exceedsPause: true } });
  await shards.complete(shards.move(2));
  expect(await shards.settled()).toEqual({ 2: KEYS.length });
});

test.each([
  ['source', 0],
  ['destination', 2],
])(
  'a new version in the %s ends the copy, and no move begins until both groups have it',
  async (_, upgraded) => {
    const imported = new Set<number>();
    class Old extends Shards {
      override execute(value, context) {
        if (context.move === 'import') imported.add(context.version);
        return super.execute(value, context);
      }
    }
    class New extends Old {
      static readonly version = 2;
    }
    const isNew = new Set<string>();
    shards = await ShardsCluster.start(
      (groupIdx, nodeId) => new (isNew.has(`${groupIdx}/${nodeId}`) ? New : Old)(),
    );
    const { cluster } = shards;
    const upgrade = async (groupIdx: number, nodeId: number) => {
      isNew.add(`${groupIdx}/${nodeId}`);
      await cluster.restart(nodeId);
    };
    // The copy waits for its rate while the nodes restart. Their caller is among them, so a second call learns the end.
    shards.move(2, { maxBytesPerSecond: 1 }).catch(() => {});
    await shards.untilCopying(2);
    for (const nodeId of cluster.nodeIds) await upgrade(upgraded, nodeId);
    await cluster.waitForLeaders();
    await expectStays(
      shards.move(2),
      'NOT_DEPLOYED',
      `group ${upgraded} has changed to version 2 during the copy`,
    );
    expect([...imported]).toEqual([1]);
    await expectStays(shards.move(2), 'NOT_DEPLOYED', 'finish the deployment');
    for (const nodeId of cluster.nodeIds) await upgrade(2 - upgraded, nodeId);
    await cluster.advance(10_000);
    await shards.complete(shards.move(2));
    expect(await shards.settled()).toEqual({ 2: KEYS.length });
  },
);

test('no move begins while a member lacks exportSlot', async () => {
  const without = () => Object.assign(new Shards(), { exportSlot: undefined });
  shards = await ShardsCluster.start((_, nodeId) => (nodeId === 3 ? without() : new Shards()));
  await expectStays(shards.move(2), 'NOT_DEPLOYED', 'no `exportSlot` on node 3');
  await shards.complete(shards.node.destroyGroup(2));
});

test('disks that fill up end a copy, let it be deleted, and refuse the next move', async () => {
  shards = await ShardsCluster.start(undefined, { node: { tuning: { diskReserveBytes: MiB } } });
  const { cluster } = shards;
  const resize = (bytes: number) =>
    cluster.nodeIds.forEach((nodeId) => (cluster.disk(nodeId).bytesMax = bytes));
  resize(100 * MiB);
  for (const nodeId of cluster.nodeIds) await cluster.restart(nodeId);
  cluster.network.setBehaviour({ delayMs: [60, 60] });
  const moved = shards.move(2, { pauseMs: 60_000 });
  await shards.untilCopying(2);
  resize(0.9 * MiB);
  await expectStays(moved, 'NO_SPACE', 'nearly full');
  await expectStays(shards.move(2), 'NO_SPACE', 'nearly full');
  // The second move has not even frozen the slot.
  expect(await shards.complete(shards.node.locateSlot(SHARDS, 0))).toMatchObject({ groupIdx: 0, epoch: 1 });
});

test('a drop that deletes nothing is slowed down and reported, until the class is mended', async () => {
  let [deletes, drops] = [false, 0];
  class Keeping extends Shards {
    override execute(value, context) {
      if (context.move !== 'drop' || deletes) return super.execute(value, context);
      drops++;
      return 0;
    }
  }
  shards = await ShardsCluster.start(() => new Keeping());
  await shards.complete(shards.move(2));
  await shards.cluster.advance(10_000);
  const problem = "slot 0 of machine 1 is still dropping: the class's drop seems to delete nothing";
  expect([shards.problems, shards.warnings]).toEqual([[problem], [problem]]);
  expect(drops / 3).toBeLessThan(130);
  await shards.cluster.waitForConvergence();
  deletes = true;
  expect(await shards.settled()).toEqual({ 2: KEYS.length });
  expect(shards.problems).toEqual([]);
});

test('a step that keeps failing is reported', async () => {
  let isBroken = true;
  class Broken extends Shards {
    override exportSlot(slot, after, { groupIdx } = { groupIdx: 0 }) {
      if (isBroken && groupIdx === 0 && shards.keysAt(2).length === KEYS.length && after === undefined)
        throw new Error('a secret');
      return super.exportSlot(slot, after);
    }
  }
  shards = await ShardsCluster.start(() => new Broken());
  await shards.complete(shards.move(2));
  await shards.cluster.advance(7_000);
  expect(shards.problems).toEqual([
    "slot 0 of machine 1 is still dropping: exportSlot has thrown; see the nodes' logs for the cause",
  ]);
  isBroken = false;
  expect(await shards.settled()).toEqual({ 2: KEYS.length });
});

test('bad arguments move nothing', async () => {
  shards = await ShardsCluster.start();
  await expectStays(shards.move(2, {}, 512), 'INVALID_ARGUMENT', 'from 0 to 511');
  await expectStays(shards.move(2, { pauseMs: Number.NaN }), 'INVALID_ARGUMENT', 'pauseMs');
  await expectStays(shards.move(2, { maxBytesPerSecond: 0 }), 'INVALID_ARGUMENT', 'maxBytesPerSecond');
  await expectStays(shards.move(1.5), 'INVALID_ARGUMENT', 'the group');
  await expectStays(shards.move(7), 'UNKNOWN_GROUP', '');
  await expectStays(shards.node.moveSlot(9, 0, 1), 'INVALID_ARGUMENT', '`static groups`');
});
