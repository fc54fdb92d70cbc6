/**
 * Opens a TCP connection. The kernel resends a lost SYN only after a second or more, which would prolong every outage
 * by that time. So a second attempt runs beside the first, and is restarted at short intervals. The first attempt is
 * kept, for links whose round trip is longer than that interval.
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

/**
 * Starts to connect, and returns a function that cancels silently. That function has no effect after `onConnect` or
 * `onError`.
 */
export function connectTcp(parts: TcpParts): () => void {
  const { target, addresses, retryMs, clock } = parts;
  const attempts = new Set<Socket>();
  const lookup: LookupFunction = (_host, { all }, callback) => {
    const { address, family } = addresses[0]!;
    // Answer asynchronously, so that an immediate error of `connect` is not emitted before its caller has added a
    // listener.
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
