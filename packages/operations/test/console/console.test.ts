/** What the admin port answers under `/console`, and to whom. The page itself is tested in packages/console. */

import { afterEach, expect, test } from '@jest/globals';
import { request, type IncomingHttpHeaders } from 'node:http';
import { proveRequest, type Node, type NodeOptions } from '../../../node/src/index.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

const SECRET = 'the secret of the nodes';
const TOKEN = 'sixteen bytes or more';
const VALUES = '/console/values?group=0';
const DATA = ['/console/overview', '/console/group?group=0', '/console/log?group=0'];
afterEach(closeAll);

/** `fetch` would not send another `Host`. */
const ask = (node: Node, path: string, headers = {}, method = 'GET') =>
  new Promise<{ code: number | undefined; headers: IncomingHttpHeaders; body: string }>((resolve, reject) => {
    request(`http://${node.adminAddress}${path}`, { headers, method }, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (body += chunk));
      response.on('end', () => resolve({ code: response.statusCode, headers: response.headers, body }));
    })
      .on('error', reject)
      .end();
  });

const codesOf = async (node: Node, paths: string[], headers = {}) =>
  (await Promise.all(paths.map((path) => ask(node, path, headers)))).map(({ code }) => code);

const withValue = async (options: Partial<NodeOptions>) => {
  const node = await runAlone({ stateMachines: () => [new Counter()], ...options });
  await node.propose(0, text('private'), COUNTER, { requestId: { clientId: 'private', number: 1 } });
  return node;
};

test('serves the page under a strict policy, with the licences of its libraries', async () => {
  const node = await runAlone();
  const { code, headers } = await ask(node, '/console');
  expect([code, headers['content-type']]).toEqual([200, 'text/html; charset=utf-8']);
  expect(headers['content-security-policy']).toMatch(/^default-src 'none'; .*frame-ancestors 'none'/);
  expect(headers['content-security-policy']).not.toMatch(/unsafe|\*|data:/);
  expect((await ask(node, '/console/page.js')).body).toMatch(/^\/\*! preact .*MIT.*\/\*! uplot .*MIT/s);
});

test('leads a browser from / to the page, and nobody else', async () => {
  const node = await runAlone();
  expect(await ask(node, '/', { accept: 'text/html,*/*' })).toMatchObject({
    code: 302,
    headers: { location: 'console' },
  });
  expect(await ask(node, '/console/')).toMatchObject({ code: 302, headers: { location: '../console' } });
  expect(await codesOf(node, ['/'], { accept: '*/*' })).toEqual([404]);
});

test('refuses a foreign Host on loopback', async () => {
  const node = await runAlone({ adminShowsValues: true });
  const paths = ['/console', '/console/page.js', ...DATA, VALUES];
  for (const host of ['example.test', 'localhost.example.test:80', '127.0.0.1.example.test'])
    expect(await codesOf(node, [...paths, '/status'], { host })).toEqual([...paths.map(() => 403), 403]);
  for (const host of ['localhost', 'LocalHost:9000', '127.0.0.1:1', '[::1]:7201', '[::1]'])
    expect(await codesOf(node, paths, { host })).toEqual(paths.map(() => 200));
});

const READS = ['/status', '/membership', '/master', '/machine/messages', '/ready?forRestart=1', '/metrics'];

test('without a token, the port shows nothing to a web site whose name leads to loopback', async () => {
  const node = await runAlone();
  const site = { host: 'site.example:7201', 'user-agent': 'Mozilla/5.0' };
  expect(await codesOf(node, READS, site)).toEqual(READS.map(() => 403));
  expect(await codesOf(node, ['/status'], { ...site, 'user-agent': 'Prometheus/3.0' })).toEqual([403]);
});

