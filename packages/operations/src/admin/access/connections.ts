/**
 * Bounds the connections of the admin port, so that a probe always gets one. A supervisor restarts a node whose probe
 * fails. Connections that are idle, or have shown no credentials, make way for newer ones.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** Enough for people and their tools. As many connections again may be idle. */
export const REQUESTS_MAX = 64;

/** The other end, which a TLS socket shares with the socket below it. */
const keyOf = ({ remoteAddress, remotePort, localAddress }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

export class Connections {
  /** Those without a request that was let in, the oldest first. */
  readonly #idle = new Map<string, Socket>();
  #requests = 0;

  add(socket: Socket): void {
    const key = keyOf(socket);
    this.#makeIdle(key, socket);
    socket.once('close', () => this.#idle.get(key)?.destroyed === true && this.#idle.delete(key));
  }

  /** Keeps the connection until the response is over. False: there are too many such requests. */
  keep({ socket }: IncomingMessage, response: ServerResponse): boolean {
    if (this.#requests >= REQUESTS_MAX) return false;
    // A pipelined request has no socket yet, and its response may never close.
    if (response.socket === null || socket.destroyed) return true;
    const key = keyOf(socket);
    this.#requests++;
    this.#idle.delete(key);
    response.once('close', () => {
      this.#requests--;
      if (!socket.destroyed) this.#makeIdle(key, socket);
    });
    return true;
  }

  /** The HTTP server knows only the connections that have sent a request or finished their TLS handshake. */
  closeIdle(): void {
    for (const socket of this.#idle.values()) socket.destroy();
  }

  #makeIdle(key: string, socket: Socket): void {
    this.#idle.set(key, socket);
    for (const [oldestKey, oldest] of this.#idle) {
      if (this.#idle.size <= REQUESTS_MAX) return;
      this.#idle.delete(oldestKey);
      oldest.destroy();
    }
  }
}
