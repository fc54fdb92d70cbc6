/** Bounds the number of clients' connections, so that the node keeps file descriptors for its peers and its disk. */

import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import type { GaiosError } from '@gaios/sm-base';
import { Connections, type OpenConnection } from '@gaios/transport-ws/internal';
import { overloaded } from './backend.ts';
import { Shares } from './shares.ts';

/** The share of the process's file descriptors that clients may take. */
const DESCRIPTORS_SHARE = 0.5;
const FULL = 'HTTP/1.1 503 Too Many Connections\r\nconnection: close\r\ncontent-length: 0\r\n\r\n';

/** Set while a connection counts towards the share of a client. */
type User = { readonly subject: string | undefined } | undefined;

export class Sockets {
  readonly countMax: number;
  readonly #isShared: boolean;
  readonly #refused: () => void;
  /** Those are idle that have not shown a token yet, or are between two requests. */
  readonly #connections = new Connections<User>((connection) => this.#release(connection));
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
    return this.#connections.count;
  }

  /** If there is no room, the oldest idle connection makes way, so that these cannot lock clients out. False: full. */
  add(socket: Socket): boolean {
    if (this.#connections.find(socket) !== undefined) return true;
    if (this.count >= this.countMax && !this.#connections.evict()) {
      this.#refused();
      return false;
    }
    this.#connections.add(socket, undefined);
    return true;
  }

  /** Its client has been let in, so it no longer makes way. Returns the refusal if the subject has used up its share. */
  trust(socket: Socket, subject: string | undefined): GaiosError | undefined {
    const connection = this.#connections.find(socket);
    if (connection === undefined) return undefined;
    // The next request of a connection may arrive before the response to the last has closed.
    this.#release(connection);
    if (!this.#shares.take(subject, 1)) {
      this.#refused();
      return overloaded('this subject has too many connections to this node');
    }
    connection.state = { subject };
    this.#connections.keep(connection);
    return undefined;
  }

  /** Its request is answered. On the user's server the next one may be theirs, so the connection is theirs again. */
  idle(socket: Socket): void {
    const connection = this.#connections.find(socket);
    if (this.#isShared) connection?.remove();
    else this.#release(connection);
  }

  destroyAll(): void {
    this.#connections.destroyAll();
  }

  #release(connection: OpenConnection<User> | undefined): void {
    if (connection?.state === undefined) return;
    this.#shares.release(connection.state.subject, 1);
    connection.state = undefined;
    this.#connections.release(connection);
  }
}

export const refuseAsFull = (socket: Socket): void => {
  socket.on('error', () => {}).write(FULL);
  socket.destroy();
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
