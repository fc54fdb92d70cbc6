/** A TCP relay that records everything that passes it, in both directions. */

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export class Wiretap {
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #targetPort: number;
  /** What each socket has received. */
  readonly #pieces = new Map<Socket, Buffer[]>();

  private constructor(target: string) {
    this.#targetPort = Number(target.split(':')[1]);
  }

  /** Both addresses are on 127.0.0.1. */
  static async to(target: string, port = 0): Promise<Wiretap> {
    const tap = new Wiretap(target);
    await once(tap.#server.listen(port, '127.0.0.1'), 'listening');
    return tap;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get bytes(): Buffer {
    return Buffer.concat([...this.#pieces.values()].flat());
  }

  forget(): void {
    for (const pieces of this.#pieces.values()) pieces.length = 0;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#pieces.keys()) socket.destroy();
  }

  #accept(near: Socket): void {
    const far = connect({ port: this.#targetPort, host: '127.0.0.1', noDelay: true });
    this.#forward(near, far);
    this.#forward(far, near);
  }

  #forward(from: Socket, to: Socket): void {
    const pieces: Buffer[] = [];
    this.#pieces.set(from, pieces);
    from
      .on('data', (bytes: Buffer) => pieces.push(bytes))
      .on('error', () => to.destroy())
      .pipe(to);
  }
}
