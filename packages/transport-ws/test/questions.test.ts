import dns from 'node:dns';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { OPEN_DISCOVERY, vacatedAddress } from '@gaios/sm-base/internal';
import { WebSocket } from 'ws';
import { WebSocketTransport } from '../src/index.ts';
import { Authority } from '@gaios/test-harness/certificates';
import {
  addressOf,
  closeAll,
  Counts,
  eventually,
  identity,
  isUp,
  Log,
  quick,
  webSocketWithSecret,
} from './support.ts';
import { connectWithSecret, realClock, realRandom, secret, serverWithSecret, startNode } from './support.ts';

const closers = [];
afterEach(async () => {
  jest.restoreAllMocks();
  await Promise.all([closeAll(), ...closers.splice(0).map((close) => close())]);
});

const OTHER = 'another secret of the tests';
const authority = new Authority();
const certificate = (...names) => ({ secret: undefined, tls: authority.node(0, names) });
const SHARED = certificate('DNS:app.internal');

const make = ({ nodeId, tuning, ...options } = {}) => {
  const metrics = new Counts();
  const transport = new WebSocketTransport(
    {
      clusterName: 'test',
      listenAddress: 'localhost:0',
      peers: [],
      secret,
      ...options,
      tuning: { ...quick, ...tuning },
    },
    { clock: realClock, random: realRandom, metrics },
  );
  closers.push(() => transport.close());
  const network = transport[OPEN_DISCOVERY]({ shared: ['app.internal:7100'], nodeId: () => nodeId });
  return { transport, network, metrics, ask: (address, text = 'who?') => network.ask(address, text, 10_000) };
};

const listening = async (options, answer = (question) => `${question} me`) => {
  const [node, questions] = [make(options), []];
  await node.network.listen('127.0.0.1:0', (question) => (questions.push(question), answer(question)));
  return { ...node, questions, address: node.transport.address };
};

const serve = async (server) => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  closers.push(() => void server.close());
  return `127.0.0.1:${server.address().port}`;
};

/** Forwards to `address`, and lets `change` see each piece, and whether it goes there. With the secret, it sees plain text. */
const relay = (address, change, { hasSecret = false } = {}) =>
  serve(
    (hasSecret ? serverWithSecret : createServer)((asker) => {
      const port = Number(address.split(':')[1]);
      const answerer = hasSecret ? connectWithSecret(port) : connect(port, '127.0.0.1');
      for (const [from, to] of [
        [asker, answerer],
        [answerer, asker],
      ])
        from
          .on('data', (bytes) => to.write(change(bytes, to === answerer)))
          .on('error', () => {})
          .on('close', () => to.end());
    }),
  );

const replace = (bytes, old, text) => Buffer.from(bytes.toString('latin1').replace(old, text), 'latin1');

const either = (more) => ({ ...SHARED, secret, acceptsEither: true, ...more });

test.each([
  ['a secret', {}, {}],
  ['nothing, on loopback', { secret: undefined }, { secret: undefined }],
  ["the asker's second secret", { secret: [OTHER, secret] }, {}],
  ["the answerer's second secret", {}, { secret: [OTHER, secret] }],
  ['a certificate for the name in discover', SHARED, SHARED],
  [
    'the certificates of nodes',
    certificate('gaios://node/1'),
    { ...certificate('gaios://node/2'), nodeId: 2 },
  ],
  ['a certificate for the host that is asked', SHARED, certificate('IP:127.0.0.1')],
  ["the secret beside the asker's certificate", either(), {}],
  ["the secret beside the answerer's certificate", {}, either()],
])('a question is answered with %s', async (_, asker, answerer) => {
  expect(await make(asker).ask((await listening(answerer)).address)).toBe('who? me');
});

test.each([
  [{ secret: OTHER }, {}, 'it refuses this node: the shared secrets differ'],
  [{ clusterName: 'other' }, {}, 'it refuses this node: this is cluster "test", not "other"'],
  [{ secret: undefined }, {}, 'the shared secrets differ: this node has no `secret`'],
  [{}, SHARED, 'has a certificate, and not the secret of this node'],
  [SHARED, {}, 'has no certificate, and this node needs one'],
  [certificate('DNS:shop.internal'), SHARED, 'it refuses this node: the certificate names neither'],
  [certificate('DNS:*.internal'), SHARED, 'the certificate names neither'],
  [certificate('gaios://admin', 'DNS:app.internal'), SHARED, 'the certificate names neither'],
  [SHARED, { ...certificate('DNS:shop.internal'), nodeId: 2 }, /^the certificate names neither/],
  [{ ...SHARED, tls: new Authority('other').node(0, ['DNS:app.internal']) }, SHARED, 'certificate'],
])('wrong credentials %# pass no question, and the error names the cause', async (asker, answerer, cause) => {
  const { address, questions } = await listening(answerer);
  await expect(make(asker).ask(address)).rejects.toThrow(cause);
  expect(questions).toEqual([]);
});

