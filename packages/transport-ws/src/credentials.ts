/**
 * What this node authenticates and encrypts its connections with. While a cluster changes its secret, moves between a
 * secret and certificates, or is upgraded, there are several choices. The acceptor takes any of them, and the dialler
 * tries them in turn. So a peer that knows only one needs to know nothing of the others.
 *
 * Plain text is only for peers of wire version 1. The proof of the handshake covers the versions of both sides, so whoever
 * blocks TLS between two newer nodes cannot make them speak plain text.
 */

import { createSecretKey, type KeyObject } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Refusal } from './close-codes.ts';
import { openCookie, type Cookie } from './secrets/cookie.ts';
import type { HandshakeOptions } from './handshake.ts';
import type { Auth, Hello } from './hello.ts';
import { isSecured, type TransportOptions, type TransportTls } from './options.ts';
import { provedPsk, pskOf, type Mismatch, type Psk } from './secrets/psk.ts';

/** For one connection. With neither `tls` nor `psk`, it is in plain text. */
export interface Credential {
  readonly tls?: TransportTls | undefined;
  readonly psk?: Psk | undefined;
  readonly secret?: KeyObject | undefined;
  readonly otherSecrets?: readonly KeyObject[];
}

/** The last wire version whose nodes cannot encrypt with a secret. */
const plainVersionMax = 1;

export const secretsDiffer = 'the shared secrets differ';

export const plainTextEnded: Refusal = {
  code: 'version',
  reason: 'this node admits no peer in plain text: upgrade the other node from Gaios 0.11.0',
};

export const isPlain = ({ tls, psk }: Credential): boolean => !tls && !psk;

export class Credentials {
  /** For new connections. */
  tls: TransportTls | undefined;
  /** Whether peers that cannot encrypt are let in. */
  readonly admitsPlain: () => boolean;
  /** False if a certificate is required. */
  readonly usesKeys: boolean;
  readonly #secrets: readonly KeyObject[];
  #keys: readonly Psk[] | undefined;
  #cookie: Cookie | undefined;

  constructor(options: TransportOptions) {
    const { secret = [], tls, acceptsEither = false, admitsPlain = () => isSecured(options) } = options;
    this.tls = tls;
    this.#secrets = [secret].flat().map((each) => createSecretKey(Buffer.from(each)));
    this.usesKeys = tls === undefined || acceptsEither;
    this.admitsPlain = admitsPlain;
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
    const secrets = this.#secrets.length === 0 ? [{}] : this.#secrets.map((secret) => ({ secret }));
    if (!this.usesKeys) return secrets.map((secret) => ({ tls, ...secret }));
    const keys = this.keys().map((psk) => ({ psk }));
    return [...(tls ? [{ tls }] : []), ...keys, ...(this.admitsPlain() ? secrets : [])];
  }

  /** @param tls the certificates that the port had when it accepted the socket */
  forAccepting(socket: Socket, tls: TransportTls | undefined): Credential {
    const [secret, ...otherSecrets] = this.#secrets;
    if (!(socket instanceof TLSSocket)) return { secret, otherSecrets };
    const psk = provedPsk(socket);
    if (psk) return { psk };
    return this.usesKeys ? { tls } : { tls, secret, otherSecrets };
  }

  /** Judges the hello of a peer by the way in which it has come. */
  judge(credential: Credential, { versions: [, version] }: Hello): Refusal | undefined {
    if (!isPlain(credential)) return undefined;
    if (version <= plainVersionMax) return this.admitsPlain() ? undefined : plainTextEnded;
    return { code: 'auth', reason: `${secretsDiffer}, or something between the nodes blocks TLS` };
  }

  /** For people: why a peer has none of this node's keys. */
  get whyNoKey(): string {
    if (this.#cookie === undefined) return secretsDiffer;
    return `${secretsDiffer}: this node has no \`secret\`, so it uses ${this.#cookie.path}. Nodes of different users or containers need the same \`secret\``;
  }
}

/** Those of the remaining credentials that may still fit. `auth`: the handshake has shown that the peer has another secret. */
export function stillFitting(
  others: readonly Credential[],
  failure: Mismatch | 'auth',
): readonly Credential[] {
  if (failure === 'no TLS') return others.filter(isPlain);
  return failure === 'no key' ? others.filter(({ psk }) => psk) : others;
}

/** What the handshake needs of a credential. */
export function provingWith(
  credential: Credential,
): { auth: Auth } & Pick<HandshakeOptions, 'secret' | 'otherSecrets' | 'authenticateFrames'> {
  const { tls, psk, secret, otherSecrets = [] } = credential;
  if (psk) return { auth: 'psk', secret: createSecretKey(psk.psk), authenticateFrames: false };
  if (!secret) return { auth: tls ? 'tls' : 'none', authenticateFrames: false };
  return { auth: tls ? 'secret+tls' : 'secret', secret, otherSecrets, authenticateFrames: !tls };
}
