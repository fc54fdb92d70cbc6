/**
 * Opens a TCP connection. The kernel repeats a lost SYN only after a second or more, so an outage would be felt for that
 * much longer than it lasts. So a second attempt runs beside the first and is renewed at short intervals. The first is
 * kept, for links whose round trip is longer than the interval.
 */

import type { LookupAddress } from 'node:dns';
import { connect, type LookupFunction, type Socket } from 'node:net';
import { setImmediate } from 'node:timers';
import type { Clock, HostPort } from '@gaios/sm-base';

export interface TcpParts {
  readonly target: HostPort;
  /** The addresses of the target's host; at least one. */
  readonly addresses: readonly LookupAddress[];
  readonly retryMs: number;
  readonly clock: Clock;
  readonly onConnect: (socket: Socket) => void;
  readonly onError: (error: NodeJS.ErrnoException) => void;
}

/** Returns a function that silently gives up. It has no effect after `onConnect` or `onError`. */
export function connectTcp(parts: TcpParts): () => void {
  const { target, addresses, retryMs, clock } = parts;
  const attempts = new Set<Socket>();
  const lookup: LookupFunction = (_host, { all }, callback) => {
    const { address, family } = addresses[0]!;
    // An error that `connect` meets at once must not be emitted before its caller has added a listener.
    setImmediate(() => (all ? callback(null, [...addresses]) : callback(null, address, family)));
  };
  const giveUp = (): void => {
    timer.cancel();
    for (const socket of attempts) socket.destroy();
    attempts.clear();
  };
  const attempt = (): Socket => {
    const socket = connect({ ...target, lookup });
    attempts.add(socket);
    socket.on('error', (error) => {
      if (!attempts.has(socket)) return;
      giveUp();
      parts.onError(error);
    });
    socket.once('connect', () => {
      attempts.delete(socket);
      giveUp();
      parts.onConnect(socket);
    });
    return socket;
  };
  const renew = (previous?: Socket): void => {
    if (previous) attempts.delete(previous.destroy());
    const socket = attempt();
    timer = clock.setTimer(retryMs, () => renew(socket));
  };
  let timer = clock.setTimer(retryMs, renew);
  attempt();
  return giveUp;
}
