/** Which peers are refused, for what reason, and that both sides report it. */

import { afterEach, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { Identity } from '@gaios/sm-base';
import { WebSocket } from 'ws';
import { closeCodes, WebSocketTransport } from '../src/index.ts';
import { Authority } from '@gaios/test-harness/certificates';
import { connectRaw } from './raw-peer.ts';
import {
  addressOf,
  closeAll,
  connectWithSecret,
  eventually,
  identity,
  isUp,
  introduce,
  pause,
  realClock,
  realRandom,
  secret,
  skipTime,
  startNode,
  startPair,
  type NodeSetup,
  type TestNode,
  webSocketWithSecret,
} from './support.ts';

const upgradeRequest = [
  'GET /gaios HTTP/1.1',
  'host: x',
  'connection: upgrade',
  'upgrade: websocket',
  'sec-websocket-version: 13',
  `sec-websocket-key: ${'x'.repeat(22)}==`,
  '\r\n',
].join('\r\n');

afterEach(closeAll);

/** Expects that both sides report the other as refused for this reason, and never as up. */
async function expectRefused(one: TestNode, two: TestNode, reason: string): Promise<void> {
  for (const [node, other] of [
    [one, two],
    [two, one],
  ] as const) {
    await eventually(() => node.transport.peers()[0]?.state === 'refused', `refused: ${reason}`);
    expect(node.transport.peers()[0]).toMatchObject({ nodeId: other.identity.nodeId, state: 'refused' });
    expect(node.transport.peers().at(0)!.reason).toContain(reason);
    expect(node.metrics.get('refused_total')).toBeGreaterThan(0);
    node.transport.send(other.identity.nodeId, 'consensus', Buffer.from('must not arrive'));
  }
  await pause(50);
  expect([one.log.ups, two.log.ups, one.log.messages, two.log.messages]).toEqual([[], [], [], []]);
}

const refusals: [string, Partial<NodeSetup>, string][] = [
  ['another secret', { secret: 'another secret, as long' }, 'the shared secrets differ'],
  ['no secret', {}, 'the shared secrets differ'],
  ['another cluster', { secret, clusterName: 'production' }, 'this is cluster'],
];

test.each(refusals)('%s', async (_name, setup, reason) => {
  const one = await startNode({ identity: identity(1), secret });
  const two = await startNode({ identity: identity(2), ...setup });
  introduce(one, two);
  await expectRefused(one, two, reason);
});

test('refuses a node that is not among the peers', async () => {
  const one = await startNode({ identity: identity(1), secret });
  const two = await startNode({ identity: identity(2), secret, peers: [addressOf(one)] });
  await eventually(() => two.transport.peers()[0]?.state === 'refused');
  expect(two.transport.peers().at(0)!.reason).toBe(
    'node 2 is not among the peers of node 1. If it is new, run `gaios member add`. Otherwise check the option `nodes`',
  );
  expect(one.metrics.get('refused_total by=self')).toBeGreaterThan(0);
  // A refused node keeps trying, slowly, and connects once it is allowed to.
  one.transport.setPeers([{ nodeId: 2, address: 'localhost:1' }]);
  await eventually(() => isUp(one, 2) && isUp(two, 1));
});

test('refuses another node that answers at the address of a peer', async () => {
  const one = await startNode({ identity: identity(1), secret });
  const three = await startNode({ identity: identity(3), secret, peers: [addressOf(one)] });
  const refusedBy: number[] = [];
  Object.assign(one.log, { onPeerRefused: (nodeId: number) => refusedBy.push(nodeId) });
  one.transport.setPeers([{ nodeId: 2, address: addressOf(three).address }]);
  await eventually(() => one.transport.peers()[0]?.state === 'refused');
  expect(one.transport.peers().at(0)!.reason).toBe('this is node 3, not 2');
  // Node 2 was not reached, so it has refused nothing.
  expect(refusedBy).toEqual([]);
});

test('refuses an older boot of a known disk, but accepts another disk', async () => {
  const [one, two] = await startPair({}, { identity: identity(2, 7) });
  await eventually(() => isUp(one, 2));
  const { address } = addressOf(two);
  await two.transport.close();
  const setup = { secret, listenAddress: address, peers: [addressOf(one)] };
  const older = await startNode({ ...setup, identity: identity(2, 6) });
  await eventually(() => older.transport.peers()[0]?.state === 'refused');
  expect(older.transport.peers().at(0)!.reason).toBe(
    'boot 6 of this disk is older than boot 7: a restored copy?',
  );
  await older.transport.close();
  // The disk was restored to its state before the last start and started again. So another process has the same boot
  // number.
  const restored = await startNode({ ...setup, identity: identity(2, 7) });
  await eventually(() => restored.transport.peers()[0]?.state === 'refused');
  expect(restored.transport.peers().at(0)!.reason).toBe(
    'boot 7 of this disk was another process: a restored copy?',
  );
  await restored.transport.close();
  await startNode({ ...setup, identity: identity(2, 1, 99) });
  await eventually(() => one.log.ups.length === 2);
  expect(one.log.ups[1]).toEqual(identity(2, 1, 99));
});

test('the node decides about a disk by the number of commits that it remembers and that the disk reports', async () => {
  const asked: [Identity, number][] = [];
  const refusedBy: [number, string, string][] = [];
  const [one, two] = [
    await startNode({ identity: identity(1), secret }),
    await startNode({ identity: identity(2, 3), secret }),
  ];
  let reason: string | undefined = 'a restored copy? boot 3';
  Object.assign(one.log, {
    refuses: (peer: Identity, commits: number) => {
      asked.push([{ nodeId: peer.nodeId, storageId: peer.storageId, boot: peer.boot }, commits]);
      return reason;
    },
  });
  Object.assign(two.log, {
    commits: () => 77,
    onPeerRefused: (...refusal: [number, string, string]) => refusedBy.push(refusal),
  });
  introduce(one, two);
  await expectRefused(one, two, 'a restored copy? boot 3');
  expect(asked[0]).toEqual([identity(2, 3), 77]);
  expect(refusedBy[0]).toEqual([1, 'a restored copy? boot 3', 'restored-copy']);
  reason = undefined;
  two.transport.setPeers([]);
  two.transport.setPeers([addressOf(one)]);
  await eventually(() => isUp(one, 2) && isUp(two, 1));
});

test('a peer that is connected is not said to refuse this node, whoever answers a late dial', async () => {
  const [one, three] = [
    await startNode({ identity: identity(1), secret }),
    await startNode({ identity: identity(3), secret, clusterName: 'production' }),
  ];
  const refusedBy: number[] = [];
  Object.assign(one.log, { onPeerRefused: (nodeId: number) => refusedBy.push(nodeId) });
  // Node 3 has the address at which node 2 is dialled, and answers late.
  const sockets: Socket[] = [];
  const slow = createServer((socket) => void sockets.push(socket.on('error', () => {}))).listen(
    0,
    '127.0.0.1',
  );
  await once(slow, 'listening');
  one.transport.setPeers([{ nodeId: 2, address: `127.0.0.1:${(slow.address() as AddressInfo).port}` }]);
  await eventually(() => sockets.length === 2);
  await startNode({ identity: identity(2), secret, peers: [addressOf(one)] });
  await eventually(() => isUp(one, 2));
  for (const socket of sockets) {
    const port = Number(addressOf(three).address.split(':')[1]);
    socket.pipe(connect(port, '127.0.0.1')).pipe(socket);
  }
  await eventually(() => one.metrics.get('refused_total by=peer') === 2);
  slow.close();
  expect(refusedBy).toEqual([]);
});

test('does not check the commits again in a late hello of a process that was admitted', async () => {
  const one = await startNode({
    identity: identity(1),
    secret,
    peers: [{ nodeId: 2, address: '127.0.0.1:1' }],
  });
  let reason: string | undefined;
  Object.assign(one.log, { refuses: () => reason });
  const process = {
    address: addressOf(one).address,
    self: identity(2, 3),
    to: 1,
    session: 'a'.repeat(32),
  };
  const consensus = await connectRaw(process);
  reason = 'fewer commits than were seen';
  const bulk = await connectRaw({ ...process, channel: 'bulk' });
  for (const { ws } of [bulk, consensus]) ws.close();
  await Promise.all([bulk.closed, consensus.closed]);
  // That also holds if the node has not been a peer for a moment.
  one.transport.setPeers([]);
  one.transport.setPeers([{ nodeId: 2, address: '127.0.0.1:1' }]);
  const again = await connectRaw(process);
  again.ws.close();
  await again.closed;
  await expect(connectRaw({ ...process, self: identity(2, 4), session: 'b'.repeat(32) })).rejects.toThrow(
    reason,
  );
});

test('refuses a second process with the same node id until the first is gone', async () => {
  const [one, two] = await startPair();
  await eventually(() => isUp(one, 2));
  const second = await startNode({ identity: identity(2, 2), secret, peers: [addressOf(one)] });
  await eventually(() => second.transport.peers()[0]?.state === 'refused');
  expect(second.transport.peers().at(0)!.reason).toMatch(
    /^node 2 is already connected from 127\.0\.0\.1 port \d+, boot 1: two processes use this id$/,
  );
  await pause(100);
  expect(isUp(one, 2)).toBe(true);
  expect(one.log.downs).toEqual([]);
  await two.transport.close();
  await eventually(() => isUp(second, 1));
  expect(one.log.ups.at(-1)).toEqual(identity(2, 2));
});

test("refuses a process with this node's own id", async () => {
  const one = await startNode({ identity: identity(1), secret });
  const twin = await startNode({ identity: identity(1, 2), secret });
  const bad = new WebSocketTransport(
    {
      clusterName: 'test',
      listenAddress: '127.0.0.1:0',
      secret,
      peers: [{ nodeId: 2, address: addressOf(one).address }],
    },
    { clock: realClock, random: realRandom },
  );
  await bad.start(twin.identity, twin.log);
  await eventually(() => bad.peers()[0]?.state === 'refused');
  expect(bad.peers().at(0)!.reason).toMatch(/not 2|is already running here/);
  await bad.close();
});

test('without a secret and TLS, listens and dials only on loopback', async () => {
  const insecure = { identity: identity(1) };
  for (const listenAddress of ['0.0.0.0:0', '[::]:0', '192.0.2.1:7101']) {
    await expect(startNode({ ...insecure, listenAddress })).rejects.toMatchObject({
      code: 'TRANSPORT_INSECURE',
    });
  }
  const peers = [{ nodeId: 2, address: '192.0.2.1:7101' }];
  await expect(startNode({ ...insecure, peers })).rejects.toMatchObject({ code: 'TRANSPORT_INSECURE' });
  const one = await startNode({ ...insecure, listenAddress: 'localhost:0' });
  const two = await startNode({ identity: identity(2) });
  introduce(one, two);
  await eventually(() => isUp(one, 2) && isUp(two, 1));
  expect(() => one.transport.setPeers(peers)).toThrow('not on loopback');
});

test('reports every violation of the options', () => {
  const tuning = { flushMs: -1, chunkBytes: 0.5, nonsense: 1 };
  const make = (): unknown =>
    new WebSocketTransport(
      {
        clusterName: '',
        listenAddress: 'nowhere',
        secret: 'short',
        peers: [
          { nodeId: 0, address: '1.2.3:4' },
          { nodeId: 0, address: 'ok:1' },
        ],
        tuning,
      },
      { clock: realClock, random: realRandom },
    );
  let violations: unknown;
  try {
    make();
  } catch (error) {
    violations = (error as { facts: { violations: string[] } }).facts.violations;
  }
  expect(violations).toHaveLength(10);
});

test('mutual TLS, without and with a secret', async () => {
  const authority = new Authority();
  for (const extra of [{}, { secret }]) {
    const one = await startNode({ identity: identity(1), tls: authority.node(1), ...extra });
    const two = await startNode({ identity: identity(2), tls: authority.node(2), ...extra });
    introduce(one, two);
    await eventually(() => isUp(one, 2) && isUp(two, 1));
    const big = Buffer.alloc(3 << 20, 5);
    one.transport.send(2, 'bulk', big);
    two.transport.send(1, 'consensus', Buffer.from('hello'));
    await eventually(() => one.log.messages.length === 1 && two.log.messages.length === 1);
    expect(big.equals(two.log.messages.at(0)!.payload)).toBe(true);
    await closeAll();
  }
});

test('TLS: refuses a certificate of another authority, one of another node, and none at all', async () => {
  const [authority, other] = [new Authority(), new Authority('other')];
  const one = await startNode({ identity: identity(1), tls: authority.node(1) });
  const stranger = await startNode({
    identity: identity(2),
    tls: { ...other.node(2), ca: authority.pem },
    peers: [addressOf(one)],
  });
  const refusedBy: number[] = [];
  Object.assign(one.log, { onPeerRefused: (nodeId: number) => refusedBy.push(nodeId) });
  // The listening side drops the stranger without a reason. When the other side dials, it can tell why it refuses.
  await eventually(() => stranger.transport.peers()[0]?.reason?.includes('does it accept') === true);
  one.transport.setPeers([addressOf(stranger)]);
  await eventually(() => one.transport.peers()[0]?.state === 'refused');
  // Newer versions of Node append advice to the message.
  expect(one.transport.peers().at(0)!.reason).toMatch(
    /^unable to (verify the first|get local issuer) certificate/,
  );
  // The stranger has refused nothing.
  expect(refusedBy).toEqual([]);

  const liar = await startNode({ identity: identity(2), tls: authority.node(3), peers: [addressOf(one)] });
  one.transport.setPeers([addressOf(liar)]);
  await eventually(() => liar.transport.peers()[0]?.state === 'refused');
  expect(liar.transport.peers().at(0)!.reason).toBe('the certificate does not name node 2');
  await eventually(() => one.transport.peers()[0]?.reason === 'the certificate does not name node 2');

  const hidden = authority.node(4, ['x:a, URI:gaios://node/2, b']);
  const smuggler = await startNode({ identity: identity(2), tls: hidden, peers: [addressOf(one)] });
  await eventually(() => smuggler.transport.peers()[0]?.state === 'refused');

  const plain = await startNode({ identity: identity(2), peers: [addressOf(one)] });
  const bare = new WebSocket(`wss://${addressOf(one).address}/gaios`, {
    ca: authority.pem,
    checkServerIdentity: never,
  });
  const failed = await new Promise((resolve) => void bare.on('error', resolve).on('open', () => {}));
  expect(String(failed)).toMatch(/certificate required|CERTIFICATE_REQUIRED|socket hang up|ECONNRESET/);
  await eventually(() => plain.transport.peers()[0]?.state === 'refused');
  expect(one.log.ups).toEqual([]);
});

test.each([
  ['nsCertType=client', /purpose/],
  ['an unknown critical extension', /critical extension/],
] as const)('TLS: a dialler says that it refuses a certificate with %s', async (flaw, cause) => {
  const authority = new Authority();
  const two = await startNode({
    identity: identity(2),
    tls: authority.node(2, undefined, undefined, [], flaw),
  });
  const one = await startNode({ identity: identity(1), tls: authority.node(1), peers: [addressOf(two)] });
  await eventually(() => one.transport.peers()[0]?.state === 'refused');
  const { reason } = one.transport.peers().at(0)!;
  expect(reason).toMatch(cause);
  expect(reason).toContain(`TLS refuses the certificate at ${addressOf(two).address}`);
});

test('a node with TLS and one without both say so', async () => {
  const one = await startNode({ identity: identity(1), tls: new Authority().node(1) });
  const two = await startNode({ identity: identity(2), secret });
  introduce(one, two);
  await expectRefused(one, two, 'certificate, and ');
  expect(one.transport.peers()[0]?.reason).toBe(
    `${addressOf(two).address} has no certificate, and this node needs one`,
  );
  expect(two.transport.peers()[0]?.reason).toBe(
    `${addressOf(one).address} has a certificate, and not the secret of this node`,
  );
});

const never = (() => undefined) as never;

test('refuses another protocol version, and clients that send nonsense, too much, too slowly or nothing', async () => {
  const tuning = { handshakeTimeoutMs: 60_000, handshakesMax: 4 };
  const one = await startNode({ identity: identity(1), secret, tuning });
  let opened = 0;
  const say = (bytes: Buffer | undefined): Promise<[number, string]> =>
    new Promise((resolve) => {
      const ws = webSocketWithSecret(addressOf(one).address, '/gaios');
      ws.on('error', () => {});
      ws.on('open', () => (bytes ? ws.send(bytes) : opened++));
      ws.on('close', (code, reason) => resolve([code, reason.toString()]));
    });
  /** Lets clients say nothing until their time is up. */
  const silent = async (count: number): Promise<[number, string][]> => {
    opened = 0;
    const ends = Array.from({ length: count }, () => say(undefined));
    await eventually(() => opened === count);
    skipTime(tuning.handshakeTimeoutMs);
    return Promise.all(ends);
  };
  const hello = {
    versions: [4, 9],
    cluster: 'test',
    kind: 'node',
    role: 'dialler',
    nodeId: 2,
    storageId: '2'.repeat(32),
    boot: 1,
    commits: 0,
    session: 'f'.repeat(32),
    channel: 'consensus',
    to: 1,
    auth: 'psk',
    nonce: 'e'.repeat(64),
  };
  const helloBytes = (fields: object): Buffer =>
    Buffer.concat([Buffer.of(1), Buffer.from(JSON.stringify({ ...hello, ...fields }))]);
  expect(await say(helloBytes({}))).toEqual([
    closeCodes.version,
    'no common protocol version: 2-3 here, 4-9 there',
  ]);
  expect(await say(helloBytes({ versions: [1, 9], nodeId: 70_000 }))).toEqual([
    closeCodes.badHandshake,
    'not a valid hello',
  ]);
  expect(await say(Buffer.from([2, 1, 2]))).toEqual([
    closeCodes.badHandshake,
    'unexpected handshake message',
  ]);
  expect(await say(Buffer.from('{{{'))).toEqual([closeCodes.badHandshake, 'unexpected handshake message']);
  expect(await silent(1)).toEqual([[closeCodes.handshakeTimeout, 'the handshake took too long']]);
  expect((await say(Buffer.alloc(1 << 20)))[0]).not.toBe(1000);

  const reasons = (await silent(8)).map(([, reason]) => reason);
  expect(reasons.filter((reason) => reason === 'too many handshakes are in progress')).toHaveLength(4);
  expect(reasons.filter((reason) => reason === 'the handshake took too long')).toHaveLength(4);
  expect(one.metrics.get('turned_away_total why=too-many')).toBe(4);

  // A client that does not even speak HTTP.
  const { address } = addressOf(one);
  const raw = connect(Number(address.split(':')[1]), '127.0.0.1');
  raw.on('error', () => {});
  raw.write('\x00\x01garbage\r\n\r\n');
  await new Promise((resolve) => void raw.on('close', resolve).resume());
  expect(one.metrics.get('turned_away_total why=http')).toBe(1);
});

test.each(['ws', 'tcp'])(
  'strangers who hold on to all connections (%s) do not keep a peer out',
  async (kind) => {
    const tuning = { handshakesMax: 4, connectionsMax: 8, handshakeTimeoutMs: 60_000 };
    const one = await startNode({ identity: identity(1), secret, tuning });
    const { address } = addressOf(one);
    const strangers = Array.from({ length: 16 }, () => {
      const port = Number(address.split(':')[1]);
      const socket = kind === 'ws' ? connectWithSecret(port) : connect(port, '127.0.0.1');
      socket.on('error', () => {}).resume();
      if (kind === 'ws') socket.write(upgradeRequest);
      return socket;
    });
    await eventually(() => one.metrics.get('turned_away_total why=too-many') >= 8);
    const two = await startNode({ identity: identity(2), secret, peers: [addressOf(one)] });
    // The peer itself cannot be dialled.
    one.transport.setPeers([{ nodeId: 2, address: '127.0.0.1:1' }]);
    await eventually(() => isUp(two, 1) && isUp(one, 2));
    expect(two.log.ups).toEqual([one.identity]);
    for (const socket of strangers) socket.destroy();
  },
);

test.each(['a secret', 'TLS'])('strangers do not displace a connected peer (%s)', async (by) => {
  const authority = new Authority();
  const proofOf = (nodeId: number): Partial<NodeSetup> =>
    by === 'TLS' ? { tls: authority.node(nodeId) } : { secret };
  const one = await startNode({ identity: identity(1), ...proofOf(1), tuning: { connectionsMax: 8 } });
  const two = await startNode({ identity: identity(2), ...proofOf(2), peers: [addressOf(one)] });
  one.transport.setPeers([{ nodeId: 2, address: '127.0.0.1:1' }]);
  await eventually(() => isUp(two, 1) && isUp(one, 2));
  const port = Number(addressOf(one).address.split(':')[1]);
  const strangers = Array.from({ length: 16 }, () =>
    connect(port, '127.0.0.1')
      .on('error', () => {})
      .resume(),
  );
  await eventually(() => one.metrics.get('turned_away_total why=too-many') >= 10);
  one.transport.send(2, 'bulk', Buffer.from('still here'));
  await eventually(() => two.log.texts().includes('still here'));
  expect([...one.log.downs, ...two.log.downs]).toEqual([]);
  for (const socket of strangers) socket.destroy();
});
