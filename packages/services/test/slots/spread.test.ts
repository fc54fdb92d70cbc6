/** What a spread makes of data, load, large slots, an operator's moves, and nodes that are down. */

import { afterEach, expect, test } from '@jest/globals';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import type { LeftSlot } from '../../src/api/slot-types.ts';
import { KEY, ShardsCluster } from './shards-cluster.ts';

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

const start = async (make?: () => Shards) => {
  shards = await ShardsCluster.start(make, { groupCount: 2 });
};

/** Gives each slot one key of about that size. */
const fill = (slots: readonly number[], bytes: number) =>
  shards.complete(
    Promise.all(
      slots.map((slot) => {
        const [key] = keysIn(slot, 1);
        return shards.handle(key).propose(valueOf(key, ...Array(bytes / 2).fill(1)));
      }),
    ),
  );

const ownersOf = async (slots: readonly number[]): Promise<number[]> =>
  (await shards.complete(Promise.all(slots.map((slot) => shards.node.locateSlot(SHARDS, slot))))).map(
    ({ groupIdx }) => groupIdx,
  );

/** Repeats a call until the function that this returns is called. */
const keepCalling = (call: () => Promise<unknown>, everyMs: number): (() => Promise<unknown>) => {
  const load = { isOver: false };
  const calling = (async () => {
    while (!load.isOver) {
      await call();
      await new Promise<void>((resolve) => shards.cluster.clock.setTimer(everyMs, resolve));
    }
  })();
  return () => ((load.isOver = true), shards.complete(calling));
};

/** Spreads over four groups. Resolves with the moves, the slots that were left, and the time. */
const spread = async (options = {}) => {
  const [{ clock }, left] = [shards.cluster, [] as LeftSlot[]];
  const beganMs = clock.monotonicMs();
  const onLeft = (slot: LeftSlot) => left.push(slot);
  const moves = await shards.complete(shards.node.spreadSlots(SHARDS, 4, { onLeft, ...options }));
  return { moves, left, tookMs: clock.monotonicMs() - beganMs };
};

test('a spread gives each group its share of the tenants, and moves the empty slots together', async () => {
  await start();
  const tenants = [4, 8, 12, 16, 20, 24, 28, 32];
  await fill(tenants, 20_000);
  const { moves, tookMs } = await spread();
  expect((await ownersOf(tenants)).toSorted((a, b) => a - b)).toEqual([0, 0, 1, 1, 2, 2, 3, 3]);
  expect(moves.length).toBeGreaterThanOrEqual(256);
  expect(tookMs).toBeLessThan(5_000);
  expect((await spread()).moves).toEqual([]);
});

test('a spread separates the busy slots, whichever node serves their calls', async () => {
  await start();
  const busy = [1, 5, 9];
  const [first, second, third] = busy.map((slot) => keysIn(slot, 1)[0]);
  const { cluster } = shards;
  const place = await shards.complete(shards.node.locateSlot(SHARDS, 9));
  const stops = [
    () => shards.handle(first).read(first),
    () => cluster.node(2).stateMachine(SHARDS, { key: second }).read(second),
    () =>
      cluster
        .node(3)
        .read(1, SHARDS, third, { place })
        .catch(() => {}),
  ].map((call) => keepCalling(call, 10));
  await spread();
  for (const stop of stops) await stop();
  expect(new Set(await ownersOf(busy)).size).toBe(3);
});

test("a spread leaves an operator's move, unless it is told to ignore the pins", async () => {
  await start();
  await fill([1, 2], 20_000);
  await shards.complete(shards.move(1, {}, 2));
  await shards.complete(shards.move(1, {}, 6));
  expect((await spread()).left).toMatchObject(
    [2, 6].map((slot) => ({ slot, groupIdx: 1, reason: 'pinned' })),
  );
  const [other, ...pinned] = await ownersOf([1, 2, 6]);
  expect([other === 1, pinned]).toEqual([false, [1, 1]]);
  await shards.complete(shards.move(1, {}, 1));
  expect((await spread({ ignorePins: true })).left).toEqual([]);
  expect(new Set(await ownersOf([1, 2])).size).toBe(2);
});

