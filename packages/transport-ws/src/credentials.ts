/**
 * What this node authenticates and encrypts its connections with. While a cluster changes its secret, or moves between a
 * secret and certificates, there are several choices. The acceptor takes any of them, and the dialler tries them in turn.
 * So a peer that knows only one needs to know nothing of the others.
 */

import { createSecretKey, type KeyObject } from 'node:crypto';
import type { Socket } from 'node:net';
import { openCookie, type Cookie } from './secrets/cookie.ts';
import type { HandshakeOptions } from './handshake.ts';
import type { Auth } from './hello.ts';
import type { TransportOptions, TransportTls } from './options.ts';
import { provedPsk, pskOf, type Mismatch, type Psk } from './secrets/psk.ts';

/** For one connection. It has either `tls` or `psk`. A `secret` is proved in addition to the certificate. */
export interface Credential {
  readonly tls?: TransportTls | undefined;
  readonly psk?: Psk | undefined;
  readonly secret?: KeyObject | undefined;
  readonly otherSecrets?: readonly KeyObject[];
}

export const secretsDiffer = 'the shared secrets differ';

export class Credentials {
  /** For new connections. */
  tls: TransportTls | undefined;
  /** False if a certificate is required. */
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

  /** A node that never meets a peer makes no cookie. @throws GaiosError TRANSPORT_INSECURE if it can have none */
  keys(): readonly Psk[] {
    if (!this.usesKeys) return [];
    if (this.#secrets.length === 0) return [pskOf(this.#currentCookie().secret, 'peers')];
    return (this.#keys ??= this.#secrets.map((secret) => pskOf(secret.export(), 'peers')));
  }

  /**
   * Reads the cookie for each new connection. The system may clean its temporary folder, and a node that starts
   * afterwards makes a new cookie. While no cookie can be made, the last one serves.
   */
  #currentCookie(): Cookie {
    try {
      return (this.#cookie = openCookie());
    } catch (error) {
      if (this.#cookie === undefined) throw error;
      return this.#cookie;
    }
  }

  /** In the order in which they are tried; at least one. Throws as `keys` does. */
  forDialling(): Credential[] {
    const { tls } = this;
    if (this.usesKeys) return [...(tls ? [{ tls }] : []), ...this.keys().map((psk) => ({ psk }))];
    return this.#secrets.length === 0 ? [{ tls }] : this.#secrets.map((secret) => ({ tls, secret }));
  }

  /** @param tls the certificates that the port had when it accepted the socket */
  forAccepting(socket: Socket, tls: TransportTls | undefined): Credential {
    const [secret, ...otherSecrets] = this.#secrets;
    const psk = provedPsk(socket);
    if (psk) return { psk };
    return this.usesKeys ? { tls } : { tls, secret, otherSecrets };
  }

  /** For people: why a peer has none of this node's keys. An admin port has other keys, and answers in the same way. */
  get whyNoKey(): string {
    if (this.#cookie === undefined) return `${secretsDiffer}, or that address is not a port for peers`;
    return `${secretsDiffer}: this node has no \`secret\`, so it uses ${this.#cookie.path}. Nodes of different users or containers need the same \`secret\``;
  }
}

/** Those of the remaining credentials that may still fit. `auth`: the handshake has shown that the peer has another secret. */
export function stillFitting(
  others: readonly Credential[],
  failure: Mismatch | 'auth',
): readonly Credential[] {
  if (failure === 'no TLS') return [];
  return failure === 'no key' ? others.filter(({ psk }) => psk) : others;
}

/** What the handshake needs of a credential. */
export function provingWith(
  credential: Credential,
): { auth: Auth } & Pick<HandshakeOptions, 'secret' | 'otherSecrets'> {
  const { psk, secret, otherSecrets = [] } = credential;
  if (psk) return { auth: 'psk', secret: createSecretKey(psk.psk) };
  if (!secret) return { auth: 'tls' };
  return { auth: 'secret+tls', secret, otherSecrets };
}