test('probes, scrapers and private names need no token', async () => {
  const node = await runAlone();
  const host = 'gaios.example.com';
  expect(await codesOf(node, ['/live', '/ready', '/ready?forTraffic=1'], { host })).toEqual([200, 200, 200]);
  for (const agent of ['Prometheus/3.0', 'kube-probe/1.33']) {
    const paths = ['/metrics', '/ready?forRestart=1'];
    expect(await codesOf(node, paths, { host, 'user-agent': agent })).toEqual(await codesOf(node, paths));
  }
  for (const name of [
    'node-1:7201',
    '10.0.0.1:80',
    '[fe80::1]:1',
    'a.b.svc.cluster.local',
    'host.docker.internal',
  ])
    expect(await codesOf(node, ['/status', '/metrics'], { host: name })).toEqual([200, 200]);
});

test('a token or a proof works under any name', async () => {
  const host = 'gaios.example.com';
  const withToken = await runAlone({ adminToken: TOKEN });
  expect(await codesOf(withToken, ['/status'], { host, authorization: `Bearer ${TOKEN}` })).toEqual([200]);
  const node = await runAlone({ secret: SECRET });
  const { challenge } = JSON.parse((await ask(node, '/challenge', { host })).body);
  const authorization = proveRequest(SECRET, challenge, { method: 'GET', path: '/status', body: '' });
  expect(await codesOf(node, ['/status'], { host })).toEqual([401]);
  expect(await codesOf(node, ['/status'], { host, authorization })).toEqual([200]);
});

test('only reads, and names what is wrong with a request', async () => {
  const node = await runAlone();
  expect((await ask(node, '/console/overview', {}, 'POST')).code).toBe(405);
  const wrong = ['group', 'group?group=-1', 'log?group=65536', 'group?group=9', 'log?group=9', 'constructor'];
  expect(
    await codesOf(
      node,
      wrong.map((path) => `/console/${path}`),
    ),
  ).toEqual([400, 400, 400, 404, 404, 404]);
});

test('with a token, the files are open and all data need it', async () => {
  const node = await runAlone({ adminToken: TOKEN, adminShowsValues: true });
  expect(await codesOf(node, ['/console', ...DATA, VALUES])).toEqual([200, 401, 401, 401, 401]);
  expect(await codesOf(node, [...DATA, VALUES], { authorization: `Bearer ${TOKEN}` })).toEqual([
    200, 200, 200, 200,
  ]);
});

test('values need the proof for a change, which serves once; the token is not enough', async () => {
  const node = await withValue({ secret: SECRET, adminToken: TOKEN });
  const bearer = { authorization: `Bearer ${TOKEN}` };
  for (const path of DATA) expect((await ask(node, path, bearer)).body).not.toContain('private');
  expect(await codesOf(node, [VALUES], bearer)).toEqual([401]);
  const { challenge } = JSON.parse((await ask(node, '/challenge')).body);
  const authorization = proveRequest(SECRET, challenge, { method: 'GET', path: VALUES, body: '' });
  const { entries } = JSON.parse((await ask(node, VALUES, { authorization })).body);
  expect(entries[0]).toMatchObject({
    origin: 1,
    machine: 'Counter',
    value: { form: 'text', text: 'private' },
  });
  expect(await codesOf(node, [VALUES], { authorization })).toEqual([401]);
});

test('without a secret, only the option shows values', async () => {
  expect(await ask(await withValue({}), VALUES)).toMatchObject({
    code: 403,
    body: expect.stringContaining('adminShowsValues'),
  });
  expect((await ask(await withValue({ adminShowsValues: true }), VALUES)).body).toContain('private');
});

test('shows the newest entries first, and bounds their number and size', async () => {
  const node = await withValue({ adminShowsValues: true });
  const values = [
    ...Array.from({ length: 40 }, () => text('a\u202eb')),
    Uint8Array.of(0, 255),
    text(`x${'ж'.repeat(2500)}`),
  ];
  await node.batchPropose(0, values, COUNTER);
  const { entries } = JSON.parse((await ask(node, VALUES)).body);
  expect(entries).toHaveLength(25);
  expect(entries.slice(0, 3)).toMatchObject([
    { batchIndex: 41, bytes: 5001, value: { form: 'text', text: `x${'ж'.repeat(511)}`, isCut: true } },
    { batchIndex: 40, value: { form: 'hex', text: '00 ff', isCut: false } },
    { batchIndex: 39, value: { form: 'text', text: 'a\\u202eb' } },
  ]);
});