test('a certificate for a host counts once the answerer has asked there', async () => {
  const answerer = await listening(SHARED);
  const asker = await listening(certificate('IP:127.0.0.1'));
  await expect(asker.ask(answerer.address)).rejects.toThrow('the certificate names neither');
  await answerer.ask(asker.address);
  expect(await asker.ask(answerer.address)).toBe('who? me');
});

test.each([
  [certificate('gaios://node/1'), 'a new node'],
  [certificate('DNS:shop.internal'), 'a new node, which has no id yet. It needs one of these hosts'],
  [{ ...certificate('gaios://node/1'), nodeId: 2 }, 'node 2'],
])('a certificate %# that cannot stand for its node is refused at the start', async (options, who) => {
  const message = expect.stringContaining(`cannot stand for ${who}`);
  await expect(listening(options)).rejects.toMatchObject({ code: 'INVALID_OPTIONS', message });
});

test.each([[{}], [certificate('DNS:node-1.internal')]])(
  'a node %# without discover is recognized',
  async (options) => {
    const { transport } = await startNode({ identity: identity(1), secret, ...options });
    expect(await make(options.tls && SHARED).ask(transport.address)).toBeUndefined();
  },
);

test('another server is not taken for such a node, and silence ends in time', async () => {
  const web = await serve(createHttpServer((_, response) => response.writeHead(404).end()));
  await expect(make().ask(web)).rejects.toThrow('does not speak TLS');
  const notFound = 'HTTP/1.1 404 Not Found\r\n\r\n';
  const encrypted = await serve(
    serverWithSecret((socket) => socket.on('error', () => {}).once('data', () => socket.end(notFound))),
  );
  await expect(make().ask(encrypted)).rejects.toThrow('404');
  const silent = await serve(createServer((socket) => socket.on('error', () => {}).resume()));
  await expect(make().network.ask(silent, '', 50)).rejects.toThrow('no answer in time');
  const asker = make();
  const asked = asker.ask(silent).catch(({ message }) => message);
  await asker.transport.close();
  expect(await asked).toBe('this node is closing');
});

describe('on the way', () => {
  test.each([
    ['question', 'who?', 'why?', []],
    ['answer', 'who? me', 'who? he', ['who?']],
    ['kind of the hello', '"discovery"', '"node"     ', []],
  ])('a changed %s is refused', async (_, old, text, passed) => {
    const { address, questions } = await listening();
    await expect(
      make().ask(await relay(address, (bytes) => replace(bytes, old, text), { hasSecret: true })),
    ).rejects.toThrow(/bad frame|hello/);
    expect(questions).toEqual(passed);
  });

  test('a question cannot be played again', async () => {
    const { address, questions, metrics } = await listening();
    const recorded = [];
    await make().ask(await relay(address, (bytes, isAsked) => (isAsked && recorded.push(bytes), bytes)));
    const socket = connect(Number(address.split(':')[1]), '127.0.0.1')
      .on('error', () => {})
      .resume();
    socket.write(Buffer.concat(recorded));
    await eventually(() => metrics.get('turned_away_total why=tls') === 1);
    socket.destroy();
    expect(questions).toEqual(['who?']);
  });

  test("a question does not pass for a peer's handshake", async () => {
    const { transport, log } = await startNode({ identity: identity(1), secret });
    const address = await relay(transport.address, (bytes) => replace(bytes, '/gaios/discovery', '/gaios'), {
      hasSecret: true,
    });
    await expect(make().ask(address)).rejects.toThrow('not a valid hello');
    expect(log.ups).toEqual([]);
  });
});

