/** Puts servers on loopback into different zones: whoever is in another zone reaches them through a process that delays. */

import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { Child } from '../harness/child.ts';
import { median } from '../harness/statistics.ts';
import type { Link } from './relay-child.ts';

/** Resolves with the port at which other zones reach this port. */
export type FromAfar = (port: number) => Promise<number>;

export const oneZone: FromAfar = (port) => Promise.resolve(port);

/** This limit only detects hangs. */
const ASK_MS = 60_000;
const ECHOES_MS = 1_000;

/** The median time of an echo, ms. */
const echoMs = async (fromAfar: FromAfar): Promise<number> => {
  const server = createServer({ noDelay: true }, (each) => void each.on('error', () => {}).pipe(each));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const port = await fromAfar((server.address() as AddressInfo).port);
  const socket = connect({ host: '127.0.0.1', port, noDelay: true });
  const times: number[] = [];
  for (const endMs = performance.now() + ECHOES_MS; performance.now() < endMs;) {
    const beganMs = performance.now();
    socket.write('?');
    await once(socket, 'data');
    times.push(performance.now() - beganMs);
  }
  socket.destroy();
  server.close();
  return median(times);
};

/** Resolves with a remark that says how long a round trip really takes. */
export const withRelay = async (
  roundTripMs: number,
  use: (fromAfar: FromAfar) => Promise<unknown>,
): Promise<string> => {
  const relay = new Child(new URL('relay-child.js', import.meta.url), 'relay');
  const fromAfar: FromAfar = (port) => relay.ask('open', { port, roundTripMs } satisfies Link, ASK_MS);
  try {
    const measuredMs = await echoMs(fromAfar);
    await use(fromAfar);
    return `A round trip of ${roundTripMs} ms between the zones took ${measuredMs.toFixed(2)} ms on the idle relay.`;
  } finally {
    await relay.stop();
  }
};
