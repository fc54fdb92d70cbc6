/**
 * A relay whose connections can fall silent, as they do when a network drops their packets. It has the secret, since it
 * must read which channel a connection is for.
 */

import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { connectWithSecret, serverWithSecret } from './support.ts';

export class Relay {
  /** The number of connections that were made through it. */
  accepted = 0;
  /** While set, new connections are silent from their start. */
  isCut = false;
  #refusesBulk = false;
  readonly #server = serverWithSecret((socket) => this.#accept(socket));
  readonly #port: number;
  readonly #pairs: { readonly near: Socket; readonly far: Socket; channel?: string; isHeld: boolean }[] = [];

  private constructor(target: string) {
    this.#port = Number(target.split(':')[1]);
  }

  static async to(target: string): Promise<Relay> {
    const relay = new Relay(target);
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Holds back everything on the present connections, their ends included. */
  hold(which: 'all' | 'bulk' | 'consensus' = 'all'): void {
    for (const pair of this.#pairs) {
      if (which !== 'all' && which !== pair.channel) continue;
      pair.isHeld = true;
      pair.near.unpipe().pause();
      pair.far.unpipe().pause();
    }
  }

  /** Lets the oldest `count` connections go on, but for the first `except`. */
  release(count: number, except = 0): void {
    for (const pair of this.#pairs.slice(except, count)) {
      if (pair.isHeld) pair.near.pipe(pair.far).pipe(pair.near);
      pair.isHeld = false;
    }
  }

  /** While set, it ends the bulk connections, and lets no new one through. */
  refuseBulk(refuses: boolean): void {
    this.#refusesBulk = refuses;
    for (const { near, far, channel } of this.#pairs)
      if (refuses && channel === 'bulk') for (const socket of [near, far]) socket.destroy();
  }

  close(): void {
    this.#server.close();
    for (const { near, far } of this.#pairs) for (const socket of [near, far]) socket.destroy();
  }

  #accept(near: Socket): void {
    this.accepted++;
    const far = connectWithSecret(this.#port);
    for (const socket of [near, far]) socket.on('error', () => {});
    const pair = { near, far, channel: undefined, isHeld: this.isCut };
    this.#pairs.push(pair);
    far.on('data', (bytes: Buffer) => (pair.channel ??= /"channel":"(\w+)"/.exec(bytes.toString())?.[1]));
    far.on('data', () => this.#refusesBulk && this.refuseBulk(true));
    if (!pair.isHeld) near.pipe(far).pipe(near);
  }
}
