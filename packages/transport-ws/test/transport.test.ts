/** The transport over real sockets: connecting, sending, losing connections, reconnecting and closing. */

import { afterEach, expect, test } from '@jest/globals';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Identity } from '@gaios/sm-base';
import { WebSocketTransport } from '../src/index.ts';
import {
  addressOf,
  closeAll,
  eventually,
  identity,
  introduce,
  isUp,
  Log,
  pause,
  realClock,
  realRandom,
  secret,
  startNode,
  startPair,
} from './support.ts';

afterEach(closeAll);

test('two nodes that dial at once settle on one connection per channel, without flapping', async () => {
  for (let round = 0; round < 10; round++) {
    const [one, two] = await startPair(
      { identity: identity(1, round + 1) },
      { identity: identity(2, round + 1) },
    );
    await eventually(() => isUp(one, 2) && isUp(two, 1));
    await pause(30);
    expect(one.log.ups).toEqual([two.identity]);
    expect(two.log.ups).toEqual([one.identity]);
    expect([one.log.downs, two.log.downs]).toEqual([[], []]);
    one.transport.send(2, 'consensus', Buffer.from('a'));
    two.transport.send(1, 'consensus', Buffer.from('b'));
    await eventually(() => one.log.messages.length === 1 && two.log.messages.length === 1);
    await closeAll();
  }
});

test.each([{ dialler: 1 }, { dialler: 2 }])(
  'it is enough if only node $dialler dials',
  async ({ dialler }) => {
    const nobody = 'localhost:1';
    const one = await startNode({ identity: identity(1), secret, peers: [{ nodeId: 2, address: nobody }] });
    const two = await startNode({ identity: identity(2), secret, peers: [{ nodeId: 1, address: nobody }] });
    const [from, to] = dialler === 1 ? [one, two] : [two, one];
    from.transport.setPeers([addressOf(to)]);
    await eventually(() => isUp(one, 2) && isUp(two, 1));
    from.transport.send(to.identity.nodeId, 'bulk', Buffer.from('x'));
    to.transport.send(from.identity.nodeId, 'bulk', Buffer.from('y'));
    await eventually(() => to.log.messages.length === 1 && from.log.messages.length === 1);
    expect(to.log.messages[0]).toMatchObject({ from: from.identity, channel: 'bulk' });
  },
);

test('a peer that has swapped addresses with another node is reached at once, at the address in the options', async () => {
  const one = { nodeId: 1, address: '127.0.0.1:1' };
  const two = await startNode({ identity: identity(2), secret, peers: [one] });
  const three = await startNode({ identity: identity(3), secret, peers: [one] });
  const { address } = addressOf(two);
  const moved = await startNode({
    identity: identity(1),
    secret,
    peers: [{ nodeId: 2, address }],
    tuning: { refusedRetryMs: 3_600_000 },
  });
  moved.transport.setPeers([]);
  moved.transport.setPeers([{ nodeId: 2, address: addressOf(three).address }]);
  await eventually(() => isUp(moved, 2));
  expect(moved.log.ups).toEqual([two.identity]);
});

test('another node with the id of a peer is not taken for it at the address in the options', async () => {
  const nowhere = '127.0.0.1:1';
  const foreign = await startNode({
    identity: identity(2, 1, 99),
    secret,
    peers: [{ nodeId: 1, address: nowhere }],
  });
  const one = await startNode({ identity: identity(1), secret, peers: [addressOf(foreign)] });
  Object.assign(one.log, { hasOtherDisk: ({ storageId }: Identity) => storageId !== identity(2).storageId });
  one.transport.setPeers([]);
  one.transport.setPeers([{ nodeId: 2, address: nowhere }]);
  await eventually(() => one.transport.peers()[0]?.reason?.startsWith('another node 2 answers at') === true);
  const two = await startNode({ identity: identity(2), secret, peers: [addressOf(one)] });
  await eventually(() => isUp(two, 1) && isUp(one, 2));
  expect(one.log.ups).toEqual([two.identity]);
  expect(foreign.log.ups).toEqual([]);
});

