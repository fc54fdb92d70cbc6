/** What users pass to `connect`. */

import type { OpenTelemetryApi } from '@gaios/handles/internal';
import type { FrameHandlers, FrameSocket } from '@gaios/proto/client';
import type { Clock, Random } from '@gaios/sm-base';

export interface ConnectOptions {
  /**
   * A token that the nodes accept, or a function that returns one. The function is called again when its token has
   * expired or is refused. All its tokens must belong to the same subject.
   */
  readonly token?: string | (() => string | undefined | PromiseLike<string | undefined>) | undefined;
  /** Only in Node.js; a browser uses its own certificates. With it, `host:port` means `wss://host:port`. */
  readonly tls?: ClientTls | undefined;
  /** The time limit for `connect`, and for each call that has no limit of its own, in ms. Default 10,000. */
  readonly timeoutMs?: number | undefined;
  /** The module `@opentelemetry/api`. With it, each call is a span of the active trace. Default: no spans. */
  readonly tracing?: OpenTelemetryApi | undefined;
  /** Replaces the clock and the sockets. Only the testkit needs this. */
  readonly ports?: ClientPorts | undefined;
}

/** PEM texts. */
export interface ClientTls {
  /** The authority that has signed the nodes' certificates. Default: those that Node.js trusts. */
  readonly ca?: string | Uint8Array | undefined;
  /** The certificate of this client, and its key, for nodes that ask for one. */
  readonly cert?: string | Uint8Array | undefined;
  readonly key?: string | Uint8Array | undefined;
}

export interface ClientPorts {
  readonly clock: Pick<Clock, 'monotonicMs' | 'setTimer' | 'defer'>;
  readonly random: Random;
  /** Begins to connect. Calls no handler before it has returned. */
  readonly openSocket: (url: string, handlers: FrameHandlers) => FrameSocket;
  /** Called when the client has closed. */
  readonly release?: () => void;
}
