/** Listens on a port, with a clear error if the port is busy. */

import type { Server } from 'node:net';

/** The address of all ports that have no password. Only the RESP port can have one, and then another address. */
export const HOST = '127.0.0.1';

export const hostAndPort = (host: string, port: number): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

/** An error that the operator can fix. It is printed in one line, without a stack trace. */
export class StartupError extends Error {
  override readonly name = 'StartupError';
}

/** Resolves with the port. Rejects with StartupError, which names the port. */
export const listen = (server: Server, port: number, purpose: string, host = HOST): Promise<number> =>
  new Promise((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException): void => {
      const reason = error.code === 'EADDRINUSE' ? 'is already in use' : `cannot be used (${error.message})`;
      reject(new StartupError(`${purpose} port ${port} on ${host} ${reason}`, { cause: error }));
    };
    server.once('error', onError);
    server.listen({ port, host }, () => {
      server.off('error', onError);
      // Later errors, such as a lack of file descriptors, concern only one connection each.
      server.on('error', () => {});
      const address = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : port);
    });
  });