test('another node is not taken for a peer if the address on record changes during the dial', async () => {
  const foreign = await startNode({ identity: identity(2, 1, 99), secret });
  foreign.transport.setPeers([{ nodeId: 1, address: '127.0.0.1:1' }]);
  const waiting: Socket[] = [];
  const slow = createServer((socket) => void waiting.push(socket.on('error', () => {})));
  await new Promise<void>((resolve) => void slow.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(slow.address() as AddressInfo).port}`;
  const one = await startNode({ identity: identity(1), secret, peers: [{ nodeId: 2, address }] });
  Object.assign(one.log, { hasOtherDisk: ({ storageId }: Identity) => storageId !== identity(2).storageId });
  one.transport.setPeers([]);
  const before = waiting.length;
  one.transport.setPeers([{ nodeId: 2, address: '127.0.0.1:1' }]);
  await eventually(() => waiting.length === before + 2);
  one.transport.setPeers([{ nodeId: 2, address: '127.0.0.1:2' }]);
  const port = Number(addressOf(foreign).address.split(':')[1]);
  for (const socket of waiting) socket.pipe(connect(port, '127.0.0.1').on('error', () => {})).pipe(socket);
  slow.close();
  await eventually(() => one.log.ups.length > 0 || one.metrics.get('refused_total by=self') === 2);
  expect(one.log.ups).toEqual([]);
});

test('a transport that is closed while it starts has started, and is closed', async () => {
  const options = { clusterName: 'test', listenAddress: '127.0.0.1:0', peers: [], secret };
  const transport = new WebSocketTransport(options, { clock: realClock, random: realRandom });
  await Promise.all([transport.start(identity(1), new Log()), transport.close()]);
  expect(transport.peers()).toEqual([]);
});

test('what is sent before there is a connection is sent when it comes up', async () => {
  const one = await startNode({ identity: identity(1), secret });
  const two = await startNode({ identity: identity(2), secret });
  one.transport.setPeers([addressOf(two)]);
  one.transport.send(2, 'consensus', Buffer.from('early'));
  one.transport.send(2, 'bulk', Buffer.from('early too'));
  introduce(one, two);
  await eventually(() => two.log.messages.length === 2);
  expect(two.log.texts().toSorted()).toEqual(['early', 'early too']);
});

test('a lost peer is reported with the reason, and reconnected when it returns', async () => {
  const [one, two] = await startPair();
  await eventually(() => isUp(one, 2));
  const { address } = addressOf(two);
  await two.transport.close();
  await eventually(() => one.log.downs.length === 1);
  expect(one.log.downs[0]).toEqual({ nodeId: 2, reason: 'closing' });
  expect(one.transport.peers()[0]).toMatchObject({
    nodeId: 2,
    address,
    state: expect.not.stringMatching('up'),
  });

  const setup = { secret, listenAddress: address, peers: [addressOf(one)] };
  const again = await startNode({ ...setup, identity: identity(2, 2) });
  await eventually(() => isUp(one, 2));
  expect(one.log.ups.map(({ boot }) => boot)).toEqual([1, 2]);
  one.transport.send(2, 'consensus', Buffer.from('welcome'));
  await eventually(() => again.log.messages.length === 1);
});

test('a peer that vanished without closing is detected by its silence', async () => {
  const sockets: Socket[] = [];
  const [one, two] = await startPair();
  const proxy = createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1');
  try {
    // Node 2 is reached through a proxy, which will stop forwarding without closing the connection.
    await eventually(() => proxy.listening);
    const port = Number(addressOf(two).address.split(':')[1]);
    proxy.on('connection', (socket) => {
      const upstream = connect(port, '127.0.0.1');
      sockets.push(upstream);
      socket
        .on('error', () => {})
        .pipe(upstream.on('error', () => {}))
        .pipe(socket);
    });
    await one.transport.close();
    const tuning = { pingIntervalMs: 30, silenceMaxMs: 150 };
    two.transport.setPeers([{ nodeId: 3, address: 'localhost:1' }]);
    const three = await startNode({
      identity: identity(3),
      secret,
      tuning,
      peers: [{ nodeId: 2, address: `127.0.0.1:${(proxy.address() as AddressInfo).port}` }],
    });
    await eventually(() => isUp(three, 2));
    for (const socket of sockets) socket.unpipe().pause();
    await eventually(() => three.log.downs.length === 1);
    expect(three.log.downs.at(0)!.reason).toContain('nothing was received for 150 ms');
  } finally {
    proxy.close();
    for (const socket of sockets) socket.destroy();
  }
});

test('a used port and a foreign address are reported in one line', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await eventually(() => server.listening);
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  await expect(startNode({ identity: identity(1), secret, listenAddress: address })).rejects.toMatchObject({
    code: 'TRANSPORT_ADDRESS',
    message: `${address} is in use`,
  });
  server.close();
  await expect(
    startNode({ identity: identity(1), secret, listenAddress: '192.0.2.1:7101' }),
  ).rejects.toMatchObject({
    code: 'TRANSPORT_ADDRESS',
    message: '192.0.2.1:7101 is not an address of this computer',
  });
});

/** False on a machine without IPv6. */
const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((each) => each?.address === '::1');

test.each(hasIpv6 ? ['[::1]', 'localhost'] : ['localhost'])('listens on %s too', async (host) => {
  const one = await startNode({ identity: identity(1), listenAddress: `${host}:0` });
  const two = await startNode({ identity: identity(2), listenAddress: `${host}:0` });
  introduce(one, two);
  await eventually(() => isUp(one, 2) && isUp(two, 1));
  expect(addressOf(one).address).toMatch(/^(\[::1\]|localhost):[1-9]\d*$/);
});

test('closes at once, twice, before start, and while dialling; sends what is queued first', async () => {
  // The default of one second can be too short for 8 MiB while other tests keep the processor busy.
  const [one, two] = await startPair({ tuning: { flushMs: 15_000 } });
  await eventually(() => isUp(one, 2) && isUp(two, 1));
  one.transport.send(2, 'bulk', Buffer.from('the bulk connection is there'));
  await eventually(() => two.log.messages.length === 1);
  const big = Buffer.alloc(8 << 20, 7);
  one.transport.send(2, 'bulk', big);
  for (let i = 0; i < 100; i++) one.transport.send(2, 'consensus', Buffer.from(`${i}`));
  const [first, second] = [one.transport.close(), one.transport.close()];
  expect(first).toBe(second);
  await first;
  await eventually(() => two.log.messages.length === 102);
  one.transport.send(2, 'consensus', big);
  one.transport.sendUrgent(2, big);
  expect(one.log.downs).toEqual([]);
  await expect(one.transport.start(one.identity, one.log)).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
  });

  const options = { clusterName: 'test', listenAddress: '127.0.0.1:0', peers: [], secret };
  await new WebSocketTransport(options, { clock: realClock, random: realRandom }).close();
});

test('closing ends the dials that a peer never answers', async () => {
  const sockets: Socket[] = [];
  const silent = createServer((socket) => sockets.push(socket.on('error', () => {}).resume()));
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  const { transport } = await startNode({
    identity: identity(3),
    secret,
    peers: [{ nodeId: 9, address: `127.0.0.1:${(silent.address() as AddressInfo).port}` }],
    // Longer than the test may take, so no dial ends by itself.
    tuning: { handshakeTimeoutMs: 60_000 },
  });
  await eventually(() => sockets.length > 0);
  await transport.close();
  await new Promise((resolve) => silent.close(resolve));
  expect(sockets.filter((socket) => !socket.destroyed)).toEqual([]);
});

test('closing while starting leaves nothing behind', async () => {
  const options = { clusterName: 'test', listenAddress: 'localhost:0', peers: [], secret };
  const transport = new WebSocketTransport(options, { clock: realClock, random: realRandom });
  const started = transport.start(identity(1), new Log());
  await transport.close();
  await started.catch(() => {});
  // The transport may or may not have begun to listen, but it does not any more.
  const port = Number(transport.address?.split(':')[1] ?? 1);
  const reached = await new Promise((resolve) => {
    const socket = connect(port, 'localhost');
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
  });
  expect(reached).toBe(false);
});

test('a handler that throws does no harm', async () => {
  const [one, two] = await startPair();
  await eventually(() => isUp(one, 2) && isUp(two, 1));
  const seen: string[] = [];
  two.log.onMessage = (_from, payload) => {
    seen.push(Buffer.from(payload).toString());
    throw new Error('a bug of the receiver');
  };
  for (const text of ['a', 'b']) one.transport.send(2, 'consensus', Buffer.from(text));
  await eventually(() => seen.length === 2);
  expect(two.metrics.get('handler_errors_total')).toBe(2);
  expect(one.log.downs).toEqual([]);
});
