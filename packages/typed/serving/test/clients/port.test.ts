import { once } from 'node:events';
import { createServer, request, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { isRejection, type ClientCall, type ClientsOptions } from '../../../../node/src/index.ts';
import { connect, type ConnectOptions } from '../../../client/src/index.ts';
import { Authority } from '@gaios/test-harness/certificates';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Journal, stateMachines, TOKEN } from '@gaios/test-harness/journal';

afterEach(closeAll);

const serve = async (clients: ClientsOptions = {}) => {
  const place = clients.server === undefined && { address: '127.0.0.1:0' };
  const node = await runAlone({ stateMachines, adminAddress: undefined, clients: { ...place, ...clients } });
  return { node, url: node.clientUrl?.replace('ws', 'http') ?? '' };
};

const journalAt = async (url: string, options?: ConnectOptions) => {
  const client = await connect(url, options);
  closesLater(() => client.close());
  return client.machine(Journal);
};

const open = async (
  url: string,
  headers = {},
  body?: string | Buffer,
  method = body === undefined ? 'GET' : 'POST',
) => {
  const sent = request(url, { method, headers, agent: false }).end(body);
  const [response] = await Promise.race([once(sent, 'response'), once(sent, 'upgrade')]);
  sent.on('error', () => {});
  closesLater(() => void response.socket?.destroy());
  return (response as IncomingMessage).setEncoding('utf8');
};

const ask = async (...parameters: Parameters<typeof open>) => {
  const response = await open(...parameters);
  return [response.statusCode, JSON.parse((await response.toArray()).join(''))];
};

const UPGRADE = {
  connection: 'upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': `${'A'.repeat(22)}==`,
};

