/** The floor's links: `ws` over TLS 1.3 with a pre-shared key, as between nodes of Gaios on loopback. */

import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { WebSocket, WebSocketServer } from 'ws';

export interface Link {
  send(message: Buffer): void;
  on(event: 'message', listener: (message: Buffer) => void): unknown;
}

const HOST = '127.0.0.1';
/** An empty `ca` keeps Node from loading its root certificates. */
const TLS = { ca: [], minVersion: 'TLSv1.3' as const, ciphers: 'TLS_AES_128_GCM_SHA256' };

/** Resolves with the port. */
export const listen = async (psk: Uint8Array, onLink: (link: Link) => void): Promise<number> => {
  const server = createServer({ ...TLS, pskCallback: () => psk });
  new WebSocketServer({ server, perMessageDeflate: false }).on('connection', onLink);
  await once(server.listen(0, HOST), 'listening');
  return (server.address() as AddressInfo).port;
};

export const dial = async (psk: Uint8Array, port: number): Promise<Link> => {
  // The key proves who the server is, so it has no certificate with a name to check.
  const tls: object = {
    ...TLS,
    pskCallback: () => ({ identity: 'floor', psk }),
    checkServerIdentity: () => undefined,
  };
  const socket = new WebSocket(`wss://${HOST}:${port}`, {
    ...tls,
    perMessageDeflate: false,
    // `ws` skips a mask of zeros, and TLS hides the bytes anyway.
    generateMask: (mask) => void mask.fill(0),
  });
  await once(socket, 'open');
  return socket;
};
