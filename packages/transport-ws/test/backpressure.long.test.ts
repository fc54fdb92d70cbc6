/** Slow peers, full queues, and large payloads that must not delay others. */

import { afterEach, expect, test } from '@jest/globals';
import { frameTypes, headerBytes, sealFrame } from '../src/frames/frame.ts';
import { connectRaw } from './raw-peer.ts';
import {
  addressOf,
  closeAll,
  eventually,
  identity,
  isUp,
  pause,
  secret,
  startNode,
  startPair,
} from './support.ts';

afterEach(closeAll);

const kib = 1024;

function numbered(value: number, size: number): Buffer {
  const bytes = Buffer.alloc(size);
  bytes.writeUInt32BE(value);
  return bytes;
}

test('a slow peer: the oldest consensus payloads are dropped, urgent ones overtake, and memory is limited', async () => {
  const queueBytes = 1024 * kib;
  const tuning = { consensusQueueBytesMax: queueBytes, socketBytesMax: 64 * kib };
  const node = await startNode({
    identity: identity(1),
    secret,
    tuning,
    peers: [{ nodeId: 2, address: 'localhost:1' }],
  });
  const slow = await connectRaw({ address: addressOf(node).address, self: identity(2), to: 1 });
  await eventually(() => isUp(node, 2));
  slow.ws.pause();
  const status = (): { queuedBytes: number; dropped: number } => node.transport.peers().at(0)!;
  // The kernel's own buffers take some megabytes first.
  const [size, count] = [64 * kib, 400];
  for (let value = 0; value < count; value++) {
    node.transport.send(2, 'consensus', numbered(value, size));
    expect(status().queuedBytes).toBeLessThanOrEqual(queueBytes + 64 * kib + size * 2);
    if (value % 20 === 0) await pause(1);
  }
  expect(status().dropped).toBeGreaterThan(0);
  node.transport.sendUrgent(2, numbered(1_000_000, 100));
  const seen: number[] = [];
  slow.ws.on('message', (data: Buffer) => seen.push(data.readUInt32BE(headerBytes)));
  slow.ws.resume();
  await eventually(() => seen.length === count + 1 - status().dropped);
  const ordinary = seen.filter((value) => value < count);
  expect(ordinary).toEqual(ordinary.toSorted((a, b) => a - b));
  expect(ordinary.at(-1)).toBe(count - 1);
  // All payloads that were still in the queue arrived after the urgent one.
  const waited = queueBytes / size;
  expect(seen.length - 1 - seen.indexOf(1_000_000)).toBeGreaterThanOrEqual(waited - 1);
  expect(node.metrics.get('dropped_total why=queue-full')).toBe(status().dropped);
});

