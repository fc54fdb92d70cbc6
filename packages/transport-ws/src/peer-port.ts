/** The port for peers: upgrades connections, and limits what unauthenticated clients may hold open. */

import type { IncomingMessage } from 'node:http';
import dns from 'node:dns/promises';
import { isIP, type AddressInfo, type Socket } from 'node:net';
import stream, { type Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { WebSocketServer, type WebSocket } from 'ws';
import { formatAddress, GaiosError, type HostPort, type Metrics } from '@gaios/sm-base';
import { Connections } from './listening/connections.ts';
import { Listener } from './listening/listener.ts';
import { isLoopbackIp } from './loopback.ts';
import type { TransportTls, TransportTuning } from './options.ts';
import { hasOfferedPsk, provedPsk, type Psk } from './secrets/psk.ts';
import { socketOptions, upgradePath } from './socket-options.ts';

// Give a clear error if Node.js is too old. This is the first module of a node that needs a recent built-in, and
// `duplexPair` is the newest one that a node needs. Gaios imports neither it nor `zlib.crc32` by name, since a missing
// name would be a SyntaxError before this check runs.
if (!('duplexPair' in stream)) {
  const detail = `Node.js ${process.versions.node} is too old for Gaios. Install Node.js 22.14, or 24 or later`;
  throw new GaiosError('UNSUPPORTED_RUNTIME', detail);
}

export interface PeerPortParts {
  readonly tls?: TransportTls | undefined;
  /** Returns the pre-shared keys. If it is undefined, only certificates are accepted. */
  readonly keys: (() => readonly Psk[]) | undefined;
  readonly loopbackOnly: boolean;
  readonly tuning: TransportTuning;
  readonly metrics?: Metrics | undefined;
  /**
   * Called when TLS has refused the certificate of a client, which may be any stranger. `reason` is an error code of
   * OpenSSL.
   */
  readonly onBadCertificate: (facts: { from: string | undefined; reason: string }) => void;
  /**
   * Called when a client has offered a pre-shared key that this port does not know, and the port has no certificate.
   */
  readonly onNoKey: (from: string | undefined) => void;
  /**
   * Called when a client has asked for a WebSocket without TLS. Only a port with keys lets such a request get that far.
   */
  readonly onPlainText: (from: string | undefined) => void;
}

/**
 * Gets each new WebSocket. `tls` are the certificates that the port had when it accepted the connection, or earlier
 * ones.
 */
type OnSocket = (ws: WebSocket, socket: Socket, tls: TransportTls | undefined) => void;

const requestHeaderBytesMax = 8 * 1024;

export class PeerPort {
  readonly #parts: PeerPortParts;
  readonly #listener: Listener;
  readonly #upgrader: WebSocketServer;
  /**
   * The open connections, each with the certificates that the port had when it began. A connection counts as idle until
   * it is upgraded to a WebSocket.
   */
  readonly #connections = new Connections<TransportTls | undefined>();
  readonly #paths = new Map<string | undefined, OnSocket>();
  #tls: TransportTls | undefined;
  #refusing = false;

  /** @throws GaiosError INVALID_OPTIONS if the certificate or key cannot be used */
  constructor(parts: PeerPortParts) {
    this.#parts = parts;
    this.#tls = parts.tls;
    const { tuning } = parts;
    this.#upgrader = new WebSocketServer({ ...socketOptions(tuning), noServer: true, clientTracking: false });
    this.#listener = this.#createListener();
    const { server } = this.#listener;
    server.on('request', (_request, response) => {
      response.writeHead(426, { connection: 'close' }).end();
    });
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.#upgrade(request, socket as Socket, head);
    });
    server.on('clientError', (_error, socket) => {
      this.#turnAway('http');
      socket.destroy();
    });
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) =>
      this.#tlsFailed(socket, error.code),
    );
    // Close a TLS connection that has proved neither a certificate nor a key. A port that accepts both must check this
    // itself, since Node.js would refuse a client with a key for its lack of a certificate.
    server.prependListener('secureConnection', (socket: Partial<TLSSocket> & Socket) => {
      if (socket.encrypted !== true || socket.authorized === true || provedPsk(socket)) return;
      this.#tlsFailed(socket as TLSSocket);
      socket.destroy();
    });
  }

  serve(path: string, onSocket: OnSocket): void {
    this.#paths.set(path, onSocket);
  }

  /**
   * Starts listening, and returns the address with the actual port. After a failure, another address may be tried.
   * @throws GaiosError TRANSPORT_ADDRESS, TRANSPORT_INSECURE
   */
  async listen(address: HostPort): Promise<HostPort> {
    const ip = await resolve(address);
    if (this.#parts.loopbackOnly && !isLoopbackIp(ip)) {
      throw new GaiosError(
        'TRANSPORT_INSECURE',
        `${formatAddress(address)} is ${ip}: not on loopback, and there is neither a secret nor TLS`,
      );
    }
    await this.#listener
      .listen({ host: ip, port: address.port, exclusive: true })
      .catch((error: Error) => Promise.reject(cannotListen(address, error)));
    const bound = this.#listener.server.address() as AddressInfo | null;
    return { host: address.host, port: bound?.port ?? address.port };
  }

  /**
   * Sets the certificates that new connections use. @throws GaiosError INVALID_OPTIONS if the certificate or key cannot
   * be used
   */
  setTls(tls: TransportTls): void {
    try {
      this.#listener.setTls(tls);
    } catch (error) {
      throw invalidTls(error);
    }
    this.#tls = tls;
  }

  /** Refuses new connections and keeps existing ones. The port stays in use until everything is closed. */
  refuse(): void {
    this.#refusing = true;
  }

  /** Stops listening, and destroys all remaining connections. */
  destroy(): void {
    void this.#listener.close();
    this.#connections.destroyAll();
  }

  #createListener(): Listener {
    const { tls, tuning, keys } = this.#parts;
    const timeoutMs = tuning.handshakeTimeoutMs;
    try {
      return new Listener({
        tls,
        keys,
        clientCertificate: keys ? 'asked' : 'required',
        timeoutMs,
        http: { maxHeaderSize: requestHeaderBytesMax, connectionsCheckingInterval: timeoutMs },
        onConnection: (socket) => this.#connected(socket),
        onTurnedAway: (why) => this.#turnAway(why),
      });
    } catch (error) {
      throw invalidTls(error);
    }
  }

  #tlsFailed(socket: TLSSocket & { _parent?: Socket }, code?: string): void {
    this.#turnAway('tls');
    // Read the address from the underlying TCP socket. The TLS socket may be closed by now, and then no longer knows
    // it.
    const from = socket['_parent']?.remoteAddress;
    if (socket.authorizationError)
      this.#parts.onBadCertificate({ from, reason: String(socket.authorizationError) });
    else if (code === 'ERR_SSL_NO_SUITABLE_SIGNATURE_ALGORITHM' && hasOfferedPsk(socket))
      this.#parts.onNoKey(from);
  }

  /**
   * Tracks a new connection. If there are too many, it closes the oldest that is not a WebSocket yet, since a real peer
   * needs only a moment for its upgrade.
   */
  #connected(socket: Socket): void {
    const connections = this.#connections;
    connections.add(socket, this.#tls);
    if (connections.count > this.#parts.tuning.connectionsMax && connections.evict())
      this.#turnAway('too-many');
  }

  #upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    // Until the upgrade is done, nothing else handles a connection reset.
    socket.on('error', () => socket.destroy());
    const { loopbackOnly, onPlainText } = this.#parts;
    if (!(socket instanceof TLSSocket)) {
      onPlainText(socket.remoteAddress);
      return this.#refuse(socket, 'tls', 403);
    }
    const onSocket = this.#paths.get(request.url);
    if (!onSocket && request.url !== upgradePath) return this.#refuse(socket, 'http', 404);
    if (loopbackOnly && !isLoopbackIp(socket.remoteAddress ?? ''))
      return this.#refuse(socket, 'not-loopback', 403);
    // Answer 503 while the node is closing or still starting. A node with `discover` listens before it can have peers.
    if (this.#refusing || !onSocket)
      return this.#refuse(socket, this.#refusing ? 'closing' : 'starting', 503);
    const connection = this.#connections.find(socket);
    if (!connection) return void socket.destroy();
    this.#connections.keep(connection);
    socket.setNoDelay(true);
    this.#upgrader.handleUpgrade(request, socket, head, (ws) => onSocket(ws, socket, connection.state));
  }

  #refuse(socket: Socket, why: string, status: number): void {
    this.#turnAway(why);
    socket.end(`HTTP/1.1 ${status} Refused\r\nConnection: close\r\n\r\n`);
    socket.destroySoon();
  }

  #turnAway(why: string): void {
    this.#parts.metrics?.count('gaios_transport_turned_away_total', 1, { why });
  }
}

function invalidTls(cause: unknown): GaiosError {
  const violations = [`tls: ${(cause as Error).message}`];
  return new GaiosError('INVALID_OPTIONS', violations[0], { facts: { violations }, cause });
}

async function resolve({ host, port }: HostPort): Promise<string> {
  if (isIP(host) !== 0) return host;
  try {
    return (await dns.lookup(host)).address;
  } catch (error) {
    throw new GaiosError('TRANSPORT_ADDRESS', `${formatAddress({ host, port })}: the host is unknown`, {
      cause: error,
    });
  }
}

function cannotListen(address: HostPort, error: NodeJS.ErrnoException): GaiosError {
  const text = formatAddress(address);
  const messages: Record<string, string> = {
    EADDRINUSE: `${text} is in use`,
    EADDRNOTAVAIL: `${text} is not an address of this computer`,
    EACCES: `${text}: no permission to listen there`,
  };
  return new GaiosError('TRANSPORT_ADDRESS', messages[error.code ?? ''] ?? `${text}: ${error.message}`, {
    facts: { address: text, code: error.code },
    cause: error,
  });
}
