/**
 * The open connections of one port. A connection counts as idle unless the port has called `keep`, which it does only
 * for a client that it has let in. Idle connections are closed to make room for new ones, so clients that just hold
 * connections open cannot lock others out. Each port decides how many connections it allows.
 */

import type { Socket } from 'node:net';

type Key = string | Socket;

export interface OpenConnection<State> {
  readonly key: Key;
  /** The socket that was added. With TLS, requests arrive on another socket object. */
  readonly socket: Socket;
  /** What the port remembers about the connection. */
  state: State;
  /** Removes the connection from the table, without closing it. */
  readonly remove: () => void;
}

export class Connections<State = void> {
  readonly #all = new Map<Key, OpenConnection<State>>();
  /** The idle connections, oldest first. */
  readonly #idle = new Set<OpenConnection<State>>();
  readonly #onRemove: ((connection: OpenConnection<State>) => void) | undefined;

  constructor(onRemove?: (connection: OpenConnection<State>) => void) {
    this.#onRemove = onRemove;
  }

  get count(): number {
    return this.#all.size;
  }

  get idleCount(): number {
    return this.#idle.size;
  }

  find(socket: Socket): OpenConnection<State> | undefined {
    return this.#all.get(keyOf(socket));
  }

  /** Adds a connection. It is idle at first, and is removed when it closes. */
  add(socket: Socket, state: State): void {
    const key = keyOf(socket);
    // Close any old connection with the same addresses and port. The system has reused them, so the old connection is
    // dead.
    this.#destroy(this.#all.get(key));
    const remove = (): void => {
      if (this.#all.get(key) !== connection) return;
      this.#all.delete(key);
      this.#idle.delete(connection);
      if (!socket.destroyed) socket.off('close', remove);
      this.#onRemove?.(connection);
    };
    const connection = { key, socket, state, remove };
    this.#all.set(key, connection);
    this.#idle.add(connection);
    socket.on('close', remove);
  }

  /** Protects a connection from `evict`, until `release` is called. */
  keep(connection: OpenConnection<State>): void {
    this.#idle.delete(connection);
  }

  release(connection: OpenConnection<State>): void {
    if (this.#all.get(connection.key) === connection) this.#idle.add(connection);
  }

  /** Closes the connection that has been idle longest. Returns false if no connection is idle. */
  evict(): boolean {
    const [oldest] = this.#idle;
    this.#destroy(oldest);
    return oldest !== undefined;
  }

  destroyAll(): void {
    for (const { socket } of this.#all.values()) socket.destroy();
  }

  #destroy(connection: OpenConnection<State> | undefined): void {
    connection?.remove();
    connection?.socket.destroy();
  }
}

/** Caches the results of `keyOf`, since each request looks up its socket several times. */
const keys = new WeakMap<Socket, string>();

/**
 * Returns the key under which a socket's connection is stored. The key is made of the addresses of both ends, which a
 * TLS socket shares with the TCP socket below it. A Unix socket has no addresses, so it is its own key. The same holds
 * for an HTTP/2 stream, which poses as a socket.
 */
const keyOf = (socket: Socket): Key => {
  const known = keys.get(socket);
  if (known !== undefined) return known;
  if (socket.remotePort === undefined || 'pushStream' in socket) return socket;
  const key = `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
  keys.set(socket, key);
  return key;
};