test('a slow peer: bulk keeps what is queued and drops the newest', async () => {
  const tuning = { bulkQueueBytesMax: 512 * kib, socketBytesMax: 64 * kib, chunkBytes: 64 * kib };
  const node = await startNode({
    identity: identity(1),
    secret,
    tuning,
    peers: [{ nodeId: 2, address: 'localhost:1' }],
  });
  const { address } = addressOf(node);
  const slow = await connectRaw({ address, self: identity(2), to: 1, channel: 'bulk' });
  slow.ws.pause();
  const [size, count] = [64 * kib, 400];
  for (let value = 0; value < count; value++) {
    node.transport.send(2, 'bulk', numbered(value, size));
    if (value % 20 === 0) await pause(1);
  }
  const { dropped } = node.transport.peers().at(0)!;
  expect(dropped).toBeGreaterThan(0);
  const seen: number[] = [];
  slow.ws.on('message', (data: Buffer) => seen.push(data.readUInt32BE(headerBytes)));
  slow.ws.resume();
  await eventually(() => seen.length === count - dropped);
  expect(seen.slice(0, 8)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  expect(seen).not.toContain(count - 1);
});

test('dropped payloads are counted with the same labels, whatever the cause', async () => {
  const node = await startNode({
    identity: identity(1),
    secret,
    peers: [{ nodeId: 2, address: '127.0.0.1:1' }],
  });
  node.transport.sendUrgent(2, Buffer.from('down'));
  node.transport.sendUrgent(3, Buffer.from('unknown'));
  node.transport.send(3, 'bulk', Buffer.from('unknown'));
  expect(node.metrics.get('dropped_total channel=consensus')).toBe(2);
  expect(node.metrics.labelNames.get('gaios_transport_dropped_total')).toEqual(new Set(['channel,why']));
});

test('little is queued for a peer that is down, and no urgent payloads', async () => {
  const tuning = { downQueueBytesMax: 10 * kib, downQueuePayloadsMax: 50 };
  const peers = [{ nodeId: 2, address: 'localhost:1' }];
  const node = await startNode({ identity: identity(1), secret, tuning, peers });
  for (let value = 0; value < 100; value++) {
    node.transport.send(2, 'consensus', numbered(value, kib));
    node.transport.send(2, 'bulk', Buffer.alloc(0));
  }
  node.transport.sendUrgent(2, Buffer.from('beat'));
  expect(node.transport.peers()[0]).toMatchObject({ queuedBytes: 10 * kib, dropped: 90 + 50 + 1 });
});

test('a payload that is too large is refused by the sender and counted', async () => {
  const tuning = { consensusPayloadBytesMax: 4 * kib, bulkPayloadBytesMax: 16 * kib, chunkBytes: 4 * kib };
  const [one, two] = await startPair({ tuning });
  await eventually(() => isUp(one, 2) && isUp(two, 1));
  one.transport.send(2, 'consensus', Buffer.alloc(4 * kib + 1));
  one.transport.sendUrgent(2, Buffer.alloc(4 * kib + 1));
  one.transport.send(2, 'bulk', Buffer.alloc(16 * kib + 1));
  one.transport.send(2, 'bulk', Buffer.alloc(16 * kib));
  one.transport.send(2, 'consensus', Buffer.alloc(4 * kib));
  await eventually(() => two.log.messages.length === 2);
  expect(one.transport.peers().at(0)!.dropped).toBe(3);
  expect(one.metrics.get('dropped_total why=too-large')).toBe(3);
  expect([one.log.downs, two.log.downs]).toEqual([[], []]);
});

test('a payload of 64 MiB passes in chunks without delaying urgent and consensus payloads', async () => {
  const [one, two] = await startPair();
  one.transport.send(2, 'bulk', Buffer.from('open'));
  await eventually(() => isUp(one, 2) && two.log.messages.length === 1);
  const large = Buffer.alloc(64 * kib * kib);
  for (let at = 0; at < large.length; at += 4096) large.writeUInt32BE(at, at);
  one.transport.send(2, 'bulk', large);
  for (let value = 0; value < 20; value++) {
    one.transport.sendUrgent(2, Buffer.from(`urgent ${value}`));
    one.transport.send(2, 'consensus', Buffer.from(`ordinary ${value}`));
    await pause(1);
  }
  await eventually(() => two.log.messages.length === 42);
  const order = two.log.messages.slice(1).map(({ payload }) => payload.length);
  expect(order.findIndex((length) => length === large.length)).toBeGreaterThanOrEqual(20);
  const arrived = two.log.messages.find(({ payload }) => payload.length === large.length)!;
  expect([arrived.channel, large.equals(arrived.payload)]).toEqual(['bulk', true]);
});

test('a large payload does not arrive in part if the connection breaks in the middle', async () => {
  const [one, two] = await startPair({ tuning: { chunkBytes: 16 * kib, socketBytesMax: 64 * kib } });
  one.transport.send(2, 'bulk', Buffer.from('open'));
  await eventually(() => two.log.messages.length === 1);
  const large = Buffer.alloc(8 * kib * kib, 3);
  one.transport.send(2, 'bulk', large);
  const { address } = addressOf(two);
  await pause(1);
  await two.transport.close();
  const again = await startNode({
    identity: identity(2, 2),
    secret,
    listenAddress: address,
    peers: [addressOf(one)],
  });
  // Until the break is noticed, payloads are lost with the old connection.
  await eventually(() => one.metrics.get('closed_total channel=bulk') === 1);
  one.transport.send(2, 'bulk', Buffer.from('after'));
  await eventually(() => again.log.messages.length > 0);
  // The payload may be lost with the connection, but must not arrive in part.
  for (const { payload } of again.log.messages) {
    expect(large.equals(payload) || Buffer.from('after').equals(payload)).toBe(true);
  }
});

test('a peer that sends small frames without end does not block others', async () => {
  const peers = [{ nodeId: 2, address: '127.0.0.1:1' }];
  const one = await startNode({ identity: identity(1), secret, peers });
  const peer = await connectRaw({ address: one.transport.address!, self: identity(2), to: 1 });
  const count = 40_000;
  const perTurn = [0];
  one.log.onMessage = () => void perTurn.push(perTurn.pop()! + 1);
  for (let sequence = 0; sequence < count; sequence++)
    peer.ws.send(sealFrame({ type: frameTypes.payload, sequence, body: Buffer.of(1) }));
  while (perTurn.reduce((sum, each) => sum + each) < count) {
    perTurn.push(0);
    await new Promise(setImmediate);
  }
  // One read of a socket brings 64 KiB; without pauses, a turn would handle 32 of those.
  expect(Math.max(...perTurn)).toBeLessThan(5_000);
});