test('a spread leaves a busy slot whose copy exceeds the pause, names it, and moves another', async () => {
  await start();
  // Slot 0 has 30 pages. Slot 2 is larger, so the plan keeps that one.
  await fill([2], 1_000);
  const stop = keepCalling(() => shards.handle(KEY).propose(valueOf(KEY)), 50);
  const { left, moves } = await spread({ pauseMs: 60 });
  await stop();
  expect(left).toMatchObject([{ slot: 0, groupIdx: 0, reason: 'pause' }]);
  expect(moves.map(({ slot }) => slot)).toContain(2);
  expect(shards.warnings.join()).toContain('a spread has left a slot');
  const { groups } = await shards.complete(shards.node.showSlots(SHARDS));
  for (const { slots } of groups) expect(Math.abs(slots.length - 128)).toBeLessThanOrEqual(1);
});

test('maxBytesPerSecond limits all moves of a spread together', async () => {
  await start();
  await fill([4, 8, 12, 16, 20, 24, 28, 32], 20_000);
  // Six of the eight tenants move.
  const { tookMs } = await spread({ maxBytesPerSecond: 10_000 });
  expect(tookMs).toBeGreaterThan(12_000);
  expect(tookMs).toBeLessThan(22_000);
});

test('a spread waits for a slow copy that an interrupted call has begun', async () => {
  await start();
  const controller = new AbortController();
  const moving = shards.move(1, { maxBytesPerSecond: 20, signal: controller.signal }).catch(() => {});
  await shards.untilCopying(1);
  controller.abort();
  await shards.complete(moving);
  const { tookMs, left } = await spread({ timeoutMs: 3_000 });
  expect([tookMs > 10_000, left]).toEqual([true, [expect.objectContaining({ slot: 0, groupIdx: 1 })]]);
});

test('a node that is down keeps new groups from taking the version of their class, and the error says so', async () => {
  class Second extends Shards {
    static readonly version = 2;
  }
  await start(() => new Second());
  const { cluster } = shards;
  await cluster.advance(5_000);
  cluster.crash(3);
  await cluster.advance(5_000);
  const { code, message } = await shards.failureOf(shards.node.spreadSlots(SHARDS, 4));
  expect([code, message]).toEqual(['NOT_DEPLOYED', expect.stringMatching(/^node 3 is down/)]);
  expect(message).not.toContain('deploy');
  await shards.complete(cluster.boot(3));
  expect((await spread()).moves).toHaveLength(256);
});

test('a spread finishes if exportSlot is slow even for empty slots, as when it filters all keys', async () => {
  class Filtering extends Shards {
    #turn = Promise.resolve();

    override async exportSlot(slot, after) {
      const pass = () => new Promise<void>((resolve) => shards.cluster.clock.setTimer(60, resolve));
      await (this.#turn = this.#turn.then(pass));
      return super.exportSlot(slot, after);
    }
  }
  shards = await ShardsCluster.start(() => new Filtering(), { groupCount: 2, voters: 1 });
  const moves = await shards.complete(shards.node.spreadSlots(SHARDS, 3));
  expect(moves.length).toBeGreaterThanOrEqual(170);
});

test('the empty slots move together even if the voters are too busy to look at all of them at once', async () => {
  class Busy extends Shards {
    override async exportSlot(slot, after) {
      await new Promise<void>((resolve) => shards.cluster.clock.setTimer(20, resolve));
      return super.exportSlot(slot, after);
    }
  }
  let movedAlone = 0;
  const log = (_level: string, text: string) => void (text === 'a slot has moved' && movedAlone++);
  shards = await ShardsCluster.start(() => new Busy(), { groupCount: 2, node: { logger: { log } } });
  await fill([2, 4], 20_000);
  const moves = await shards.complete(shards.node.spreadSlots(SHARDS, 3));
  expect(moves.length).toBeGreaterThanOrEqual(170);
  expect(movedAlone).toBe(moves.filter(({ slot }) => [0, 2, 4].includes(slot)).length);
});
