/** A TCP proxy whose connections can fall silent. What it holds back arrives later, as after a retransmission. */

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export class SilentProxy {
  /** The number of chunks that have been held back. */
  heldCount = 0;
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket));
  readonly #port: number;
  readonly #flushes = new Map<Socket, () => void>();
  #isCut: (dialler: number) => boolean = () => false;

  private constructor(port: number) {
    this.#port = port;
  }

  static async to(port: number): Promise<SilentProxy> {
    const proxy = new SilentProxy(port);
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** `dialler` is the node that has opened a connection, and 0 until that is known, or for a client. */
  cut(isCut: (dialler: number) => boolean = () => true): void {
    this.#isCut = isCut;
    for (const flush of this.#flushes.values()) flush();
  }

  heal(): void {
    this.cut(() => false);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#flushes.keys()) socket.destroy();
  }

  #accept(near: Socket): void {
    const far = connect({ port: this.#port, host: '127.0.0.1', allowHalfOpen: true, noDelay: true });
    const held: (() => unknown)[] = [];
    let dialler = 0;
    const flush = () => {
      if (!this.#isCut(dialler)) for (const step of held.splice(0)) step();
    };
    const pass = (step: () => unknown) => {
      held.push(step);
      flush();
      if (held.length > 0) this.heldCount++;
    };
    // A node's hello names the dialler, and what a WebSocket server sends is not masked.
    far.on('data', (bytes) => (dialler ||= Number(/"to":(\d+)/.exec(bytes.toString('latin1'))?.[1] ?? 0)));
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#flushes.set(from, flush);
      from.on('data', (bytes) => pass(() => to.write(bytes)));
      from.on('end', () => pass(() => to.end()));
      from.on('error', () => pass(() => to.destroy()));
      from.on('close', () => this.#flushes.delete(from));
    }
  }
}
