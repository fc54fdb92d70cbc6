/** How a slot is copied: before any freeze, within a rate, and together with other empty slots. */

import { afterEach, expect, test } from '@jest/globals';
import { keysIn, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { slotMovesOf } from '../../../node/src/node-internal.ts';
import { KEY, KEYS, ShardsCluster } from './shards-cluster.ts';

const BYTES = KEYS.reduce((sum, key) => sum + valueOf(key, 1).length, 0);

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

const timed = async (promise: Promise<unknown>): Promise<number> => {
  const beganMs = shards.cluster.clock.monotonicMs();
  await shards.complete(promise);
  return shards.cluster.clock.monotonicMs() - beganMs;
};

test('an idle slot moves within its rate and without a freeze, however long that takes, and the move is logged and measured', async () => {
  const [lines, observed] = [[], []];
  const log = (_level, text, facts) => void (text === 'a slot has moved' && lines.push(facts));
  const observe = (name, value) => void (name === 'gaios_slot_move_seconds' && observed.push(value));
  const metrics = { count() {}, gauge() {}, observe };
  shards = await ShardsCluster.start(undefined, { node: { logger: { log }, metrics } });
  // That is more than the default timeout.
  const tookMs = await timed(shards.move(2, { pauseMs: 1, maxBytesPerSecond: Math.floor(BYTES / 15) }));
  expect(tookMs).toBeGreaterThan(15_000);
  expect(tookMs).toBeLessThan(18_000);
  expect(await shards.settled()).toEqual({ 2: KEYS.length });
  expect(lines).toMatchObject([{ smId: SHARDS, slot: 0, from: 0, to: 2, bytes: BYTES }]);
  expect(lines[0].pausedMs).toBeLessThan(50);
  expect(lines[0].durationMs).toBeGreaterThan(15_000);
  expect(observed).toEqual([lines[0].durationMs / 1000]);
});

test('a write during the early copy does not wait, and the frozen copy has it and pays for its speed afterwards', async () => {
  shards = await ShardsCluster.start();
  const moved = shards.move(2, { maxBytesPerSecond: Math.floor(BYTES / 3) });
  await shards.untilCopying(2);
  const [copiedKey] = shards.keysAt(2);
  expect(await timed(shards.handle(copiedKey).propose(valueOf(copiedKey, 2)))).toBeLessThan(30);
  await shards.cluster.until('the freeze', () => shards.states.includes('leaving'));
  const writing = timed(shards.handle(copiedKey).propose(valueOf(copiedKey, 3)));
  expect(await writing).toBeLessThan(1_500);
  expect(await timed(moved)).toBeGreaterThan(2_000);
  expect(await shards.complete(shards.handle(copiedKey).read(copiedKey))).toEqual([1, 2, 3]);
  expect(await shards.settled()).toEqual({ 2: KEYS.length });
});

test.each([
  ['its owner cancels', 0],
  ['a third group replaces', 1],
])('a move to %s an early copy', async (_, groupIdx) => {
  shards = await ShardsCluster.start();
  const first = shards.move(2, { maxBytesPerSecond: 20 }).catch((error: unknown) => error);
  await shards.untilCopying(2);
  await shards.complete(shards.move(groupIdx));
  const message = expect.stringContaining('another move has taken it');
  expect(await shards.complete(first)).toMatchObject({ code: 'NOT_EXECUTED', message });
  expect(await shards.settled()).toEqual({ [groupIdx]: KEYS.length });
});

test('empty slots move in a few entries, and leave behind those that have a key or get one meanwhile', async () => {
  shards = await ShardsCluster.start();
  const { cluster, node } = shards;
  const slots = Array.from({ length: 100 }, (_, at) => 2 * at);
  const entries = () => node.status().groups.reduce((sum, { executedUpTo }) => sum + executedUpTo, 0);
  const before = entries();
  const moved = slotMovesOf(shards.node).moveEmpty(
    { smId: SHARDS, from: 0, to: 2, slots },
    { timeoutMs: 10_000 },
  );
  await cluster.until('the first step', () => shards.states.includes('arriving'));
  const [late] = keysIn(2, 1);
  await shards.complete(shards.handle(late).propose(valueOf(late, 7)));
  expect(await shards.complete(moved)).toEqual(slots.slice(2));
  expect(await shards.settled()).toEqual({ 0: KEYS.length });
  expect(entries() - before).toBeLessThan(25);
  const { groups, conflicts } = await shards.complete(node.showSlots(SHARDS));
  expect([groups[2].slots, conflicts]).toEqual([slots.slice(2), []]);
  expect(await shards.complete(shards.handle(late).read(late))).toEqual([7]);
  expect(await shards.complete(shards.handle(KEY).propose(valueOf(KEY, 2)))).toBe(2);
});
