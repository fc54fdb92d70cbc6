/** The option `clients` (docs/clients.md). */

import type { IncomingHttpHeaders, Server } from 'node:http';
import type { Http2SecureServer, Http2Server } from 'node:http2';
import type { Caller } from '@gaios/handles/internal';
import type { FrameHandlers, FrameSocket } from '@gaios/proto/client';

export interface ClientsOptions {
  /** `host:port` to listen on. With port 0, the system chooses one; see `node.clientUrl`. */
  readonly address?: string | undefined;
  /** In place of `address`: your own server, which you start and close. Gaios takes the requests below `path`. */
  readonly server?: Server | Http2Server | Http2SecureServer | undefined;
  /** The URL path under which Gaios serves clients. Default: `/gaios` with `server`, and otherwise `/`. */
  readonly path?: string | undefined;
  /** `host:port` or the URL at which clients reach this node, if that is not where it listens. */
  readonly advertise?: string | undefined;
  /**
   * The token that clients must send, at least 16 bytes. With a list, any of its tokens is accepted. The port needs
   * one of `token`, `authenticate` and `tls.ca`, also on loopback.
   */
  readonly token?: string | readonly string[] | undefined;
  /**
   * Opens a port on loopback without a token. Every user of this computer can then read and write all data, and so can
   * every visitor of a proxy or tunnel that leads to the port. Default: false.
   */
  readonly allowAnonymous?: boolean | undefined;
  /**
   * `{ cert, key }` as PEM texts, or `{ certFile, keyFile }`, which are read again when they change. With `ca` or
   * `caFile`, clients need a certificate from that authority. Required for an `address` that is not on loopback,
   * unless the node has `encryptedNetwork`.
   */
  readonly tls?: ClientsTls | undefined;
  /** The origins of other sites whose pages may connect, such as `https://app.example.com`. `*` needs `token` or `authenticate`. */
  readonly origins?: readonly string[] | undefined;
  /**
   * The `smId`s of the `StateMachine`s that clients may call (docs/engine.md). These classes get whatever bytes a client
   * sends. Default: none. Typed machines need not be listed.
   */
  readonly expose?: readonly number[] | undefined;
  /** Finds out who a client is, unless it has one of the tokens in `token`. */
  readonly authenticate?: Authenticate | undefined;
  /**
   * How often `authenticate` is asked again about an open WebSocket or stream of events, so that a revoked token loses its
   * connection. From 100 ms to a day. Default: 300,000, which is five minutes.
   */
  readonly reauthenticateEveryMs?: number | undefined;
  /**
   * Decides each call. Anything but `true` refuses it with FORBIDDEN, and so does throwing. If you cannot decide now, throw
   * a `GaiosError` with the code UNAVAILABLE.
   */
  readonly authorize?: ((call: ClientCall) => boolean | Promise<boolean>) | undefined;
  /**
   * Set this once your `authorize` decides on the map's calls `incrementCount`, `setWithExpiry`, `setKeyExpiry` and
   * `getKeyExpiry` (docs/typed/recipes.md). Until then, a node with `authorize` refuses them with FORBIDDEN, since they would
   * bypass its rules for `get`, `set` and `delete`. Default: false.
   */
  readonly countersAndExpiry?: boolean | undefined;
}

export type ClientsTls =
  | {
      readonly cert: string | Buffer;
      readonly key: string | Buffer;
      readonly ca?: string | Buffer | undefined;
    }
  | { readonly certFile: string; readonly keyFile: string; readonly caFile?: string | undefined };

/** What the node knows about a client. All calls of one WebSocket connection share the same object. */
export interface ClientIdentity {
  /**
   * The token that the client has sent. It is one of `clients.token` if that is set, unless `authenticate` has accepted
   * it.
   */
  readonly token: string | undefined;
  /**
   * The client's verified certificate, if `clients.tls` has an authority. Both texts are written as in
   * `X509Certificate`.
   */
  readonly certificate: { readonly subject: string; readonly subjectAltName: string | undefined } | undefined;
  /** The IP address of the other end of the connection. */
  readonly address: string;
  /** The origin of the page, if the client is a browser. */
  readonly origin: string | undefined;
}

export interface ClientCredentials extends ClientIdentity {
  /** The headers of the HTTP request, or of the request that opened the WebSocket. */
  readonly headers: Readonly<IncomingHttpHeaders>;
}

type Authenticated<C> =
  | (C & {
      /** When the credentials expire, in ms since 1970. It is no part of `at.caller`. */
      readonly expiresMs?: number | undefined;
    })
  | undefined;

/**
 * Turns a client's credentials into a caller. Return an object with a `subject`, and with `expiresMs` if the credentials
 * expire. To refuse the client with UNAUTHENTICATED, return nothing or throw. If you cannot decide now, throw a
 * `GaiosError` with the code UNAVAILABLE, and the client tries again. It is called for each WebSocket connection and each
 * HTTP request, and again every five minutes while a connection or stream stays open.
 */
export type Authenticate<C extends Caller = Caller> = (
  credentials: ClientCredentials,
) => Authenticated<C> | PromiseLike<Authenticated<C>>;

/** The call that `authorize` decides on. */
export interface ClientCall {
  readonly identity: ClientIdentity;
  /** What `authenticate` has returned. */
  readonly caller?: (Caller & Readonly<Record<string, unknown>>) | undefined;
  /**
   * What the client wants to do. With `groups`, a handle registers its number of groups; the first such number is
   * permanent.
   */
  readonly kind: 'command' | 'view' | 'watch' | 'groups';
  readonly groupIdx: number;
  readonly smId: number;
  /** The name of the command, view or feed. Empty if the call has none. */
  readonly name: string;
  /** The output of the schema, as the handler will get it. If the schema has refused it, reading this ends the call. */
  readonly argument?: unknown;
}

/** Stands in for the WebSocket server of the client port. */
export interface ClientListener {
  readonly url: string;
  /** Calls `accept` for each new connection, and passes what happens on it to the handlers that it returns. */
  listen(accept: (socket: FrameSocket, address: string) => FrameHandlers): void;
  close(): Promise<void>;
}
