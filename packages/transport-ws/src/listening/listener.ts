/**
 * The server behind a port. It binds the address, speaks TLS, and switches to renewed certificates. The ports for
 * peers, operators and clients each use it with their own access rule, and limit their connections with `Connections`.
 */

import type { Server, ServerOptions } from 'node:http';
import { createServer as createHttps, type Server as HttpsServer } from 'node:https';
import type { ListenOptions, Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import type { TransportTls } from '../options.ts';
import { pskProtocol, serverPsk, withoutCertificates, type Psk } from '../secrets/psk.ts';
import { trustAnchors } from '../tls.ts';
import { answerPlainHttp } from './plain-http.ts';

// Load `node:http` without `import`, which would read all exports of the module. Reading its export `WebSocket` loads
// undici.
const { createServer: createHttp } = process.getBuiltinModule('node:http');

/**
 * Says what a client must prove before it can send a request. Without `tls` and `keys`, the port speaks only plain
 * HTTP.
 */
export interface AccessRule {
  /** The certificate of the port, and the authority of its clients. */
  readonly tls: TransportTls | undefined;
  /**
   * Whether clients must show a certificate, if `tls` is set. With `asked`, the handshake succeeds without a valid
   * certificate, and the port must check `socket.authorized` itself.
   */
  readonly clientCertificate: 'ignored' | 'asked' | 'required';
  /**
   * Returns the pre-shared keys. A port that has keys also accepts plain HTTP, so it must itself check the requests
   * that arrive that way.
   */
  readonly keys?: (() => readonly Psk[]) | undefined;
}

export interface ListenerOptions extends AccessRule {
  /** The time for the TLS handshake, and then for each request to arrive, ms. */
  readonly timeoutMs: number;
  readonly http?: ServerOptions;
  /** Called with each new TCP socket, before TLS and HTTP begin. */
  readonly onConnection: (socket: Socket) => void;
  /**
   * Called when a connection is turned away. `tls` means that a client has sent plain HTTP to a port that does not
   * serve it. `accept` means that accepting has failed, for example for lack of file descriptors.
   */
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
   * Binds the address. Rejects with the error of Node.js, after which another address may be tried.
   * @param options with `exclusive`, the workers of `node:cluster` do not share the port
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

  /** Sets the certificates that new connections use. @throws Error if the certificate or key cannot be used */
  setTls(tls: TransportTls): void {
    (this.server as HttpsServer).setSecureContext(this.#contextOf(tls));
  }

  /** Stops listening, and closes the HTTP connections. Resolves when the last connection has closed. */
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
