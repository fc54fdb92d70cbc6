/** The window between sender and receiver: repeated messages, and acknowledgements that cover several messages. */

import { expect, test } from '@jest/globals';
import { chunkCrc, TRANSFER_DEFAULTS, type CheckpointMessageOf } from '../src/index.ts';
import { contentOf, noise, World, writeCheckpoint } from './world.ts';

const CHUNKS = 64;

/** Node 2 has a checkpoint that cannot be compressed, and node 1 needs it. */
const pair = async (world: World): Promise<void> => {
  await world.add(1);
  const sender = await world.add(2);
  await writeCheckpoint(sender.store, 1000, [
    { smId: 1, path: 'a', bytes: noise(CHUNKS * world.options.chunkBytes) },
  ]);
};

const receive = async (world: World): Promise<void> => {
  const receiver = world.node(1);
  receiver.exchange.fetcher.need();
  await world.clock.runUntil(() => receiver.installed.length > 0, 600_000);
  expect([receiver.installed.length, receiver.failures()]).toEqual([1, []]);
};

test('repeated messages are unchanged, although buffers are reused', async () => {
  const world = new World();
  await pair(world);
  const lost = new Set<number>();
  let wrong = 0;
  world.watch = (_from, _to, message) => {
    if (message.kind !== 'SendFile') return true;
    const { crc, ...plain } = message;
    if (chunkCrc(plain) !== crc) wrong++;
    if (message.seq % 5 !== 2 || lost.has(message.seq)) return true;
    lost.add(message.seq);
    return false;
  };
  await receive(world);
  expect([lost.size > CHUNKS / 6, wrong]).toEqual([true, 0]);
});

test('a slow disk acknowledges several messages at once, but at most a quarter of the window', async () => {
  const world = new World();
  await pair(world);
  Object.assign(world.node(1).volume.options, { clock: world.clock, delayMs: () => 20 });
  const acks: CheckpointMessageOf<'SendFileAck'>[] = [];
  world.watch = (_from, _to, message) => {
    if (message.kind === 'SendFileAck') acks.push(message);
    return true;
  };
  await receive(world);
  // The first two messages, the manifest and the framework's state, are smaller than a full chunk.
  const full = acks.filter(({ next }) => next > 2);
  const steps = full.slice(1).map(({ next }, at) => next - (full[at]?.next ?? 0));
  const { chunkBytes, windowBytes } = world.options;
  expect(Math.max(...steps)).toBe(windowBytes / chunkBytes / 4);
  expect(acks.length).toBeLessThan(0.7 * CHUNKS);
});

test('a receiver that is down takes nothing from the rate, and gets the rest when it is back', async () => {
  const world = new World(1, { rateBytesPerSecond: 100_000 });
  await pair(world);
  const sentBytes = (): number => world.sent.get(2)?.bytes ?? 0;
  world.node(1).exchange.fetcher.need();
  await world.clock.runUntil(() => sentBytes() > 500_000, 60_000);
  // Its process goes on, as behind a broken link.
  world.node(1).up = false;
  const before = sentBytes();
  await world.clock.runUntil(() => false, 10_000);
  expect(sentBytes() - before).toBeLessThan(2 * world.options.chunkBytes);
  world.node(1).up = true;
  await world.clock.runUntil(() => world.node(1).installed.length > 0, 60_000);
  expect(world.node(1).installed).toHaveLength(1);
});

test('many files take few round trips, although the receiver has an older checkpoint', async () => {
  const world = new World(1, { ...TRANSFER_DEFAULTS, compress: false });
  const [receiver, sender] = [await world.add(1), await world.add(2)];
  const bytes = noise(64 * 1024);
  const files = Array.from({ length: 200 }, (_, at) => ({ smId: 1, path: `table-${at}`, bytes }));
  const sent = await writeCheckpoint(sender.store, 1000, files);
  await writeCheckpoint(
    receiver.store,
    900,
    files.filter((_, at) => at % 4 === 0),
  );
  world.weather = { delayMs: 50 };
  const beganMs = world.clock.monotonicMs();
  await receive(world);
  expect((world.clock.monotonicMs() - beganMs) / 100).toBeLessThan(25);
  expect(world.sent.get(2)?.bytes).toBeLessThan(152 * bytes.length);
  expect(await contentOf(receiver.store, receiver.installed[0])).toEqual(await contentOf(sender.store, sent));
});

test('a receiver whose disk hashes its older checkpoint slowly does not take the sender for silent', async () => {
  const world = new World(1, { silenceMs: 3_000 });
  await pair(world);
  const { store, volume } = world.node(1);
  await writeCheckpoint(store, 900, [
    { smId: 1, path: 'a', bytes: noise(CHUNKS * world.options.chunkBytes) },
  ]);
  world.watch = (_from, _to, { kind }) => {
    if (kind === 'AskForHashes') Object.assign(volume.options, { clock: world.clock, delayMs: () => 2_000 });
    if (kind === 'BlockHashes') Object.assign(volume.options, { delayMs: () => 0 });
    return true;
  };
  await receive(world);
  expect(world.clock.monotonicMs()).toBeGreaterThan(world.options.silenceMs);
});

test('on a link of 0.5 Mbit/s, a transfer sends little twice, and queues little', async () => {
  const world = new World(1, TRANSFER_DEFAULTS);
  const bytesPerSecond = 62_500;
  const bytes = noise(20 * world.options.chunkBytes);
  await world.add(1);
  await writeCheckpoint((await world.add(2)).store, 1000, [{ smId: 1, path: 'a', bytes }]);
  world.weather = { bytesPerSecond, delayMs: 50 };
  let queuedMax = 0;
  world.watch = () => {
    const carried = (world.clock.monotonicMs() / 1000) * bytesPerSecond;
    queuedMax = Math.max(queuedMax, (world.sent.get(2)?.bytes ?? 0) - carried);
    return true;
  };
  await receive(world);
  expect(world.sent.get(2)?.bytes).toBeLessThan(1.2 * bytes.length);
  expect(queuedMax).toBeLessThan(3 * world.options.chunkBytes);
});

test.each([
  ['only one message if the link has stalled', false],
  ['the window if it was lost', true],
])('after a silence, the sender repeats %s', async (_what, isLost) => {
  const world = new World();
  await pair(world);
  const seqs: number[] = [];
  let untilMs = 0;
  world.watch = (_from, _to, message) => {
    if (message.kind !== 'SendFile') return true;
    const nowMs = world.clock.monotonicMs();
    if (message.seq === CHUNKS / 2 && untilMs === 0) untilMs = nowMs + 1.5 * world.options.resendMs;
    seqs.push(message.seq);
    world.weather = { delayMs: Math.max(1, untilMs - nowMs) };
    return !isLost || nowMs >= untilMs;
  };
  await receive(world);
  const { windowBytes, chunkBytes } = world.options;
  // In the second case, the first probe is lost as well.
  expect(seqs.length - new Set(seqs).size).toBe(isLost ? 2 + windowBytes / chunkBytes : 1);
});
