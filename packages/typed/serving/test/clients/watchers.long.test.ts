/** Watchers whose access ends, whose link is slow, or whose token expires while they are offline. */

import { once } from 'node:events';
import { afterEach, expect, test } from '@jest/globals';
import { WebSocket } from 'ws';
import { decodeNodeFrame, encodeClientFrame } from '@gaios/proto/client';
import { z } from 'zod';
import { MemoryNumbers } from '@gaios/test-harness/strict';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { accountsOn, startUsers, tokenOf } from './users.ts';
import { StrictMachine } from '../../../machine/src/index.ts';

afterEach(closeAll);

class Board extends accountsOn(MemoryNumbers) {
  total = this.view(() => this.numberOf('nobody'));
  large = this.view(z.int(), (length) => 'abcdefghij'.repeat(length / 10));
  changes = this.feed(() => true);
}

test.each([
  ['a live view', (board) => board.live('total'), Board],
  ['a feed', (board) => board.watch('changes'), Board],
  ['a watcher of all events', (board) => board.watch(), accountsOn(MemoryNumbers)],
])('%s gets nothing that was written after its access has ended', async (_, watch, Class) => {
  let isAllowed = true;
  const { cluster, as, done, leader } = await startUsers(Class, { authorize: () => isAllowed });
  const watcher = watch(await as('ann'));
  await cluster.advance(100);
  await done(leader.machine(1).add(1));
  await done(watcher.next());
  const next = watcher.next().catch((error) => error.code);
  await cluster.advance(100);
  isAllowed = false;
  await done(leader.machine(1).add(1));
  expect(await done(next)).toBe('FORBIDDEN');
});

test('a large result crosses a slow link once', async () => {
  const { cluster, as, done } = await startUsers(Board);
  const board = await as('ann');
  await done(board.total());
  let bytes = 0;
  cluster.clientNetwork.bytesPerMs = 50;
  cluster.clientNetwork.observe = ({ frame }) => (bytes += frame.length);
  const { value } = await cluster.complete(board.live('large', 900_000).next(), 20_000);
  expect(value === 'abcdefghij'.repeat(90_000)).toBe(true);
  expect(bytes).toBeLessThan(950_000);
});

test.each([
  ['before the expiry', 1_000, 20_000, 1],
  ['after the expiry', 11_000, 20_000, 1],
  ['and never gets a new token', 1_000, 40_000, 'UNAUTHENTICATED'],
])('a client that goes offline %s waits 30 s online for a token', async (_, onlineMs, staleMs, end) => {
  let clock;
  // It gives no reason for a refusal.
  const authenticate = ({ token }) => [JSON.parse(token)].find((each) => each.expiresMs > clock.wallMs());
  const { cluster, done, leader } = await startUsers(Board, { authenticate });
  ({ clock } = cluster);
  const fresh = () => tokenOf('ann', { expiresMs: clock.wallMs() + 10_000 });
  let token = fresh();
  const watcher = (await cluster.connect({ token: () => token })).machine(1).live('total');
  await done(watcher.next());
  const next = watcher.next().catch((error) => ({ value: error.code }));
  await cluster.advance(onlineMs);
  for (const nodeId of [1, 2, 3]) cluster.clientNetwork.block(nodeId);
  await cluster.advance(45_000);
  cluster.clientNetwork.heal();
  await cluster.advance(staleMs);
  token = fresh();
  await done(leader.machine(1).add(1));
  expect((await done(next)).value).toBe(end);
});

test('a node is not silent while a frame of the client is still arriving', async () => {
  const node = await runAlone({ stateMachines: () => [new Board()], clients: { address: '127.0.0.1:0' } });
  const socket = new WebSocket(node.clientUrl);
  await once(socket, 'open');
  socket.send(encodeClientFrame({ hello: { versionMin: 1, versionMax: 1 } }));
  await once(socket, 'message');
  closesLater(() => socket.terminate());
  socket.send(new Uint8Array(500_000), { fin: false });
  const [frame] = await once(socket, 'message', { signal: AbortSignal.timeout(20_000) });
  expect(decodeNodeFrame(frame).refusal).toBeFalsy();
});

test.each([
  ['many events', 1_000, ''],
  ['large events', 4, 'x'.repeat(300_000)],
])('a watcher that catches up on %s lets the event loop go on between pages', async (_, count, text) => {
  class Emitter extends StrictMachine {
    static smId = 1;
    state = {};
    post = this.command(z.int(), (times) => {
      for (let at = 0; at < times; at++) this.emit(text);
    });
    cursor = this.view(({ cursor }) => cursor);
  }
  const emitter = (await runAlone({ stateMachines: () => [new Emitter()] })).machine(Emitter);
  const after = await emitter.cursor();
  for (let at = 0; at < 4; at++) await emitter.post(count / 4);
  let turns = 0;
  let immediate;
  const countTurn = () => {
    turns++;
    immediate = setImmediate(countTurn);
  };
  countTurn();
  const watcher = emitter.watch({ after });
  const seenIn = new Set();
  for (let at = 0; at < count; at++) {
    await watcher.next();
    seenIn.add(turns);
  }
  clearImmediate(immediate);
  await watcher.return();
  expect(seenIn.size).toBeGreaterThanOrEqual(3);
});
