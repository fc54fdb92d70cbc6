/** Clients that misbehave, over real sockets. */

import { once } from 'node:events';
import { connect as dial, type Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { encodeValue } from '@gaios/codec';
import { encodeClientFrame, requestToWire } from '@gaios/proto/client';
import { WebSocket } from 'ws';
import { connect } from '../../../client/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';
import { Journal, stateMachines, TOKEN, upTo } from '@gaios/test-harness/journal';

afterEach(closeAll);

const serve = async (tuning = {}) => {
  const node = await runAlone({ stateMachines, tuning, clients: { address: '127.0.0.1:0', token: TOKEN } });
  const url = node.clientUrl!;
  const client = await connect(url, { token: TOKEN });
  closesLater(() => client.close());
  return { url, port: Number(new URL(url).port), journal: client.machine(Journal) };
};

const opened = async (url: string, isWelcomed: boolean) => {
  const socket = new WebSocket(url).on('error', () => {});
  closesLater(() => socket.terminate());
  await once(socket, 'open');
  if (isWelcomed) {
    socket.send(encodeClientFrame({ hello: { versionMin: 1, versionMax: 1, token: TOKEN } }));
    await once(socket, 'message');
  }
  return socket;
};

test('a client that does not read is kept few answers, and the others go on', async () => {
  const { url, journal } = await serve();
  const socket = await opened(url, true);
  socket.pause();
  const request = {
    kind: 'view',
    groupIdx: 0,
    smId: 1,
    name: 'zeros',
    argument: encodeValue(1_000_000),
  } as const;
  socket.send(encodeClientFrame({ requests: upTo(200).map((id) => requestToWire(id, request, 20_000)) }));
  for (const n of upTo(20)) expect(await journal.append(n)).toBe(n + 1);
  await journal.entries();
  let bytes = 0;
  socket.on('message', (frame: Buffer) => (bytes += frame.length)).resume();
  socket.ping();
  await once(socket, 'pong');
  expect(bytes).toBeGreaterThan(8_000_000);
  // The kernel has buffers of its own.
  expect(bytes).toBeLessThan(60_000_000);
});

test('a frame that is too large is refused from its header, and a smaller one before the hello', async () => {
  const { url, journal } = await serve();
  const [welcomed, stranger] = [await opened(url, true), await opened(url, false)];
  welcomed.send(new Uint8Array(2_000_000));
  stranger.send(new Uint8Array(100_000), { fin: false });
  const [[code]] = await Promise.all([once(welcomed, 'close'), once(stranger, 'close')]);
  expect(code).toBe(1009);
  expect(await journal.append(1)).toBe(1);
});

test('10,000 connections that say nothing get few descriptors, and lock nobody out', async () => {
  const { url, port, journal } = await serve({ clientConnectionsMax: 200 });
  const live = new Set<Socket>();
  closesLater(() => live.forEach((socket) => socket.destroy()));
  for (const round of upTo(100)) {
    await Promise.all(
      upTo(100).map(() => {
        const socket = dial(port, '127.0.0.1').on('error', () => {});
        live.add(socket.resume().on('close', () => live.delete(socket)));
        return once(socket, 'connect');
      }),
    );
    expect(await journal.append(round)).toBe(round + 1);
    await until('the oldest have made way', () => live.size < 200);
  }
  const late = await connect(url, { token: TOKEN });
  expect(await late.machine(Journal).entries()).toEqual(upTo(100));
  await late.close();
  await until('the silent ones are closed', () => live.size === 0);
}, 120_000);

test('a port that is full of clients says so', async () => {
  const { url } = await serve({ clientConnectionsMax: 1 });
  await expect(connect(url, { token: TOKEN, timeoutMs: 2_000 })).rejects.toThrow('503 Too Many Connections');
});
