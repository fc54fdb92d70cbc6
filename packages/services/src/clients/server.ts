/** The HTTP server of the client port: one of its own, or a share of the user's. */

import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { GaiosError, parseAddress, type Clock } from '@gaios/sm-base';
import { invalidOptions, type Violation } from '@gaios/engine/internal';
import { Listener, TlsReloader } from '@gaios/transport-ws/internal';
import { hasAuthority } from '../api/client-options.ts';
import type { ClientsOptions, ClientsTls } from '../api/client-types.ts';
import { HELLO_MS, KEEP_ALIVE_MS } from './limits.ts';
import { refuseAsFull, type Sockets } from './sockets.ts';
import { isWebSocket, screenUpgrades } from './upgrade-offers.ts';
import { refuseUpgrade } from './websockets.ts';

export interface Handlers {
  /** `rest` is the URL behind the path of the port. */
  request(request: IncomingMessage, response: ServerResponse, rest: string): void;
  upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void;
}

const TAKEN = new Set(['request', 'checkContinue', 'upgrade']);

/** Without a slash at its end. */
export const pathOf = ({ path, server }: ClientsOptions): string =>
  (path ?? (server === undefined ? '' : '/gaios')).replace(/\/$/, '');

const restOf = ({ url = '' }: IncomingMessage, path: string): string | undefined =>
  url.startsWith(path) && /^($|[/?])/.test(url.slice(path.length)) ? url.slice(path.length) : undefined;

/**
 * Takes the requests below `path` before any listener sees them, also one that is added later: a listener of our own
 * could not keep the user's from answering as well. Returns a function that gives them back.
 */
export const attach = (server: Server, path: string, sockets: Sockets, handlers: Handlers): (() => void) => {
  const emit = server.emit.bind(server) as (event: string, ...parameters: unknown[]) => boolean;
  let isAttached = true;
  /** The next request of a connection may arrive before the response to the last has closed. */
  const latest = new WeakMap<Socket, IncomingMessage>();
  // Node.js emits upgrades only if somebody listens.
  const others = (_: IncomingMessage, socket: Socket): void => {
    if (server.listenerCount('upgrade') === 1) refuseUpgrade(socket, 404, `the client port is at ${path}/`);
  };
  const upgrade = (request: IncomingMessage, head: Buffer): void => {
    latest.set(request.socket, request);
    if (sockets.add(request.socket)) handlers.upgrade(request, request.socket, head);
    else refuseAsFull(request.socket);
  };
  const respond = (
    request: IncomingMessage,
    response: ServerResponse,
    rest: string,
    expectsContinue: boolean,
  ): void => {
    const { socket } = request;
    if (!sockets.add(socket)) return void response.writeHead(503).end();
    latest.set(socket, request);
    response.once('close', () => void (latest.get(socket) === request && sockets.idle(socket)));
    if (expectsContinue) response.writeContinue();
    handlers.request(request, response, rest);
  };
  server.on('upgrade', others);
  const endScreening = screenUpgrades(
    server,
    (request) =>
      isWebSocket(request) || (restOf(request, path) === undefined && server.listenerCount('upgrade') > 1),
  );
  server.emit = (event: string, ...parameters: unknown[]): boolean => {
    const [request, second, head] = parameters as [IncomingMessage, unknown, Buffer];
    const rest = isAttached && TAKEN.has(event) ? restOf(request, path) : undefined;
    if (rest === undefined) return emit(event, ...parameters);
    if (event === 'upgrade') upgrade(request, head);
    else respond(request, second as ServerResponse, rest, event === 'checkContinue');
    return true;
  };
  return () => {
    isAttached = false;
    server.off('upgrade', others);
    endScreening();
  };
};

/** @throws GaiosError INVALID_OPTIONS */
export const tlsOf = (tls: ClientsTls, clock: Pick<Clock, 'setTimer'>): TlsReloader => {
  try {
    // The reloader needs an authority. Without one the certificate stands in, and is not used as such.
    const { cert, key, ca = cert } = tls as Extract<ClientsTls, { key: unknown }>;
    const { certFile, keyFile, caFile = certFile } = tls as Extract<ClientsTls, { keyFile: unknown }>;
    return new TlsReloader(key === undefined ? { certFile, keyFile, caFile } : { cert, key, ca }, clock);
  } catch (error) {
    if (!(error instanceof GaiosError)) throw error;
    const nameOf = (option: string): string =>
      hasAuthority({ tls }) ? option : option.replace('.ca', '.cert');
    const violations = error.facts['violations'] as Violation[];
    throw invalidOptions(violations.map((each) => ({ ...each, option: `clients.${nameOf(each.option)}` })));
  }
};

export const makeListener = (
  options: ClientsOptions,
  tls: TlsReloader | undefined,
  sockets: Sockets,
): Listener => {
  const listener = new Listener({
    tls: tls?.current,
    // The handshake goes through without a certificate, so that the refusal can say what is missing.
    clientCertificate: hasAuthority(options) ? 'asked' : 'ignored',
    timeoutMs: HELLO_MS,
    http: { keepAliveTimeout: KEEP_ALIVE_MS },
    onConnection: (socket) => {
      if (sockets.add(socket)) return;
      // A TLS client would take an answer in plain text for a failed handshake, and would not try again.
      if (tls === undefined) refuseAsFull(socket);
      else socket.destroy();
    },
  });
  tls?.onChange((next) => listener.setTls(next));
  listener.server.on('request', (_, response) => void response.writeHead(404).end());
  return listener;
};

/** Rejects with TRANSPORT_ADDRESS. */
export const listen = (listener: Listener, address: string): Promise<void> =>
  listener.listen(parseAddress(address) ?? { host: '', port: 0 }).catch((cause: Error) => {
    throw new GaiosError('TRANSPORT_ADDRESS', `the client port: ${cause.message}`, {
      facts: { address },
      cause,
    });
  });
