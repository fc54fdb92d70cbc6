/** Keeps ports for servers that listen later, in another process, and again after each reload. */

import { on, once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export const HOST = '127.0.0.1';

/**
 * The system gives a free port to any program that connects, or listens on port 0. It does not give away a port that a
 * connection uses, and yet lets a server listen there that asks for the number. So a port is reserved by a connection to it.
 */
export class ReservedPorts {
  readonly #sockets: Socket[] = [];

  /** With 0, the system chooses the port. Rejects if the port is in use. */
  async reserve(wanted: number): Promise<number> {
    const server = createServer((socket) => socket.on('error', () => {}));
    try {
      await once(server.listen(wanted, HOST), 'listening');
      const { port } = server.address() as AddressInfo;
      const accepted = on(server, 'connection') as AsyncIterable<[Socket]>;
      // With `localAddress`, a server may also listen on the port of this end.
      const client = connect({ port, host: HOST, localAddress: HOST }).on('error', () => {});
      this.#sockets.push(client);
      await once(client, 'connect');
      for await (const [socket] of accepted) {
        if (socket.remotePort === client.localPort) {
          this.#sockets.push(socket);
          break;
        }
        // A client of an earlier run may still be dialling.
        socket.destroy();
      }
      return port;
    } finally {
      server.close();
    }
  }

  release(): void {
    for (const socket of this.#sockets.splice(0)) socket.destroy();
  }
}
