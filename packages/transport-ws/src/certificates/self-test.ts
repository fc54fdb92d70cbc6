/**
 * Tests a node's certificate and key with a TLS handshake against itself, in memory. OpenSSL has many more rules than
 * this package could check on its own.
 */

import stream from 'node:stream';
import { connect, createServer } from 'node:tls';
import { trustAnchors } from '../tls.ts';
import type { TlsOptions } from './types.ts';

/** Why a peer with the same `ca` would refuse the certificate, if it would. Names are not checked. */
export const whyTlsRefuses = ({ ca, cert, key }: TlsOptions): Promise<string | undefined> => {
  const options = { ca: trustAnchors(ca), cert, key, minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' } as const;
  const [serverEnd, clientEnd] = stream.duplexPair();
  const server = createServer({ ...options, requestCert: true });
  server.emit('connection', serverEnd);
  const client = connect({ ...options, socket: clientEnd, checkServerIdentity: () => undefined });
  return new Promise<string | undefined>((resolve) => {
    server.on('secureConnection', () => resolve(undefined));
    server.on('tlsClientError', (error: NodeJS.ErrnoException, { authorizationError }) =>
      resolve(authorizationError ? `as a client (${String(authorizationError)})` : `(${error.code})`),
    );
    client.on('error', ({ message }: Error) => resolve(`as a server (${message})`));
  }).finally(() => [client, serverEnd].forEach((each) => each.destroy()));
};
