/** A secret encrypts, and no peer may connect in plain text. */

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import tls, { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { afterEach, expect, test } from '@jest/globals';
import { Authority } from '@gaios/test-harness/certificates';
import { Wiretap } from '@gaios/test-harness/wiretap';
import { WebSocket } from 'ws';
import { clientPsk, pskOf, serverPsk, withoutCertificates } from '../src/secrets/psk.ts';
import { addressOf, closeAll, eventually, identity, isUp, secret, startNode } from './support.ts';

const authority = new Authority();
const nowhere = '127.0.0.1:1';
const closers = [];

afterEach(async () => {
  await closeAll();
  for (const close of closers.splice(0)) close();
});

const serve = async (server) => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  closers.push(() => server.close());
  return `127.0.0.1:${server.address().port}`;
};

const startTwo = (options) =>
  startNode({ identity: identity(2), ...options, peers: [{ nodeId: 1, address: nowhere }] });
const dial = (address, options) =>
  startNode({ identity: identity(1), ...options, peers: [{ nodeId: 2, address }] });
const portOf = (node) => Number(addressOf(node).address.split(':')[1]);

const refusalOf = async (node) => {
  await eventually(() => node.transport.peers()[0].state === 'refused');
  return node.transport.peers()[0].reason;
};

test.each([
  ['a secret', { secret }, { secret }],
  ['no secret', {}, {}],
  ['a secret that is being changed', { secret: ['the secret that comes next', secret] }, { secret }],
  ['a secret beside a certificate', { secret }, { secret, tls: authority.node(2), acceptsEither: true }],
])('with %s, neither a payload nor a hello can be read on the way', async (_, dialler, acceptor) => {
  const two = await startTwo(acceptor);
  const tap = await Wiretap.to(addressOf(two).address);
  closers.push(() => tap.close());
  const one = await dial(tap.address, dialler);
  const large = Buffer.alloc(1 << 20, 'a value ');
  one.transport.send(2, 'consensus', Buffer.from('a value'));
  await eventually(() => isUp(two, 1));
  two.transport.send(1, 'bulk', large);
  await eventually(() => one.log.messages.length + two.log.messages.length === 2);
  expect(tap.bytes.length).toBeGreaterThan(large.length);
  expect(['a value', 'storageId'].filter((text) => tap.bytes.includes(text))).toEqual([]);
});

/** Answers TLS as a port without it does, and forwards plain text. */
const blockingTls = async (node) => {
  const seen = { plain: 0 };
  const server = createServer((near) =>
    near
      .on('error', () => {})
      .once('data', (first) => {
        if (first[0] === 22) {
          near.end('HTTP/1.1 400 Refused\r\n\r\n');
          return;
        }
        seen.plain++;
        const far = connect(portOf(node), '127.0.0.1').on('error', () => {});
        far.write(first);
        near.pipe(far).pipe(near);
      }),
  );
  return { seen, address: await serve(server) };
};

test.each([[{ secret }], [{}]])(
  'a node does not try plain text where TLS is blocked: %j',
  async (options) => {
    const { seen, address } = await blockingTls(await startTwo(options));
    expect(await refusalOf(await dial(address, options))).toContain('does not speak TLS');
    expect(seen.plain).toBe(0);
  },
);

test.each([
  ['a secret', { secret }, 403],
  ['no secret', {}, 403],
  ['a secret beside a certificate', { secret, tls: authority.node(2), acceptsEither: true }, 403],
  ['a certificate', { tls: authority.node(2) }, 426],
])('a port with %s opens no WebSocket in plain text', async (_, options, status) => {
  const two = await startTwo(options);
  for (const path of ['/gaios', '/gaios/discovery']) {
    const ws = new WebSocket(`ws://${addressOf(two).address}${path}`);
    await expect(once(ws, 'open')).rejects.toThrow(`Unexpected server response: ${status}`);
  }
  expect(two.metrics.get('turned_away_total why=tls')).toBe(2);
});

test('without a secret, a process that lacks the cookie is no peer', async () => {
  const two = await startTwo({});
  expect(await refusalOf(await dial(addressOf(two).address, { secret }))).toContain(
    'the shared secrets differ',
  );
  expect(two.log.ups).toEqual([]);
});

test('a TLS client that offers no key, such as a health check, is not taken for a peer with another secret', async () => {
  const two = await startTwo({ secret });
  await expect(once(connectTls({ port: portOf(two), host: '127.0.0.1' }), 'secureConnect')).rejects.toThrow(
    'handshake failure',
  );
  await eventually(() => two.metrics.get('turned_away_total why=tls') === 1);
  expect(two.metrics.get('refused_total')).toBe(0);
  await dial(addressOf(two).address, { secret: 'another secret, as long' });
  await eventually(() => two.metrics.get('refused_total') > 0);
});

test('a node that dials an admin port does not blame the secret alone', async () => {
  const admin = createTlsServer({ ...withoutCertificates, ...serverPsk(() => [pskOf(secret, 'admin')]) });
  expect(await refusalOf(await dial(await serve(admin), { secret }))).toContain('is not a port for peers');
});

test('a certificate does not stand in for the key', async () => {
  let requests = 0;
  const server = createTlsServer(authority.node(2), (socket) =>
    socket.on('error', () => {}).on('data', () => requests++),
  );
  const address = await serve(server);
  // Not even one that the client trusts.
  const options = { ...clientPsk(pskOf(secret, 'peers')), ca: authority.pem };
  const socket = connectTls({ port: server.address().port, host: '127.0.0.1', ...options });
  await expect(once(socket, 'secureConnect')).rejects.toThrow('shows a certificate');
  expect(await refusalOf(await dial(address, { secret }))).toContain('not the secret');
  expect(requests).toBe(0);
});

test('at a port with a secret and a certificate, naming the key proves nothing', async () => {
  const two = await startTwo({ secret, tls: authority.node(2), acceptsEither: true });
  const named = { identity: pskOf(secret, 'peers').identity, psk: Buffer.alloc(32) };
  // The port prefers a cipher suite that goes without the key.
  const options = { pskCallback: () => named, rejectUnauthorized: false };
  const socket = connectTls({ port: portOf(two), host: '127.0.0.1', ...options });
  const answers = [];
  socket.on('error', () => {}).on('data', (bytes) => answers.push(bytes));
  socket.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n');
  await new Promise((resolve) => socket.on('close', resolve));
  expect([answers, two.metrics.get('turned_away_total why=tls')]).toEqual([[], 1]);
});

test.each([
  ['DEFAULT_CIPHERS', 'TLS_AES_256_GCM_SHA384:ECDHE-RSA-AES256-GCM-SHA384'],
  ['DEFAULT_MAX_VERSION', 'TLSv1.2'],
  // TLS 1.3 does not have this curve.
  ['DEFAULT_ECDH_CURVE', 'secp256k1'],
])('nodes with a secret connect although their process has set tls.%s', async (name, value) => {
  const before = tls[name];
  closers.push(() => (tls[name] = before));
  tls[name] = value;
  for (const acceptor of [{ secret }, { secret, tls: authority.node(2), acceptsEither: true }]) {
    const one = await dial(addressOf(await startTwo(acceptor)).address, { secret });
    await eventually(() => ['up', 'refused'].includes(one.transport.peers()[0].state));
    expect(one.transport.peers()[0]).toMatchObject({ state: 'up' });
  }
});