test('a client calls and watches over a WebSocket', async () => {
  const { url } = await serve({ token: TOKEN });
  const journal = await journalAt(url.replace('http://', ' '), { token: `${TOKEN}\n` });
  const watcher = journal.watch();
  expect(await journal.append(new Map([[1n, new Uint8Array(2)]]))).toBe(1);
  expect((await watcher.next()).value.event).toEqual(new Map([[1n, new Uint8Array(2)]]));
  expect(isRejection(await journal.refuse())).toBe(true);
  await expect(connect(url)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  expect((await ask(`${url}/machines/1/entries`, { authorization: 'Bearer wrong' }))[0]).toBe(401);
});

test('shares a server with its owner, whose listeners never see the requests of clients', async () => {
  const server = createServer();
  const { node } = await serve({ server });
  server.on('request', (_, response) => response.end('"own"'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  closesLater(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(node.clientUrl).toBe(`${url.replace('http', 'ws')}/gaios`);
  const client = await connect(`${url}/gaios/`);
  expect(await client.machine(Journal).append('a')).toBe(1);
  await client.close();
  expect(await ask(`${url}/gaios/machines/1/entries`)).toEqual([200, { result: ['a'] }]);
  expect(await ask(`${url}/gaios-other`)).toEqual([200, 'own']);
  await expect(connect(url)).rejects.toThrow('the client port is at /gaios/');
  await node.close();
  expect(await ask(`${url}/gaios/machines/1/entries`)).toEqual([200, 'own']);
});

test('refuses foreign pages, rebound names and proxies on loopback, for HTTP and WebSocket', async () => {
  const { url } = await serve({ origins: ['https://App.example:443/'] });
  const statuses = (headers: object) =>
    Promise.all(
      [headers, { ...headers, ...UPGRADE }].map(
        async (each) => (await open(`${url}/machines/1`, each)).statusCode,
      ),
    );
  const rebound = { host: 'site.example', origin: 'http://site.example' };
  for (const headers of [
    { origin: 'https://site.example' },
    { origin: 'null' },
    { origin: 'http://127.0.0.1:1' },
    rebound,
    { 'x-forwarded-for': '192.0.2.1' },
  ])
    expect(await statuses(headers)).toEqual([403, 403]);
  for (const headers of [{}, { origin: url }, { origin: 'https://app.example' }])
    expect(await statuses(headers)).toEqual([200, 101]);
  const preflight = await open(
    `${url}/machines/1/append`,
    { origin: 'https://app.example' },
    undefined,
    'OPTIONS',
  );
  expect([preflight.statusCode, preflight.headers['access-control-allow-origin']]).toEqual([
    204,
    'https://app.example',
  ]);
});

test('speaks TLS, and with an authority needs a certificate', async () => {
  const authority = new Authority();
  const ca = authority.pem;
  const { cert, key } = authority.node(1, ['DNS:localhost']);
  const seen: ClientCall[] = [];
  const authorize = (call: ClientCall) => seen.push(call) > 0;
  const plain = await serve({ address: 'localhost:0', tls: { cert, key } });
  expect(await (await journalAt(plain.url, { tls: { ca } })).append(1)).toBe(1);
  await expect(connect(plain.url)).rejects.toMatchObject({ code: 'CONNECTION_REFUSED' });
  await expect(connect(plain.url.replace('https', 'ws'))).rejects.toThrow('426');
  const { url } = await serve({ address: 'localhost:0', tls: { cert, key, ca }, authorize });
  const own = authority.node(1, ['app://worker']);
  await (await journalAt(url, { tls: { ca, cert: own.cert, key: own.key } })).append(1);
  expect(seen[0].identity.certificate?.subjectAltName).toBe('URI:app://worker');
  const foreign = new Authority('another').node(1, ['app://worker']);
  for (const tls of [{ ca }, { ca, cert: foreign.cert, key: foreign.key }])
    await expect(connect(url, { tls })).rejects.toThrow('needs a client certificate');
});

test('a client waits for room on a full port with TLS', async () => {
  const authority = new Authority();
  const { cert, key } = authority.node(1, ['DNS:localhost']);
  const clients = { address: 'localhost:0', tls: { cert, key } };
  const node = await runAlone({ stateMachines, clients, tuning: { clientConnectionsMax: 1 } });
  const options = { tls: { ca: authority.pem }, timeoutMs: 30_000 };
  const first = await connect(node.clientUrl, options);
  setTimeout(() => void first.close(), 500);
  expect(await (await journalAt(node.clientUrl, options)).append(1)).toBe(1);
});

test.each([
  [{ allowAnonymous: false }, /clients.token.* is required, also on loopback/],
  [{ allowAnonymous: undefined, server: createServer() }, /clients.token.* is required/],
  [{ allowAnonymous: true, token: TOKEN }, 'cannot be combined with token'],
  [{ allowAnonymous: true, address: '0.0.0.0:7300' }, 'must be on loopback'],
  [{ token: TOKEN, address: '0.0.0.0:7300' }, 'would cross the network in plain text'],
  [{ authenticate: () => undefined, address: 'node-a:7300' }, 'would cross the network in plain text'],
  [{ token: TOKEN, reauthenticateEveryMs: 0 }, 'clients.reauthenticateEveryMs'],
  [{ token: 'short' }, 'must have 16 to'],
  [{ tokens: TOKEN }, 'clients.tokens = "a string": is not an option'],
  [{ origins: ['*'] }, 'also set clients.token'],
  [{ origins: ['app.example'] }, 'must be an origin'],
  [{ advertise: '0.0.0.0:7300' }, 'at which clients can reach'],
  [{ tls: { cert: 'cert.pem', key: 'key.pem' } }, 'as PEM text'],
])('refuses the option %j', async (clients, message) => {
  await expect(serve(clients as ClientsOptions)).rejects.toThrow(message);
});

describe('over HTTP', () => {
  test('no request leaves anything behind for the next', async () => {
    const { url } = await serve();
    const at = `${url}/machines/1/mirror`;
    const statuses = [];
    for (const body of ['\uFEFF1', Buffer.from('"é"').subarray(0, 2), '\uFEFF1', '\uFEFF1'])
      statuses.push((await ask(at, {}, body))[0]);
    expect(statuses).toEqual([200, 400, 200, 200]);
    for (const host of ['rebound.example', 'rebound.example'])
      expect((await ask(at, { host }, '1'))[0]).toBe(403);
  });

  test('keeps what JSON lacks, and tells rejections from errors', async () => {
    const { url, node } = await serve();
    const at = `${url}/machines/1`;
    const json = [
      { $map: [[{ $bigint: '-5' }, { $set: [{ $bytes: 'AQI=' }] }]] },
      { $undefined: true },
      { $number: '-0' },
      { $object: { $set: 1 } },
    ];
    expect(await ask(`${at}/append`, {}, `\uFEFF${JSON.stringify(json)}`)).toEqual([200, { result: 1 }]);
    expect(await node.machine(Journal).entries()).toEqual([
      [new Map([[-5n, new Set([Uint8Array.of(1, 2)])]]), undefined, -0, { $set: 1 }],
    ]);
    expect(await ask(`${at}/entries?key=a&groups=1`)).toEqual([200, { result: [json] }]);
    expect(await ask(`${at}/mirror?argument=[1]`)).toEqual([200, { result: [1] }]);
    expect(await ask(`${at}/echo`, {}, '')).toEqual([200, {}]);
    expect(await ask(`${at}/refuse`, {}, '')).toEqual([
      422,
      { rejection: { code: 'NEVER', details: { why: 'a test' } } },
    ]);
    for (const [status, path, body] of [
      [405, '1/append'],
      [404, '1/nothing'],
      [404, '2/entries'],
      [404, '1/entries?groupIdx=9'],
      [400, '1/entries?group=1'],
      [400, '1/%ff'],
      [400, '1/mirror?argument=%22%e4%22'],
      [400, '1/mirror?argument=1e999'],
      [400, '1/append', '{"id":1234567890123456789}'],
      [400, '1/append', '{"$bytes":"AQIDB"}'],
      [409, '1/entries?key=d&groups=2'],
      [400, '1/watch?after=nonsense'],
      [400, '1/append', 'hello'],
      [400, '1/append', Buffer.of(0x22, 0xe4, 0x22)],
      [400, '1/append', '{"$bigint":5}'],
      [413, '1/append', '['.repeat(50_000) + ']'.repeat(50_000)],
      [413, '1/append', `"${'x'.repeat(1_100_000)}"`],
    ] as const) {
      const [got, { error }] = await ask(`${url}/machines/${path}`, {}, body);
      expect([path, got, error.outcome, error.retryable]).toEqual([path, status, 'not-executed', false]);
    }
  });

  test('a stream of events goes on behind Last-Event-ID', async () => {
    const { url, node } = await serve();
    const [first] = await once(await open(`${url}/machines/1/watch`), 'data');
    for (const entry of ['a\n\ndata: b', 2n]) await node.machine(Journal).append(entry);
    const after = (id: string) => open(`${url}/machines/1/watch`, { 'last-event-id': id });
    const [text] = await once(await after(/id: (.*)/.exec(first)![1]), 'data');
    const [, id] = /^id: (.*)\ndata: "a\\n\\ndata: b"\n\nid: .*\ndata: {"\$bigint":"2"}\n\n$/.exec(text)!;
    expect((await once(await after(id), 'data'))[0]).toMatch(/^id: .*\ndata: {"\$bigint":"2"}\n\n$/);
  });
});
