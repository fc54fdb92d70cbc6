/**
 * The keys and certificates with which this node authenticates and encrypts its connections. A node has several while
 * its cluster changes the secret, or moves between a secret and certificates. The accepting side takes any of them, and
 * the dialling side tries them in turn. So a peer needs to know only one of them.
 */

import { createSecretKey, type KeyObject } from 'node:crypto';
import type { Socket } from 'node:net';
import { openCookie, type Cookie } from './secrets/cookie.ts';
import type { HandshakeOptions } from './handshake.ts';
import type { Auth } from './hello.ts';
import type { TransportOptions, TransportTls } from './options.ts';
import { provedPsk, pskOf, type Mismatch, type Psk } from './secrets/psk.ts';

/**
 * The credential for one connection. It has either `tls` or `psk`. If it has a `secret`, the handshake proves that in
 * addition to the certificate.
 */
export interface Credential {
  readonly tls?: TransportTls | undefined;
  readonly psk?: Psk | undefined;
  readonly secret?: KeyObject | undefined;
  readonly otherSecrets?: readonly KeyObject[];
}

export const secretsDiffer = 'the shared secrets differ';

export class Credentials {
  /** The certificates that new connections use. */
  tls: TransportTls | undefined;
  /** Whether pre-shared keys are used. False if every peer must show a certificate. */
  readonly usesKeys: boolean;
  readonly #secrets: readonly KeyObject[];
  #keys: readonly Psk[] | undefined;
  #cookie: Cookie | undefined;

  constructor(options: TransportOptions) {
    const { secret = [], tls, acceptsEither = false } = options;
    this.tls = tls;
    this.#secrets = [secret].flat().map((each) => createSecretKey(Buffer.from(each)));
    this.usesKeys = tls === undefined || acceptsEither;
  }

  /**
   * Returns the pre-shared keys, which are derived from the secrets, or else from the cookie. The cookie is made on
   * first use, so a node that never meets a peer makes none.
   * @throws GaiosError TRANSPORT_INSECURE if the node needs a cookie and cannot have one
   */
  keys(): readonly Psk[] {
    if (!this.usesKeys) return [];
    if (this.#secrets.length === 0) return [pskOf(this.#currentCookie().secret, 'peers')];
    return (this.#keys ??= this.#secrets.map((secret) => pskOf(secret.export(), 'peers')));
  }

  /**
   * Reads the cookie anew for each connection, because the system may clean its temporary folder, and a node that
   * starts afterwards makes a new cookie. While no cookie can be read or made, the last one is used.
   */
  #currentCookie(): Cookie {
    try {
      return (this.#cookie = openCookie());
    } catch (error) {
      if (this.#cookie === undefined) throw error;
      return this.#cookie;
    }
  }

  /** Returns the credentials in the order in which a dial tries them. There is at least one. Throws as `keys` does. */
  forDialling(): Credential[] {
    const { tls } = this;
    if (this.usesKeys) return [...(tls ? [{ tls }] : []), ...this.keys().map((psk) => ({ psk }))];
    return this.#secrets.length === 0 ? [{ tls }] : this.#secrets.map((secret) => ({ tls, secret }));
  }

  /**
   * Returns the credential of an accepted socket. `tls` are the certificates that the port had when it accepted the
   * socket.
   */
  forAccepting(socket: Socket, tls: TransportTls | undefined): Credential {
    const [secret, ...otherSecrets] = this.#secrets;
    const psk = provedPsk(socket);
    if (psk) return { psk };
    return this.usesKeys ? { tls } : { tls, secret, otherSecrets };
  }

  /**
   * The message that explains why a peer has none of this node's keys. The address may also be an admin port, which has
   * other keys, and fails in the same way.
   */
  get whyNoKey(): string {
    if (this.#cookie === undefined) return `${secretsDiffer}, or that address is not a port for peers`;
    return `${secretsDiffer}: this node has no \`secret\`, so it uses ${this.#cookie.path}. Nodes of different users or containers need the same \`secret\``;
  }
}

/**
 * Returns the remaining credentials that are still worth trying after this failure. `auth` means that the handshake has
 * shown that the peer has another secret.
 */
export function stillFitting(
  others: readonly Credential[],
  failure: Mismatch | 'auth',
): readonly Credential[] {
  if (failure === 'no TLS') return [];
  return failure === 'no key' ? others.filter(({ psk }) => psk) : others;
}

/** Returns the options with which the handshake proves a credential. */
export function provingWith(
  credential: Credential,
): { auth: Auth } & Pick<HandshakeOptions, 'secret' | 'otherSecrets'> {
  const { psk, secret, otherSecrets = [] } = credential;
  if (psk) return { auth: 'psk', secret: createSecretKey(psk.psk) };
  if (!secret) return { auth: 'tls' };
  return { auth: 'secret+tls', secret, otherSecrets };
}
