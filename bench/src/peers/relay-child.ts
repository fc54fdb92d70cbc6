/** The links between the zones of `bench zones`: forwards TCP on loopback, and delays each direction. */

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { serveChild } from '../harness/serve-child.ts';

export interface Link {
  readonly port: number;
  readonly roundTripMs: number;
}

interface Delivery {
  readonly dueMs: number;
  readonly deliver: () => void;
}

/** Timers count whole milliseconds. So the end of a wait is spent in sleeps of this length, with a look at the sockets after each. */
const NAP_MS = 0.1;
const TIMER_ERROR_MS = 2;

const neverSignalled = new Int32Array(new SharedArrayBuffer(4));
/** The first is due first. */
const queue: Delivery[] = [];
let timer: NodeJS.Timeout | undefined;
let isAwake = false;

const wake = (): void => {
  if (isAwake) return;
  isAwake = true;
  clearTimeout(timer);
  setImmediate(deliverDue);
};

const deliverDue = (): void => {
  isAwake = false;
  // A little early, since waking up and writing take time.
  while (queue[0] !== undefined && queue[0].dueMs <= performance.now() + NAP_MS) queue.shift()!.deliver();
  if (queue[0] === undefined) return;
  const leftMs = queue[0].dueMs - performance.now();
  if (leftMs > TIMER_ERROR_MS + 1) return void (timer = setTimeout(wake, leftMs - TIMER_ERROR_MS));
  Atomics.wait(neverSignalled, 0, 0, Math.min(NAP_MS, leftMs - NAP_MS));
  wake();
};

const carry = (from: Socket, to: Socket, delayMs: number, notBeforeMs: number): void => {
  const later = (deliver: () => void): void => {
    const dueMs = Math.max(performance.now(), notBeforeMs) + delayMs;
    queue.splice(queue.findLastIndex((each) => each.dueMs <= dueMs) + 1, 0, { dueMs, deliver });
    wake();
  };
  from.on('data', (bytes: Buffer) => later(() => to.write(bytes)));
  from.on('error', () => {}).on('close', () => later(() => to.destroySoon()));
};

serveChild({
  /** Resolves with the port that leads to `port`. */
  open: async ({ port, roundTripMs }: Link): Promise<number> => {
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect({ host: '127.0.0.1', port, noDelay: true });
      // TCP's handshake has ended at once here, but would have taken a round trip.
      carry(near, far, roundTripMs / 2, performance.now() + roundTripMs);
      carry(far, near, roundTripMs / 2, 0);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  },
});
