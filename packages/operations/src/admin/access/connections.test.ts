import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { AdminConnections, REQUESTS_MAX } from './connections.ts';

test('neither idle connections nor long requests keep a probe out, and no long request is cut off', async () => {
  const connections = new AdminConnections();
  const held: ServerResponse[] = [];
  const server = createServer((request, response) => {
    if (request.url === '/live') response.end();
    else if (connections.keep(request, response)) server.emit('held', held.push(response));
    else response.writeHead(503).end();
  }).on('connection', (socket) => connections.add(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const statusOf = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).status;
  const long: Promise<number>[] = [];
  while (long.length < REQUESTS_MAX) await once(server, 'held', void long.push(statusOf('/long')));
  const idle = Array.from({ length: 2 * REQUESTS_MAX }, () =>
    connect(port, '127.0.0.1').on('error', () => {}),
  );
  await Promise.all(idle.slice(0, REQUESTS_MAX).map((socket) => once(socket.resume(), 'close')));
  expect([await statusOf('/live'), await statusOf('/long')]).toEqual([200, 503]);
  for (const response of held) response.end();
  expect(new Set(await Promise.all(long))).toEqual(new Set([200]));
  server.close().closeAllConnections();
});
