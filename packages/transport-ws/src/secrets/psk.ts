/**
 * TLS 1.3 with a pre-shared key that is derived from a secret (RFC 8446, section 2.2). Both sides prove that they have the
 * key, so nobody needs a certificate. OpenSSL adds an ephemeral key exchange, so a secret that leaks later does not open
 * recorded traffic.
 */

import { hkdfSync } from 'node:crypto';
import type { Socket } from 'node:net';
import type { ConnectionOptions, TlsOptions, TLSSocket } from 'node:tls';
import { trimSecret } from '@gaios/sm-base';
import { meansNoTls } from '@gaios/sm-base/internal';
import { secretBytesMin } from '../options.ts';

export interface Psk {
  /** The key's public name. It is sent unencrypted, so that a server with several secrets knows which key is meant. */
  readonly identity: string;
  readonly psk: Buffer;
}

/**
 * Why the other side does not speak the TLS that was offered.
 * - `no TLS`: it answers in plain text.
 * - `no key`: it has no certificate, and not the offered key either.
 * - `certificate`: it shows a certificate in place of the key.
 */
export type Mismatch = 'no TLS' | 'no key' | 'certificate';

/**
 * The cipher suite for connections with a key. A key from `pskCallback` works only with SHA-256, and a server that has
 * a certificate would otherwise prefer a suite with SHA-384.
 */
const cipher = 'TLS_AES_128_GCM_SHA256';

/**
 * The TLS settings for both sides of a connection with a key. They are explicit, because Node.js would otherwise take
 * them from the options of the process, which are meant for other connections. The suites are the default ones of TLS
 * 1.3, so that clients with a certificate can connect, too.
 */
export const pskProtocol = {
  minVersion: 'TLSv1.3',
  maxVersion: 'TLSv1.3',
  ciphers: `TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:${cipher}`,
  ecdhCurve: 'auto',
} satisfies TlsOptions;

/** The TLS settings for a side that has no certificate. The empty `ca` saves loading the public authorities. */
export const withoutCertificates = { ca: [], ...pskProtocol } satisfies TlsOptions;

/** The key that each accepted socket has asked for. It is undefined if this node has no such key. */
const asked = new WeakMap<Socket, Psk | undefined>();

/**
 * Derives the pre-shared key for one kind of port from a secret. White space around the secret is ignored, since
 * editors and shells add it.
 */
export function pskOf(secret: string | Uint8Array, port: 'peers' | 'admin'): Psk {
  const bytes = Buffer.from(secret);
  const trimmed = trimSecret(bytes);
  const material = trimmed.length < secretBytesMin ? bytes : trimmed;
  const derive = (what: string, length: number): Buffer =>
    Buffer.from(hkdfSync('sha256', material, '', `gaios ${port} ${what}`, length));
  return { identity: derive('identity', 16).toString('hex'), psk: derive('key', 32) };
}

export function clientPsk(key: Psk): ConnectionOptions {
  return {
    ...withoutCertificates,
    ciphers: cipher,
    pskCallback: () => key,
    rejectUnauthorized: true,
    // Always fail this check. Node.js calls it only if the server has shown a certificate instead of using the key.
    checkServerIdentity: () => new Error('the server shows a certificate'),
  };
}

export function serverPsk(keys: () => readonly Psk[]): Pick<TlsOptions, 'pskCallback'> {
  return {
    pskCallback: (socket, identity) => {
      const key = keys().find((each) => each.identity === identity);
      asked.set(socket, key ?? asked.get(socket));
      return key?.psk ?? null;
    },
  };
}

/** Whether the client of an accepted socket has offered any key. */
export function hasOfferedPsk(socket: Socket): boolean {
  return asked.has(socket);
}

/**
 * Returns the key that the client of an accepted socket has proved to have. Asking for a key is no proof, because with
 * another cipher suite, a server that has a certificate goes on without the key. The proof is `isSessionReused`, since
 * OpenSSL counts the use of a key as a resumed session.
 */
export function provedPsk(socket: Socket): Psk | undefined {
  const key = asked.get(socket);
  const tls = socket as TLSSocket;
  return key && tls.isSessionReused() && tls.getCipher()?.name === cipher ? key : undefined;
}

/**
 * Tells from OpenSSL's error message on a client's socket which kind of mismatch it is. Returns undefined if the error
 * has another cause.
 */
export function mismatchOf({ message }: Error, socket: Socket): Mismatch | undefined {
  if (meansNoTls(message)) return 'no TLS';
  if (/alert handshake failure/.test(message)) return 'no key';
  return (socket as TLSSocket).authorizationError ? 'certificate' : undefined;
}
