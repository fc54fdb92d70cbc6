/** Several secrets, a secret beside TLS, certificates that name hosts, and TLS material that changes. */

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { namesNode } from '../src/index.ts';
import { Authority } from '@gaios/test-harness/certificates';
import { addressOf, closeAll, eventually, identity, isUp, secret, startNode, startPair } from './support.ts';

const authority = new Authority();
const other = new Authority('other');
const newer = 'the secret that comes next';
const either = (nodeId) => ({ secret, tls: authority.node(nodeId), acceptsEither: true });

const nobody = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
await once(nobody, 'listening');
const nowhere = `127.0.0.1:${nobody.address().port}`;

afterEach(closeAll);
afterAll(() => void nobody.close());

/** Only node 1 reaches the other, so that a dial of node 2 cannot hide a failure. */
async function oneWay(dialler, acceptor) {
  const two = await startNode({
    identity: identity(2),
    ...acceptor,
    peers: [{ nodeId: 1, address: nowhere }],
  });
  const one = await startNode({ identity: identity(1), ...dialler, peers: [addressOf(two)] });
  return [one, two];
}

const viewOf = (node) => node.transport.peers()[0];

test.each([
  ['the second secret of the acceptor', { secret }, { secret: [newer, secret] }, false],
  ['the second secret of the dialler', { secret: [newer, secret] }, { secret }, false],
  ['lists in opposite orders', { secret: [newer, secret] }, { secret: [secret, newer] }, false],
  ['a newline at the dialler', { secret: `${secret}\n` }, { secret }, false],
  ['a BOM and CRLF at the acceptor', { secret }, { secret: [newer, `\uFEFF${secret}\r\n`] }, false],
  ['either to a secret', either(1), { secret }, false],
  ['a secret to either', { secret }, either(2), false],
  ['either to either', either(1), either(2), true],
  ['either to TLS', either(1), { tls: authority.node(2) }, true],
  ['TLS to either', { tls: authority.node(1) }, either(2), true],
])('nodes connect: %s', async (_name, dialler, acceptor, isTls) => {
  const [one, two] = await oneWay(dialler, acceptor);
  one.transport.send(2, 'consensus', Buffer.from('there'));
  two.transport.send(1, 'bulk', Buffer.from('back'));
  await eventually(() => one.log.messages.length + two.log.messages.length === 2);
  expect([two.log.texts(), one.log.texts()]).toEqual([['there'], ['back']]);
  expect(viewOf(one).certificateExpiresMs !== undefined).toBe(isTls);
  expect(one.metrics.get('refused_total')).toBe(0);
});

test.each([
  ['no secret in common', { secret: [newer, `${newer}!`] }, { secret }, 'the shared secrets differ'],
  [
    'a secret, after the move',
    { secret },
    { tls: authority.node(2) },
    'has a certificate, and not the secret of this node',
  ],
  ['a port with a secret, after the move', { tls: authority.node(1) }, { secret }, 'has no certificate'],
  ['no secret, at a port for either', {}, either(2), 'has a certificate, and not the secret of this node'],
  [
    'a wrong certificate, despite the secret',
    either(1),
    { ...either(2), tls: authority.node(3) },
    'name node 2',
  ],
  ['the host of another node', { tls: authority.node(1, ['IP:127.0.0.9']) }, either(2), 'host 127.0.0.1'],
  [
    'an acceptor with another host',
    either(1),
    { tls: authority.node(2, ['DNS:localhost']) },
    'host 127.0.0.1',
  ],
])('refused: %s', async (_name, dialler, acceptor, reason) => {
  const [one, two] = await oneWay(dialler, acceptor);
  await eventually(() => viewOf(one).state === 'refused');
  expect(viewOf(one).reason).toContain(reason);
  expect([one.log.ups, two.log.ups]).toEqual([[], []]);
});

test.each([
  [['DNS:a.gaios.test'], 'A.Gaios.test:1', true],
  [['DNS:b.gaios.test', 'DNS:a.gaios.test', 'spiffe://test/a'], 'a.gaios.test.:1', true],
  [['IP:192.0.2.1'], '192.0.2.1:1', true],
  [['DNS:192.0.2.1'], '192.0.2.1:1', false],
  [['IP:192.0.2.1'], '[fe80::1%eth0]:1', false],
  [['DNS:*.gaios.test'], 'a.gaios.test:1', false],
  [['DNS:a.gaios.test'], 'a:1', false],
  [['DNS:a.gaios.test', 'gaios://node/2'], 'a.gaios.test:1', false],
  [['DNS:a.gaios.test', 'gaios://admin'], 'a.gaios.test:1', false],
  [['DNS:b.gaios.test', 'gaios://node/1'], 'a.gaios.test:1', true],
])('%j names node 1 at %s: %s', (names, address, expected) => {
  const certificate = new X509Certificate(authority.node(1, names).cert);
  expect(namesNode(certificate, { nodeId: 1, addresses: [address] })).toBe(expected);
});

test('a certificate for a host counts from when the node is on record at that host', async () => {
  const two = await startNode({ identity: identity(2), tls: authority.node(2) });
  const tls = authority.node(1, ['DNS:localhost']);
  const one = await startNode({ identity: identity(1), tls, peers: [addressOf(two)] });
  await eventually(() => viewOf(one).reason?.startsWith('node 1 is not among the peers of node 2.') === true);
  two.transport.setPeers([addressOf(one)]);
  await eventually(() => viewOf(one).reason?.includes('nor its exact host 127.0.0.1'));
  expect(two.log.ups).toEqual([]);
  two.transport.setPeers([{ nodeId: 1, address: addressOf(one).address.replace('127.0.0.1', 'localhost') }]);
  await eventually(() => isUp(one, 2) && isUp(two, 1));
});

test.each([[[1]], [[2]], [[1, 2]]])(
  'nodes %j renew, and their peers see it while the link stays up',
  async (ids) => {
    const nodes = await startPair({ secret: undefined, tls: authority.node(1) }, { tls: authority.node(2) });
    await eventually(() => nodes.every((node) => viewOf(node).state === 'up'));
    const validity = { fromMs: Date.UTC(2020, 0, 1), toMs: Date.UTC(2090, 0, 1) };
    for (const id of ids) nodes[id - 1].transport.setTls(authority.node(id, undefined, validity));
    await eventually(() => ids.every((id) => viewOf(nodes[2 - id]).certificateExpiresMs === validity.toMs));
    expect(nodes.flatMap((node) => node.log.downs)).toEqual([]);
  },
);

test('a renewal that the peer refuses keeps the connection, and a dropped authority ends it', async () => {
  const tuning = { handshakeTimeoutMs: 500 };
  const [one, two] = await startPair(
    { secret: undefined, tls: authority.node(1), tuning },
    { tls: authority.node(2) },
  );
  await eventually(() => isUp(one, 2) && isUp(two, 1));
  const tls = other.node(1);
  one.transport.setTls({ ...tls, ca: authority.pem + other.pem });
  await eventually(() => two.metrics.get('turned_away_total') >= 4);
  expect([isUp(one, 2), one.log.downs]).toEqual([true, []]);
  one.transport.setTls(tls);
  await eventually(() => viewOf(one).state === 'refused');
  expect(one.log.downs).toEqual([{ nodeId: 2, reason: 'the authorities have changed' }]);
});
