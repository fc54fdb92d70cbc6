/** The user's server speaks HTTP/2. */

import { once } from 'node:events';
import { connect as dial, constants, createSecureServer, createServer } from 'node:http2';
import { expect, afterEach, test } from '@jest/globals';
import { connect } from '../../../client/src/index.ts';
import { Authority } from '@gaios/test-harness/certificates';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';
import { Journal, stateMachines, upTo } from '@gaios/test-harness/journal';

afterEach(closeAll);

const authority = new Authority();

const serve = async ({ isSecure = false, tuning = {} } = {}) => {
  const { cert, key } = authority.node(1, ['DNS:localhost']);
  const server = isSecure ? createSecureServer({ cert, key, allowHTTP1: true }) : createServer();
  server.on('request', (_, response) => response.end('"own"'));
  await once(server.listen(0, 'localhost'), 'listening');
  closesLater(() => void server.close());
  const node = await runAlone({ stateMachines, tuning, adminAddress: undefined, clients: { server } });
  const url = `${isSecure ? 'https' : 'http'}://localhost:${server.address().port}`;
  const session = dial(url, { ca: authority.pem }).on('error', () => {});
  closesLater(() => session.destroy());
  const open = (name, headers = {}) =>
    session
      .request({ ':path': name.startsWith('/') ? name : `/gaios/machines/1/${name}`, ...headers })
      .on('error', () => {})
      .setEncoding('utf8');
  const ask = async (name, body?: string, headers = {}) => {
    const stream = body === undefined ? open(name, headers) : open(name, { ':method': 'POST' }).end(body);
    const [response] = await once(stream, 'response');
    const text = (await stream.toArray()).join('');
    return [response[':status'], text && JSON.parse(text)];
  };
  return { server, node, url, open, ask };
};

test.each([false, true])('serves calls and events on many streams at once (TLS: %s)', async (isSecure) => {
  const { node, url, open, ask } = await serve({ isSecure });
  let events = '';
  const watcher = open('watch').on('data', (text) => (events += text));
  await once(watcher, 'response');
  const answers = await Promise.all(upTo(20).map(() => ask('append', '"a"')));
  expect(answers.map(([status]) => status)).toEqual(upTo(20).map(() => 200));
  await until('all events have come', () => events.split('data: "a"').length === 21);
  expect(await ask('mirror?argument=1', undefined, { origin: url })).toEqual([200, { result: 1 }]);
  expect((await ask('entries', undefined, { ':authority': 'site.example' }))[0]).toBe(403);
  expect(await ask('entries', undefined, { ':method': 'HEAD' })).toEqual([405, '']);
  await Promise.all([node.close(), once(watcher, 'close')]);
  expect(await ask('/orders')).toEqual([200, 'own']);
});

test('serves the WebSocket of a client with allowHTTP1', async () => {
  const { url } = await serve({ isSecure: true });
  const client = await connect(`${url}/gaios`, { tls: { ca: authority.pem } });
  closesLater(() => client.close());
  expect(await client.machine(Journal).append('a')).toBe(1);
});

test('does not execute a body that was cut off', async () => {
  const { server, open, ask } = await serve();
  const arrived = once(server, 'stream');
  open('append', { ':method': 'POST' }).write('12');
  const [stream] = await arrived;
  await ask('entries');
  stream.close(constants.NGHTTP2_CANCEL);
  await new Promise((resolve) => stream.once('close', resolve));
  expect(await ask('append', '1234')).toEqual([200, { result: 1 }]);
});

test('counts each stream as a connection', async () => {
  const { open, ask } = await serve({ tuning: { clientConnectionsMax: 2 } });
  await Promise.all(upTo(2).map(() => once(open('watch'), 'response')));
  expect((await ask('entries'))[0]).toBe(503);
  expect(await ask('/orders')).toEqual([200, 'own']);
});
