/** Decides who may use the client port (docs/clients.md, "Access"). */

import { hash, timingSafeEqual, X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { CLIENT_TOKEN_LENGTH_MAX } from '@gaios/proto/client';
import type { Clock, GaiosError, Timer } from '@gaios/sm-base';
import { isLoopbackIp } from '@gaios/transport-ws';
import { hasAuthority, isLocalHost, OR_ENCRYPTED_NETWORK, parseUrl } from '../api/client-options.ts';
import type { ClientCredentials, ClientsOptions } from '../api/client-types.ts';
import { unauthenticated, type Admitted, type Hooks } from './hooks.ts';
import { REAUTHENTICATE_MS, UNCONFIRMED_MS_MAX } from './limits.ts';

/** What is known of a client before its token. */
export type Peer = Omit<ClientCredentials, 'token'>;

export interface AccessParts {
  readonly hooks: Hooks;
  readonly clock: Pick<Clock, 'setTimer' | 'monotonicMs'>;
  /** The node's option. */
  readonly encryptedNetwork: boolean;
}

export class Access {
  readonly #tokens: readonly Buffer[] | undefined;
  readonly #origins: ReadonlySet<string>;
  readonly #needsCertificate: boolean;
  readonly #isLocalOnly: boolean;
  readonly #authenticate: ClientsOptions['authenticate'];
  readonly #reauthenticateEveryMs: number;
  readonly #parts: AccessParts;
  /** The last value of `Host` that was found to be local. */
  #localHost: string | undefined;

  constructor(options: ClientsOptions, parts: AccessParts) {
    const { token, origins = [], authenticate } = options;
    this.#tokens = token === undefined ? undefined : [token].flat().map(digest);
    this.#origins = new Set(origins.map((origin) => originOf(origin) ?? origin));
    this.#needsCertificate = hasAuthority(options);
    this.#isLocalOnly = options.allowAnonymous === true;
    this.#authenticate = authenticate;
    this.#reauthenticateEveryMs = options.reauthenticateEveryMs ?? REAUTHENTICATE_MS;
    this.#parts = parts;
  }

  /** Why a request, or its upgrade to a WebSocket, is refused whatever token it has. */
  whyForeign(request: IncomingMessage): string | undefined {
    const { headers, socket } = request;
    const { origin } = headers;
    // A resumed TLS 1.3 session counts as authorized even if it never had a certificate.
    const secure = socket as TLSSocket;
    if (this.#needsCertificate && !(secure.authorized && secure.getPeerCertificate()?.raw !== undefined))
      return 'this node needs a client certificate signed by clients.tls.ca';
    if (this.#isLocalOnly) {
      // A page whose name is made to resolve to loopback is of the same origin, but still sends that name as the host.
      const isLocalName = this.#namesLocalHost(hostOf(request));
      const isProxied =
        (headers.forwarded ?? headers['x-forwarded-for'] ?? headers['x-real-ip']) !== undefined;
      if (!isLocalName || isProxied || !isLoopbackIp(socket.remoteAddress ?? ''))
        return 'with clients.allowAnonymous, only requests from this computer to localhost are served';
    }
    if (!this.#parts.encryptedNetwork && isReadableOnTheWay(request))
      return `this node does not serve other computers in plain text: give its server TLS. ${OR_ENCRYPTED_NETWORK}`;
    if (origin === undefined || this.#origins.has('*') || this.#origins.has(origin)) return undefined;
    return isOwnPage(request, origin) ? undefined : 'the origin of the page is not in clients.origins';
  }

  /** For a request that is not foreign. */
  peerOf(request: IncomingMessage): Peer {
    const { headers, socket } = request;
    const { origin } = headers;
    const raw = this.#needsCertificate ? (socket as TLSSocket).getPeerCertificate()?.raw : undefined;
    const shown = raw && new X509Certificate(raw);
    const certificate = shown && { subject: shown.subject, subjectAltName: shown.subjectAltName };
    const isTrusted = origin === undefined || this.takesCookies(origin) || isOwnPage(request, origin);
    const address = socket.remoteAddress ?? '';
    return { certificate, address, origin, headers: isTrusted ? headers : { ...headers, cookie: undefined } };
  }

  /** Whether the page of this origin may send the user's cookies. `*` would let every site act for the user. */
  takesCookies(origin: string | undefined): boolean {
    return this.#authenticate !== undefined && origin !== undefined && this.#origins.has(origin);
  }

  /**
   * Returns a promise exactly if `authenticate` decides.
   * Throws or rejects with UNAUTHENTICATED, or with UNAVAILABLE if `authenticate` cannot decide now.
   */
  admit(peer: Peer, token: string | undefined): Admitted | Promise<Admitted> {
    const { certificate, address, origin } = peer;
    if (this.#isListed(token ?? '') ?? this.#authenticate === undefined)
      return { identity: Object.freeze({ certificate, address, origin, token }) };
    if (this.#authenticate === undefined)
      throw unauthenticated(token === undefined ? 'this node needs a token' : 'the token is wrong');
    if (token !== undefined && token.length > CLIENT_TOKEN_LENGTH_MAX)
      throw unauthenticated(`a token may have at most ${CLIENT_TOKEN_LENGTH_MAX} characters`);
    return this.#parts.hooks.authenticate(this.#authenticate, { token, ...peer });
  }

  /**
   * Asks `authenticate` again and again about a client that stays, and calls `revoked` once the answer is no longer the same
   * caller. The connection is not touched otherwise, so its calls, and the locks that they renew, go on.
   */
  reauthenticate(peer: Peer, { identity, caller }: Admitted, revoked: () => void): Timer | undefined {
    const authenticate = this.#authenticate;
    if (authenticate === undefined || caller === undefined) return undefined;
    const { hooks, clock } = this.#parts;
    let confirmedMs = clock.monotonicMs();
    let isCancelled = false;
    const mayStay = (): Promise<boolean> =>
      hooks.authenticate(authenticate, { token: identity.token, ...peer }, { hasAccess: true }).then(
        (again) => {
          confirmedMs = clock.monotonicMs();
          return Buffer.compare(again.caller?.bytes ?? new Uint8Array(), caller.bytes) === 0;
        },
        // A client that is sent away during an outage of the identity provider could not come back.
        ({ code }: GaiosError) =>
          code === 'UNAVAILABLE' && clock.monotonicMs() - confirmedMs < UNCONFIRMED_MS_MAX,
      );
    const ask = async (): Promise<void> => {
      const stays = await mayStay();
      if (isCancelled) return;
      if (stays) repeating.timer = wait();
      else revoked();
    };
    const wait = (): Timer => clock.setTimer(this.#reauthenticateEveryMs, () => void ask());
    // The timer is a field, so that the search for leftovers can see which connection holds it.
    const repeating = {
      timer: wait(),
      cancel: (): void => {
        isCancelled = true;
        repeating.timer.cancel();
      },
    };
    return repeating;
  }

  /** Undefined if the node has no tokens. */
  #isListed(token: string): boolean | undefined {
    if (this.#tokens === undefined) return undefined;
    const given = digest(token);
    return this.#tokens.some((each) => timingSafeEqual(each, given));
  }

  /** Parsing takes long, and most requests name the same host. */
  #namesLocalHost(host: string): boolean {
    if (host === this.#localHost) return true;
    if (!isLocalHost(parseUrl(`http://${host}`)?.hostname.replace(/[[\]]/g, '') ?? '')) return false;
    this.#localHost = host;
    return true;
  }
}

/** A Unix socket has no address. */
const isReadableOnTheWay = ({ socket }: IncomingMessage): boolean =>
  !('encrypted' in socket) && socket.localAddress !== undefined && !isLoopbackIp(socket.localAddress);

/** Whether the page is of the origin that the request goes to. */
const isOwnPage = (request: IncomingMessage, origin: string): boolean => {
  const page = parseUrl(origin);
  const isOwn =
    page !== undefined &&
    page.host !== '' &&
    page.host === parseUrl(`${page.protocol}//${hostOf(request)}`)?.host;
  // Over plain HTTP, anybody on the way can put a page under this name, and a browser would lend it its certificate.
  const isWeaker = 'encrypted' in request.socket && page?.protocol !== 'https:';
  return isOwn && !isWeaker;
};

const hostOf = ({ headers }: IncomingMessage): string =>
  (headers[':authority'] as string | undefined) ?? headers.host ?? '';

/** As a browser writes it. `URL.origin` is opaque for the schemes of extensions and apps. */
const originOf = (text: string): string | undefined => {
  const url = parseUrl(text);
  return url && `${url.protocol}//${url.host}`;
};

/** Digests have equal lengths, as `timingSafeEqual` requires. The newline of a token's file does not count. */
const digest = (token: string): Buffer => hash('sha256', token.trim(), 'buffer');
