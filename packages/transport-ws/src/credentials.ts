/**
 * What this node authenticates its connections with. While a cluster changes its secret, or moves between a secret and
 * TLS, there are several choices. The acceptor takes any of them, and the dialler tries them in turn. So nothing is
 * negotiated on the wire, and a peer that knows only one needs to know nothing of the others.
 */

import { createSecretKey, type KeyObject } from 'node:crypto';
import type { Auth } from './hello.ts';
import type { TransportOptions, TransportTls } from './options.ts';

/** For one connection. */
export interface Credential {
  readonly tls?: TransportTls | undefined;
  readonly secret?: KeyObject | undefined;
  readonly otherSecrets?: readonly KeyObject[];
}

export class Credentials {
  /** For new connections. */
  tls: TransportTls | undefined;
  readonly #secrets: readonly KeyObject[];
  readonly #acceptsEither: boolean;

  constructor({ secret = [], tls, acceptsEither = false }: TransportOptions) {
    this.tls = tls;
    this.#secrets = [secret].flat().map((each) => createSecretKey(Buffer.from(each)));
    this.#acceptsEither = acceptsEither;
  }

  /** In the order in which they are tried; at least one. */
  forDialling(): Credential[] {
    const { tls } = this;
    if (this.#acceptsEither) return [{ tls }, ...this.#secrets.map((secret) => ({ secret }))];
    return this.#secrets.length === 0 ? [{ tls }] : this.#secrets.map((secret) => ({ tls, secret }));
  }

  /** @param tls what the connection was accepted with; undefined if it is plain */
  forAccepting(tls: TransportTls | undefined): Credential {
    const [secret, ...otherSecrets] = this.#secrets;
    return tls && this.#acceptsEither ? { tls } : { tls, secret, otherSecrets };
  }
}

export function authOf({ secret, tls }: Credential): Auth {
  if (secret) return tls ? 'secret+tls' : 'secret';
  return tls ? 'tls' : 'none';
}
