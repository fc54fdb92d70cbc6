/** Bounds the number of clients' connections, so that the node keeps file descriptors for its peers and its disk. */

import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';

/** The share of the process's file descriptors that clients may take. */
const DESCRIPTORS_SHARE = 0.5;
const FULL = 'HTTP/1.1 503 Too Many Connections\r\nconnection: close\r\ncontent-length: 0\r\n\r\n';

type Key = string | Socket;

interface Counted {
  readonly socket: Socket;
  readonly remove: () => void;
}

export class Sockets {
  readonly countMax: number;
  readonly #isShared: boolean;
  readonly #refused: () => void;
  /** By the two ends, which a TLS socket shares with the socket below it. */
  readonly #all = new Map<Key, Counted>();
  /** Those that have not shown a token yet, or are between two requests; oldest first. */
  readonly #dispensable = new Set<Key>();

  /** `isShared`: the server is the user's. */
  constructor(countMax: number, isShared: boolean, refused: () => void) {
    this.countMax = Math.min(countMax, Math.floor(descriptorsMax() * DESCRIPTORS_SHARE));
    this.#isShared = isShared;
    this.#refused = refused;
  }

  get count(): number {
    return this.#all.size;
  }

  /** If there is no room, the oldest idle connection makes way, so that these cannot lock clients out. False: full. */
  add(socket: Socket): boolean {
    const key = keyOf(socket);
    if (this.#all.has(key)) return true;
    if (this.#all.size >= this.countMax) {
      const [oldestKey] = this.#dispensable;
      const oldest = oldestKey === undefined ? undefined : this.#all.get(oldestKey);
      if (oldest === undefined) {
        this.#refused();
        return false;
      }
      oldest.remove();
      oldest.socket.destroy();
    }
    const remove = (): void => {
      if (this.#all.get(key)?.remove !== remove) return;
      this.#all.delete(key);
      this.#dispensable.delete(key);
      if (!socket.destroyed) socket.off('close', remove);
    };
    this.#all.set(key, { socket, remove });
    this.#dispensable.add(key);
    socket.on('close', remove);
    return true;
  }

  trust(socket: Socket): void {
    this.#dispensable.delete(keyOf(socket));
  }

  /** Its request is answered. On the user's server the next one may be theirs, so the connection is theirs again. */
  idle(socket: Socket): void {
    const key = keyOf(socket);
    if (this.#isShared) this.#all.get(key)?.remove();
    else if (this.#all.has(key)) this.#dispensable.add(key);
  }

  destroyAll(): void {
    for (const { socket } of this.#all.values()) socket.destroy();
  }
}

export const refuseAsFull = (socket: Socket): void => {
  socket.on('error', () => {}).write(FULL);
  socket.destroy();
};

/** Only a cache, since each request looks up its socket several times. */
const keys = new WeakMap<Socket, string>();

/** A Unix socket has no addresses, and stands for itself. So does each stream of HTTP/2, which poses as a socket. */
const keyOf = (socket: Socket): Key => {
  const known = keys.get(socket);
  if (known !== undefined) return known;
  if (socket.remotePort === undefined || 'pushStream' in socket) return socket;
  const key = `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
  keys.set(socket, key);
  return key;
};

/** Node.js has raised the soft limit at its start. Only Linux tells it cheaply. */
const descriptorsMax = (): number => {
  try {
    return Number(
      /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Infinity,
    );
  } catch {
    return Infinity;
  }
};
