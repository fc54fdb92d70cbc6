/**
 * The connections of one port. A connection is idle unless the port keeps it, which a port does only for a client that it
 * has let in. Idle connections make way for new ones, so clients that just hold on to connections keep nobody out.
 * Each port decides how many it allows.
 */

import type { Socket } from 'node:net';

type Key = string | Socket;

export interface OpenConnection<State> {
  readonly key: Key;
  /** The socket that was added. With TLS, requests arrive on another socket object. */
  readonly socket: Socket;
  /** What the port remembers about the connection. */
  state: State;
  /** Forgets the connection, and leaves it open. */
  readonly remove: () => void;
}

export class Connections<State = void> {
  readonly #all = new Map<Key, OpenConnection<State>>();
  /** The oldest first. */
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

  /** The connection is idle at first, and is removed when it closes. */
  add(socket: Socket, state: State): void {
    const key = keyOf(socket);
    // The system has given the same two ends to a new connection, so the old one is dead.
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

  /** The connection does not make way until `release`. */
  keep(connection: OpenConnection<State>): void {
    this.#idle.delete(connection);
  }

  release(connection: OpenConnection<State>): void {
    if (this.#all.get(connection.key) === connection) this.#idle.add(connection);
  }

  /** Closes the connection that has been idle longest. False: no connection is idle. */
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

/** Only a cache, since each request looks up its socket several times. */
const keys = new WeakMap<Socket, string>();

/**
 * The two ends, which a TLS socket shares with the socket below it. A Unix socket has no addresses, and stands for itself.
 * So does each stream of HTTP/2, which poses as a socket.
 */
const keyOf = (socket: Socket): Key => {
  const known = keys.get(socket);
  if (known !== undefined) return known;
  if (socket.remotePort === undefined || 'pushStream' in socket) return socket;
  const key = `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
  keys.set(socket, key);
  return key;
};
