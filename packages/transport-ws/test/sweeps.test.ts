/** When the transport checks its connections, on virtual time. */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { VirtualClock } from '@gaios/testkit';
import { WebSocketTransport } from '../src/index.ts';
import { identity, Log, realRandom, secret } from './support.ts';

let clock: VirtualClock;
let transport: WebSocketTransport;
/** Each sweep sets the timer of the next. */
let sweptMs: number[];
let wakings: number;

beforeEach(async () => {
  clock = new VirtualClock();
  const startMs = clock.monotonicMs();
  const setTimer = clock.setTimer.bind(clock);
  clock.setTimer = (delayMs, callback) => {
    sweptMs.push(clock.monotonicMs() - startMs);
    return setTimer(delayMs, () => {
      wakings++;
      callback();
    });
  };
  sweptMs = [];
  wakings = 0;
  const options = { clusterName: 'test', listenAddress: '127.0.0.1:0', peers: [], secret };
  transport = new WebSocketTransport(options, { clock, random: realRandom });
  await transport.start(identity(1), new Log());
});
afterEach(() => transport.close());

const beat = async (intervalMs: number, count: number): Promise<void> => {
  for (let i = 0; i < count; i++) {
    await clock.advance(intervalMs);
    for (const to of [2, 3]) transport.sendUrgent(to, new Uint8Array(1));
    await clock.settle();
  }
};

test.each([25, 100])(
  'with a heartbeat every %d ms, sweeps need no waking of their own',
  async (intervalMs) => {
    await beat(intervalMs, 400 / intervalMs);
    expect([sweptMs, wakings]).toEqual([[0, 100, 200, 300, 400], 0]);
  },
);

test('sweeps keep their rate when the heartbeats end', async () => {
  await beat(100, 1);
  await clock.advance(400);
  expect(sweptMs).toEqual([0, 100, 225, 350, 475]);
});

test('no sweep runs within a send, or after the transport has closed', async () => {
  await clock.advance(100);
  transport.sendUrgent(2, new Uint8Array(1));
  await transport.close();
  await clock.advance(1000);
  expect(sweptMs).toEqual([0]);
});
