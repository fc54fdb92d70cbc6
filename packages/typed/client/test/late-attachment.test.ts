/** A user's HTTP server often listens before the node is attached to it, and after the node has left. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { WebSocketServer } from 'ws';
import { connect } from '../src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';
import { Journal, stateMachines } from '@gaios/test-harness/journal';

afterEach(closeAll);

const listen = async (answer: number | 'frames') => {
  const seen = { requests: 0 };
  const server = createServer((_, response) => {
    seen.requests++;
    response.writeHead(Number(answer)).end();
  });
  if (answer === 'frames')
    new WebSocketServer({ server }).on('connection', (socket) => {
      seen.requests++;
      socket.on('error', () => {}).send('welcome to the chat');
    });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  closesLater(() => void server.close());
  const attach = () => runAlone({ stateMachines, adminAddress: undefined, clients: { server } });
  return { seen, attach, url: `127.0.0.1:${(server.address() as AddressInfo).port}/gaios` };
};

test.each([200, 404, 'frames'] as const)('connect outlasts a server that answers with %s', async (answer) => {
  const { seen, attach, url } = await listen(answer);
  const connecting = connect(url, { timeoutMs: 25_000 });
  await Promise.race([connecting, until('it has tried again', () => seen.requests > 1)]);
  await attach();
  const client = await connecting;
  closesLater(() => client.close());
  expect(await client.machine(Journal).append('a')).toBe(1);
});

test('a running client keeps trying, and names the status when its time is over', async () => {
  const { seen, attach, url } = await listen(404);
  const node = await attach();
  const client = await connect(url);
  closesLater(() => client.close());
  await node.close();
  const ask = () => client.machine(Journal).mirror(1, { timeoutMs: 300 });
  while (seen.requests < 2) await ask().catch(() => {});
  await expect(ask()).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    retryable: true,
    message: expect.stringContaining('HTTP 404'),
  });
});

test('a refusal by the node itself is final', async () => {
  const { attach, url } = await listen(200);
  await attach();
  await expect(connect(`${url}-other`)).rejects.toMatchObject({ code: 'CONNECTION_REFUSED' });
});
