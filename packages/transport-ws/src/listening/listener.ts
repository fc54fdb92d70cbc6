/**
 * The server of a port: it binds the address, speaks TLS, and takes renewed certificates. The ports for peers, operators and
 * clients each give it their own access rule, and bound their connections with `Connections`.
 */

import type { Server, ServerOptions } from 'node:http';
import { createServer as createHttps, type Server as HttpsServer } from 'node:https';
import type { ListenOptions, Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import type { TransportTls } from '../options.ts';
import { pskProtocol, serverPsk, withoutCertificates, type Psk } from '../secrets/psk.ts';
import { trustAnchors } from '../tls.ts';
import { answerPlainHttp } from './plain-http.ts';

// An `import` reads all exports of the module, and `WebSocket` loads undici.
const { createServer: createHttp } = process.getBuiltinModule('node:http');

/** Who gets as far as a request. Without `tls` and `keys`, the port speaks only plain HTTP. */
export interface AccessRule {
  /** The certificate of the port, and the authority of its clients. */
  readonly tls: TransportTls | undefined;
  /** With `tls`. After `asked`, the handshake goes through without a valid certificate, and the port must check `authorized`. */
  readonly clientCertificate: 'ignored' | 'asked' | 'required';
  /** The pre-shared keys. A port that has them also serves plain HTTP, and must check what arrives that way. */
  readonly keys?: (() => readonly Psk[]) | undefined;
}

export interface ListenerOptions extends AccessRule {
  /** The time for the TLS handshake, and then for each request to arrive, ms. */
  readonly timeoutMs: number;
  readonly http?: ServerOptions;
  /** Gets each TCP socket, before TLS and HTTP. */
  readonly onConnection: (socket: Socket) => void;
  /** `tls`: a client has spoken plain HTTP where it is not served. `accept`: for example, no file descriptor was left. */
  readonly onTurnedAway?: (why: 'tls' | 'accept') => void;
}

/** How often Node checks for requests that take too long, ms. Its own default is 30 s. */
const CHECK_MS = 1_000;

export class Listener {
  readonly server: Server;
  readonly #options: ListenerOptions;

  /** @throws Error if the certificate or key cannot be used */
  constructor(options: ListenerOptions) {
    this.#options = options;
    this.server = this.#createServer().on('connection', options.onConnection);
  }

  /**
   * Rejects with the error of Node.js. After that, another address may be tried.
   * @param options `exclusive`: workers of `node:cluster` do not share the port
   */
  async listen(options: Pick<ListenOptions, 'host' | 'port' | 'exclusive'>): Promise<void> {
    const { server } = this;
    await new Promise<void>((resolve, reject) => {
      const settle = (error?: Error): void => {
        server.off('error', settle).off('close', settle).off('listening', settle);
        if (error) reject(error);
        else resolve();
      };
      // If the server is closed in this same turn, it emits `close` but never `listening`.
      server.on('error', settle).on('close', settle).on('listening', settle).listen(options);
    });
    // Later errors concern single connections, and must not end the process.
    server.on('error', () => this.#options.onTurnedAway?.('accept'));
  }

  /** For new connections. @throws Error if the certificate or key cannot be used */
  setTls(tls: TransportTls): void {
    (this.server as HttpsServer).setSecureContext(this.#contextOf(tls));
  }

  /** Resolves when the last connection has closed. */
  close(): Promise<void> {
    return new Promise((resolve) => this.server.close(() => resolve()).closeAllConnections());
  }

  #createServer(): Server {
    const { tls, clientCertificate, keys, timeoutMs, onTurnedAway } = this.#options;
    const http = {
      requestTimeout: timeoutMs,
      headersTimeout: timeoutMs,
      connectionsCheckingInterval: CHECK_MS,
      ...this.#options.http,
    };
    if (tls === undefined && keys === undefined) return createHttp(http);
    const server = createHttps({
      ...http,
      ...(tls ? this.#contextOf(tls) : withoutCertificates),
      ...(keys && serverPsk(keys)),
      requestCert: tls !== undefined && clientCertificate !== 'ignored',
      rejectUnauthorized: clientCertificate === 'required',
      handshakeTimeout: timeoutMs,
    });
    const onPlain = (): void => onTurnedAway?.('tls');
    return answerPlainHttp(server, { timeoutMs, servesPlain: keys !== undefined, onPlain });
  }

  #contextOf({ ca, cert, key }: TransportTls): SecureContextOptions {
    const trusted = this.#options.clientCertificate !== 'ignored' && { ca: trustAnchors(ca) };
    const forKeys = this.#options.keys && pskProtocol;
    return { cert, key, ...trusted, minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3', ...forKeys };
  }
}