test('a message has at most 64 KiB, and an answerer that throws lives on', async () => {
  const { address } = await listening({}, (question) => (question === 'throw' ? JSON.parse('') : question));
  const { ask } = make();
  await expect(ask(address, 'x'.repeat(65_537))).rejects.toThrow('bad frame: size');
  await expect(ask(address, 'throw')).rejects.toThrow('failed to answer');
  expect(await ask(address, 'x'.repeat(65_536))).toHaveLength(65_536);
  expect(await ask(address, '')).toBe('');
});

test('idle connections keep no question out', async () => {
  const { address } = await listening({ tuning: { handshakesMax: 4, handshakeTimeoutMs: 60_000 } });
  const idle = Array.from({ length: 20 }, () =>
    webSocketWithSecret(address, '/gaios/discovery').on('error', () => {}),
  );
  await eventually(() => idle.filter(({ readyState }) => readyState === WebSocket.CLOSED).length === 16);
  expect(await make().ask(address)).toBe('who? me');
});

test('after addresses that fail, a port opens, and the transport takes it over for peers with a shared certificate', async () => {
  const [one, two] = [await listening(SHARED), make(SHARED)];
  const warned = jest.spyOn(process, 'emitWarning');
  const inUse = { code: 'TRANSPORT_ADDRESS', facts: { code: 'EADDRINUSE' } };
  for (let count = 0; count < 20; count++)
    await expect(two.network.listen(one.address, String)).rejects.toMatchObject(inUse);
  await two.network.listen('127.0.0.1:0', String);
  expect(warned).not.toHaveBeenCalled();
  const peers = [one, two].map(({ transport }, at) => ({ nodeId: at + 1, address: transport.address }));
  await one.transport.start(identity(1), new Log());
  one.transport.setPeers(peers);
  await eventually(() => /503/.test(one.transport.peers()[0].reason));
  await two.transport.start(identity(2), new Log());
  two.transport.setPeers(peers);
  await eventually(() => isUp(one, 2) && isUp(two, 1));
  expect(await two.ask(one.address)).toBe('who? me');
});

test('without discover, that certificate stands for no node', async () => {
  const [one, two] = await Promise.all(
    [1, 2].map((nodeId) => startNode({ identity: identity(nodeId), tls: SHARED.tls })),
  );
  one.transport.setPeers([addressOf(two)]);
  await eventually(() => one.transport.peers()[0].state === 'refused');
  expect(one.transport.peers()[0].reason).toMatch('does not name node 2');
});

test('a host in .invalid is never looked up, but its peer may dial in', async () => {
  const lookup = jest
    .spyOn(dns, 'lookup')
    .mockImplementation((_host, options, done = options) =>
      setImmediate(done, null, ...(options.all ? [[{ address: '127.0.0.1', family: 4 }]] : ['127.0.0.1', 4])),
    );
  const one = await startNode({ identity: identity(1), peers: [{ nodeId: 2, address: vacatedAddress(2) }] });
  await eventually(() => one.transport.peers()[0].reason === 'gone.invalid is unknown to DNS');
  await startNode({ identity: identity(2), peers: [addressOf(one)] });
  await eventually(() => isUp(one, 2));
  expect(lookup.mock.calls.filter(([host]) => host.endsWith('.invalid'))).toEqual([]);
});

test('a name gives the addresses of one family', async () => {
  const { network } = make();
  const [v4, v6] = [
    { address: '127.0.0.2', family: 4 },
    { address: '::1', family: 6 },
  ];
  const lookup = jest
    .spyOn(dns.promises, 'lookup')
    .mockResolvedValueOnce([v6, v4, v4])
    .mockResolvedValueOnce([v6]);
  expect(await network.resolve('app.internal')).toEqual(['127.0.0.2']);
  expect(await network.resolve('app.internal')).toEqual(['::1']);
  lookup.mockRejectedValueOnce(Object.assign(new Error('no'), { code: 'ENOTFOUND' }));
  await expect(network.resolve('app.internal')).rejects.toThrow('app.internal is unknown to DNS');
  lookup.mockResolvedValue([{ address: '127.0.0.1', family: 4 }]);
  await Promise.all([network.resolve('app.internal'), network.resolve('app.internal')]);
  expect(lookup).toHaveBeenCalledTimes(4);
  expect(await network.sourceFor('127.0.0.1')).toBe('127.0.0.1');
  expect([network.isOwn('127.0.0.1'), network.isOwn('2001:DB8:0::1%lo')]).toEqual([true, false]);
});
