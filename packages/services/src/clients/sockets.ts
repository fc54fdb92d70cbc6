/** Bounds the number of clients' connections, so that the node keeps file descriptors for its peers and its disk. */

import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import type { GaiosError } from '@gaios/sm-base';
import { overloaded } from './backend.ts';
import { Shares } from './shares.ts';

/** The share of the process's file descriptors that clients may take. */
const DESCRIPTORS_SHARE = 0.5;
const FULL = 'HTTP/1.1 503 Too Many Connections\r\nconnection: close\r\ncontent-length: 0\r\n\r\n';

type Key = string | Socket;

interface Counted {
  readonly socket: Socket;
  readonly remove: () => void;
  /** Set while it counts towards the share of a client. */
  user: { readonly subject: string | undefined } | undefined;
}

export class Sockets {
  readonly countMax: number;
  readonly #isShared: boolean;
  readonly #refused: () => void;
  /** By the two ends, which a TLS socket shares with the socket below it. */
  readonly #all = new Map<Key, Counted>();
  /** Those that have not shown a token yet, or are between two requests; oldest first. */
  readonly #dispensable = new Set<Key>();
  /** Counts the others. */
  readonly #shares: Shares;

  /** `isShared`: the server is the user's. */
  constructor(countMax: number, isShared: boolean, refused: () => void) {
    this.countMax = Math.min(countMax, Math.floor(descriptorsMax() * DESCRIPTORS_SHARE));
    this.#shares = new Shares(this.countMax);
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
      this.#release(key);
      this.#all.delete(key);
      this.#dispensable.delete(key);
      if (!socket.destroyed) socket.off('close', remove);
    };
    this.#all.set(key, { socket, remove, user: undefined });
    this.#dispensable.add(key);
    socket.on('close', remove);
    return true;
  }

  /** Its client has been let in, so it no longer makes way. Returns the refusal if the subject has used up its share. */
  trust(socket: Socket, subject: string | undefined): GaiosError | undefined {
    const key = keyOf(socket);
    const counted = this.#all.get(key);
    if (counted === undefined) return undefined;
    // The next request of a connection may arrive before the response to the last has closed.
    this.#release(key);
    if (!this.#shares.take(subject, 1)) {
      this.#refused();
      return overloaded('this subject has too many connections to this node');
    }
    counted.user = { subject };
    this.#dispensable.delete(key);
    return undefined;
  }

  /** Its request is answered. On the user's server the next one may be theirs, so the connection is theirs again. */
  idle(socket: Socket): void {
    const key = keyOf(socket);
    if (this.#isShared) this.#all.get(key)?.remove();
    else this.#release(key);
  }

  destroyAll(): void {
    for (const { socket } of this.#all.values()) socket.destroy();
  }

  #release(key: Key): void {
    const counted = this.#all.get(key);
    if (counted?.user === undefined) return;
    this.#shares.release(counted.user.subject, 1);
    counted.user = undefined;
    this.#dispensable.add(key);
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
