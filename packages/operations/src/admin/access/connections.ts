/**
 * Bounds the connections of the admin port, so that a probe always gets one. A supervisor restarts a node whose probe
 * fails. Connections that are idle, or have shown no credentials, make way for newer ones.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Connections } from '@gaios/transport-ws/internal';

/** Enough for people and their tools. As many connections again may be idle. */
export const REQUESTS_MAX = 64;

export class AdminConnections {
  readonly #connections = new Connections();
  #requests = 0;

  add(socket: Socket): void {
    this.#connections.add(socket);
    this.#makeRoom();
  }

  /** Keeps the connection until the response is over. False: there are too many such requests. */
  keep({ socket }: IncomingMessage, response: ServerResponse): boolean {
    if (this.#requests >= REQUESTS_MAX) return false;
    const connection = this.#connections.find(socket);
    // A pipelined request has no socket yet, and its response may never close.
    if (response.socket === null || socket.destroyed || connection === undefined) return true;
    this.#requests++;
    this.#connections.keep(connection);
    response.once('close', () => {
      this.#requests--;
      if (!socket.destroyed) this.#connections.release(connection);
      this.#makeRoom();
    });
    return true;
  }

  destroyAll(): void {
    this.#connections.destroyAll();
  }

  #makeRoom(): void {
    if (this.#connections.idleCount > REQUESTS_MAX) this.#connections.evict();
  }
}
