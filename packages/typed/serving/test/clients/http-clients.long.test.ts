/** HTTP as real clients and proxies speak it. */

import { execFileSync } from 'node:child_process';
import { getEventListeners, once } from 'node:events';
import { Agent, createServer, request, type IncomingMessage } from 'node:http';
import { connect as dial } from 'node:net';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { ATTACHMENT_KINDS, attachmentOf } from '../../../../../verify/src/harness/attachments.ts';
import { connect } from '../../../client/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';
import { Journal, stateMachines, upTo } from '@gaios/test-harness/journal';

afterEach(closeAll);

const serve = async (isShared: boolean, more = {}) => {
  const held: (() => void)[] = [];
  const server = createServer((incoming, response) => {
    const answer = () => void incoming.toArray().then((chunks) => response.end(`own ${chunks.join('')}`));
    if (incoming.url === '/slow') held.push(answer);
    else answer();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  closesLater(() => void server.close());
  const clients = isShared ? { server } : { address: '127.0.0.1:0', path: '/gaios' };
  const node = await runAlone({ stateMachines, adminAddress: undefined, clients, ...more });
  const { port } = new URL(node.clientUrl!);
  /** Sends its requests over one connection. */
  const caller = () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    closesLater(() => agent.destroy());
    return async (name: string, body?: string, headers = {}) => {
      const path = name.startsWith('/') ? name : `/gaios/machines/1/${name}`;
      const sent = request({ host: '127.0.0.1', port, path, agent, headers, method: body ? 'POST' : 'GET' });
      const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
      const text = (await response.toArray()).join('').trim();
      return { status: response.statusCode, headers: response.headers, text, isReused: sent.reusedSocket };
    };
  };
  return { server, node, port: Number(port), held, caller, ask: caller() };
};

test('a view takes a level, and the position of an earlier response', async () => {
  const { ask } = await serve(false);
  const seen = (await ask('append', '"a"')).headers['gaios-position'] as string;
  const [groupIdx, gid, instanceId] = seen.split('.').map(Number);
  const found = { status: 200, text: '{"result":["a"]}', headers: { 'gaios-position': seen } };
  // A position of another group or history cannot be compared, so the read is linearizable.
  for (const position of ['', seen, `7.${gid}.999`, `${groupIdx}.${gid + 1}.999`])
    for (const level of ['local', 'bounded(500)'])
      expect(await ask(`entries?consistency=${level}&seen=${position}`)).toMatchObject(found);
  const ahead = await ask(
    `entries?consistency=local&timeoutMs=50&seen=${groupIdx}.${gid}.${instanceId + 99}`,
  );
  expect(ahead).toMatchObject({ status: 503, text: expect.stringContaining('is behind') });
  for (const query of ['consistency=stale', 'consistency=bounded(-1)', 'consistency=local&seen=12'])
    expect((await ask(`entries?${query}`)).status).toBe(400);
  expect((await ask('append?consistency=local', '"b"')).status).toBe(400);
});

test('long texts and bytes come back as they were sent, over WebSocket and HTTP', async () => {
  const { node, port } = await serve(false);
  const client = await connect(node.clientUrl!);
  closesLater(() => client.close());
  const journal = client.machine<Journal>(1);
  const sent = upTo(ATTACHMENT_KINDS).map(attachmentOf);
  const events = journal.watch();
  await Promise.all(sent.map((each) => journal.append(each)));
  for (const each of sent) expect((await events.next()).value.event).toEqual(each);
  expect(await journal.entries()).toEqual(sent);

  const result = sent.map((each) => ({
    ...each,
    bytes: { $bytes: Buffer.from(each.bytes).toString('base64') },
  }));
  const url = `http://127.0.0.1:${port}/gaios/machines/1`;
  const answerTo = async (name: string, init = {}) =>
    JSON.parse(await (await fetch(`${url}/${name}`, init)).text());
  expect(await answerTo('entries')).toEqual({ result });
  expect(await answerTo('echo', { method: 'POST', body: JSON.stringify(result) })).toEqual({ result });
}, 60_000);

describe('an offer of h2c', () => {
  const offer = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABk' };

  test.each([false, true])('is ignored (on the server of the user: %s)', async (isShared) => {
    const { ask } = await serve(isShared);
    expect(await ask('append', '"a"', offer)).toMatchObject({ status: 200, text: '{"result":1}' });
    const large = `"${'x'.repeat(300_000)}"`;
    expect((await ask('mirror', large, offer)).text).toBe(`{"result":${large}}`);
    expect(await ask('entries', undefined, offer)).toMatchObject({
      text: '{"result":["a"]}',
      isReused: true,
    });
  });

  test('reaches the routes of the user, or their listener for upgrades, as it would without Gaios', async () => {
    const { server, ask } = await serve(true);
    expect((await ask('/orders', 'body', offer)).text).toBe('own body');
    server.on('upgrade', (_, socket) => socket.end('HTTP/1.1 418 Own\r\nconnection: close\r\n\r\n'));
    expect((await ask('entries', undefined, offer)).status).toBe(200);
    expect((await ask('/orders', undefined, offer)).status).toBe(418);
  });
});

test('a request that arrives before the last answer counts as written is not taken for a pipelined one', async () => {
  const { server, ask } = await serve(true);
  // As with TLS, the bytes leave before the write is reported.
  server.on('connection', (socket) => {
    for (const name of ['_write', '_writev']) {
      const write = socket[name].bind(socket);
      socket[name] = (...parameters) =>
        write(...parameters.slice(0, -1), () => setTimeout(() => parameters.at(-1)(), 30));
    }
  });
  for (const n of upTo(15)) expect((await ask('append', '0')).text).toBe(`{"result":${n + 1}}`);
});

test('pipelined requests are refused', async () => {
  const { port } = await serve(false);
  const socket = dial(port, '127.0.0.1');
  closesLater(() => void socket.destroy());
  let text = '';
  socket.on('data', (chunk) => (text += chunk));
  socket.write('GET /gaios/machines/1/entries HTTP/1.1\r\nhost: localhost\r\n\r\n'.repeat(3));
  await until('all are answered', () => text.split('HTTP/1.1').length === 4);
  expect(text.match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(['200', '429', '429']);
});

test('an idle connection outlasts those of proxies, but makes way for a client', async () => {
  const { node, ask } = await serve(false, { tuning: { clientConnectionsMax: 1 } });
  expect((await ask('entries')).headers['keep-alive']).toBe('timeout=620');
  const client = await connect(node.clientUrl!, { timeoutMs: 3_000 });
  closesLater(() => client.close());
  expect(await client.machine(Journal).append('a')).toBe(1);
});

test('neither a full port nor a closing node ends a request of the user on a connection that Gaios has served', async () => {
  const { node, held, caller, ask } = await serve(true, { tuning: { clientConnectionsMax: 1 } });
  await ask('entries', undefined, { origin: 'https://site.example' });
  const slow = ask('/slow');
  slow.catch(() => {});
  await until('it has arrived', () => held.length > 0);
  expect((await caller()('entries')).status).toBe(200);
  await node.close();
  held[0]();
  expect(await slow).toMatchObject({ status: 200, isReused: true });
});

test('an EventSource gets a status other than 200 only if asking again would not help', async () => {
  class Fragile extends Journal {
    fail = this.command(() => this.recurse());
    recurse() {
      return this.recurse() + 1;
    }
  }
  const { ask } = await serve(false, { stateMachines: () => [new Fragile()] });
  const eventSource = { accept: 'text/event-stream' };
  expect((await ask('watch?after=nonsense', undefined, eventSource)).status).toBe(400);
  await ask('fail?timeoutMs=200', ' ');
  while (!(await ask('entries?timeoutMs=100')).text.includes('GROUP_STALLED'));
  expect(await ask('watch', undefined, eventSource)).toMatchObject({
    status: 200,
    headers: { 'content-type': 'text/event-stream' },
    text: expect.stringMatching(/^event: failure\ndata: {"error":{"code":"GROUP_STALLED"/),
  });
  expect(await ask('watch')).toMatchObject({
    status: 503,
    text: expect.stringContaining('"code":"GROUP_STALLED"'),
  });
});

test('a busy port drops the call of a connection that was closed before it was accepted', async () => {
  const seen: unknown[] = [];
  let letGo: (isAllowed: true) => void;
  const authorize = ({ argument }) => {
    seen.push(argument);
    return argument !== 'slow' || new Promise<true>((resolve) => (letGo = resolve));
  };
  const clients = { address: '127.0.0.1:0', path: '/gaios', authorize };
  const { port, caller, ask } = await serve(false, { clients });
  const slow = ask('append', '"slow"');
  await until('the first call waits', () => seen.includes('slow'));
  // This process accepts nothing until the other has sent its call and left.
  const head = 'POST /gaios/machines/1/append HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 6\r\n\r\n';
  const leave = `require('net').connect(${port}, '127.0.0.1').end(process.argv[1], () => process.exit())`;
  execFileSync(process.execPath, ['-e', leave, `${head}"gone"`]);
  expect((await caller()('append', '"new"')).status).toBe(200);
  letGo(true);
  await slow;
  expect((await ask('entries')).text).toBe('{"result":["new","slow"]}');
});

describe('the requests of one connection', () => {
  const [FIRST, SECOND] = ['a'.repeat(32), 'b'.repeat(32)];
  const bearer = (token, more = {}) => ({ authorization: `Bearer ${token}`, ...more });
  const serveWith = (clients) =>
    serve(false, { clients: { address: '127.0.0.1:0', path: '/gaios', ...clients } });

  test('are each judged by their own token and origin', async () => {
    const seen = [];
    const authorize = ({ identity }) => (seen.push([identity.token, identity.origin]), true);
    const origin = 'https://page.example';
    const { ask } = await serveWith({ token: [FIRST, SECOND], origins: [origin], authorize });
    const sent = [FIRST, FIRST, 'c'.repeat(32), `${FIRST}a`, SECOND].map((token) => bearer(token));
    const answers = [];
    for (const headers of [
      ...sent,
      {},
      bearer(SECOND, { origin }),
      bearer(SECOND, { origin: 'https://other.example' }),
    ])
      answers.push(await ask('entries', undefined, headers));
    expect(answers.map(({ status }) => status)).toEqual([200, 200, 401, 401, 200, 401, 200, 403]);
    expect(answers.slice(1).every(({ isReused }) => isReused)).toBe(true);
    expect(seen).toEqual([
      [FIRST, undefined],
      [FIRST, undefined],
      [SECOND, undefined],
      [SECOND, origin],
    ]);
    for (const { headers } of answers) expect(headers['cache-control']).toBe('no-store');
  });

  test.each([
    ['revoked', undefined],
    ['expired', { subject: 'ann', expiresMs: 1e12 }],
  ])('are refused as soon as their token is %s', async (_, later) => {
    let answer = { subject: 'ann' };
    const { ask } = await serveWith({ token: FIRST, authenticate: () => answer });
    expect((await ask('entries', undefined, bearer(SECOND))).status).toBe(200);
    answer = later;
    expect(await ask('entries', undefined, bearer(SECOND))).toMatchObject({ status: 401, isReused: true });
  });

  test('leave no listener on the signal that they share', async () => {
    const { ask } = await serve(false);
    const added = jest.spyOn(AbortSignal.prototype, 'addEventListener');
    for (const at of upTo(5))
      expect([(await ask('append', `"${at}"`)).status, (await ask('entries')).status]).toEqual([200, 200]);
    const signals = added.mock.contexts;
    added.mockRestore();
    expect(signals.length).toBeGreaterThan(new Set(signals).size);
    expect(signals.flatMap((signal) => getEventListeners(signal, 'abort'))).toEqual([]);
  });
});
