/**
 * The admin port: shows the state of this node and its groups, and changes members and masters, all in JSON
 * (docs/operating.md). access-control.ts decides who may do what. routes.ts lists the endpoints, and console.ts serves
 * the page for browsers.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { setMaxListeners } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { hostname } from 'node:os';
import {
  formatAddress,
  GaiosError,
  parseAddress,
  type Clock,
  type PeerAddress,
  type Random,
} from '@gaios/sm-base';
import { isLoopbackIp } from '@gaios/transport-ws';
import { BY_PROGRESS } from '@gaios/engine/internal';
import { Listener, type TlsSource } from '@gaios/transport-ws/internal';
import { pskOf } from '@gaios/transport-ws/secrets/internal';
import type { NodeOptions } from '../api/node-types.ts';
import { failure, withoutValues } from './answer.ts';
import { onlyFields, parseBody, readBody } from './body.ts';
import { AdminConnections, REQUESTS_MAX } from './access/connections.ts';
import { answerConsole, isForConsole } from './console.ts';
import { Download } from './download.ts';
import { AccessControl, PROBES, type AccessOptions } from './access/access-control.ts';
import { answerStranger, answerWaiting } from './probes.ts';
import { Reply } from './reply.ts';
import { notFound, routes } from './routes.ts';
import type { Action, AdminInternals, AdminSource } from './source.ts';
import { PROGRESS_HEADER } from '../api/progress-header.ts';
import { needsOf, refusesValues, type ReadingRules } from './values.ts';

/** How often an action reports the node's long operations, ms, and how many of them. */
const REPORT_MS = 2_000;
const REPORTED_MAX = 4;

export interface AdminOptions {
  /** `host:port`; port 0: any. */
  readonly address: string;
  /** The token that `GET` requests must carry. */
  readonly token?: string | undefined;
  /** The secret of the nodes, with which the port speaks TLS beside plain HTTP. Without `secret` and `tls`, the port refuses all changes. */
  readonly secret?: NodeOptions['secret'];
  readonly encryptedNetwork?: boolean | undefined;
  /** With it, the port speaks TLS with a certificate. With `secret` as well, it also serves plain HTTP. */
  readonly tls?: TlsSource | undefined;
  /** Whether the port shows values without a proof. */
  readonly showsValues?: boolean | undefined;
  /** The option `adminPublicMetrics`. */
  readonly publicMetrics?: boolean | undefined;
}

export interface AdminPorts extends AdminInternals {
  readonly clock: Pick<Clock, 'monotonicMs' | 'setTimer'>;
  readonly random: Random;
  readonly nodesOnRecord?: AccessOptions['nodesOnRecord'];
}

type EarlyPorts = Pick<AdminPorts, 'clock' | 'random'> & { readonly whyWaiting?: () => string | undefined };

/** Time to receive a request. Requests are short. */
const REQUEST_MS = 5_000;
/** Time that a client has to read the answer, from the end of it. */
const ANSWER_MS = 30_000;
/** The same after an invalid request. */
const REFUSAL_MS = 1_000;
const HEADERS_MAX = 64;
const BUSY = `the admin port is already working on ${REQUESTS_MAX} requests; try again later`;
const BAD_REQUEST = 'HTTP/1.1 400 Bad Request\r\nconnection: close\r\ncontent-type: application/json\r\n\r\n';

export class AdminServer {
  readonly #clock: AdminPorts['clock'];
  readonly #whyWaiting: () => string | undefined;
  /** Undefined while the node looks for its cluster. */
  #node: { readonly source: AdminSource; readonly ports: AdminPorts } | undefined;
  readonly #access: AccessControl;
  readonly #listener: Listener;
  readonly #connections = new AdminConnections();
  readonly #needs: ReturnType<typeof needsOf>;

  private constructor(options: AdminOptions, ports: EarlyPorts) {
    const { token, secret, tls, encryptedNetwork, publicMetrics } = options;
    this.#needs = needsOf(options);
    this.#clock = ports.clock;
    this.#whyWaiting = ports.whyWaiting ?? (() => undefined);
    const nodesOnRecord = (): readonly PeerAddress[] => this.#node?.ports.nodesOnRecord?.() ?? [];
    this.#access = new AccessControl(
      {
        token,
        secret,
        tls: tls !== undefined,
        encryptedNetwork,
        publicMetrics,
        ownName: hostname(),
        nodesOnRecord,
      },
      ports.clock,
      ports.random,
    );
    const keys = secret === undefined ? undefined : [secret].flat().map((each) => pskOf(each, 'admin'));
    this.#listener = new Listener({
      tls: tls?.current,
      // Probes have no certificate, and may read. access-control.ts checks the certificate before a change.
      clientCertificate: 'asked',
      keys: keys && (() => keys),
      timeoutMs: REQUEST_MS,
      onConnection: (socket) => this.#connections.add(socket),
    });
    tls?.onChange((next) => this.#listener.setTls(next));
    const { server } = this.#listener;
    server.maxHeadersCount = HEADERS_MAX;
    server.on('request', (request, response) => void this.#respond(request, response));
    server.on('clientError', (error, socket) => {
      refuse(socket as Socket, error);
      this.#endWithin(socket as Socket, REFUSAL_MS);
    });
  }

  /** Until `serve`, the port answers only that its node is alive, and what it waits for. Rejects with TRANSPORT_ADDRESS. */
  static async listen(options: AdminOptions, ports: EarlyPorts): Promise<AdminServer> {
    const { address } = options;
    const facts = { adminAddress: address };
    const fail = (cause: Error): GaiosError =>
      new GaiosError('TRANSPORT_ADDRESS', `the admin port: ${cause.message}`, { facts, cause });
    const admin = new AdminServer(options, ports);
    const { host, port } = parseAddress(address) ?? { host: '', port: 0 };
    // Workers of `node:cluster` would share the port, and take turns in answering for different nodes.
    await admin.#listener
      .listen({ port, host, exclusive: true })
      .catch((cause: Error) => Promise.reject(fail(cause)));
    // An idle port does not keep the process alive.
    admin.#listener.server.unref();
    return admin;
  }

  serve(source: AdminSource, ports: AdminPorts): this {
    this.#node = { source, ports };
    return this;
  }

  get address(): string {
    const { address, port } = this.#listener.server.address() as AddressInfo;
    return formatAddress({ host: address, port });
  }

  close(): Promise<void> {
    const closed = this.#listener.close();
    this.#connections.destroyAll();
    return closed;
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const reply = new Reply(response, request.method === 'HEAD');
    const { url = '/' } = request;
    const at = url.indexOf('?');
    const path = at < 0 ? url : url.slice(0, at);
    const query = new URLSearchParams(at < 0 ? '' : url.slice(at + 1));
    try {
      const route = routes.get(path);
      const waiting = this.#node ? undefined : answerWaiting(this.#access, request, path, this.#whyWaiting());
      const shown = waiting ?? this.#node?.ports.console;
      const inPlainText = this.#access.refusesPlainText(request, path);
      if (inPlainText !== undefined) reply.answer(inPlainText);
      // A challenge is open to everybody, since it is worthless without the secret.
      else if (path === '/challenge' && request.method === 'GET') this.#challenge(reply);
      else if (shown !== undefined && isForConsole(request, path))
        reply.answer(
          await answerConsole(shown, this.#readingRules, { request, path, query }).catch((error: unknown) =>
            Promise.reject(withoutValues(error)),
          ),
        );
      else if (waiting !== undefined) reply.answer(waiting);
      else if (route !== undefined && 'post' in route) await this.#act(route, request, response, reply);
      else await this.#query(request, response, reply, path, query);
    } catch (error) {
      reply.failed(error);
    }
    // Discards a body that was not read.
    request.resume();
    this.#endWithin(request.socket, ANSWER_MS);
  }

  get #readingRules(): ReadingRules {
    const { address } = this.#listener.server.address() as AddressInfo;
    return { access: this.#access, isOnLoopback: isLoopbackIp(address), ...this.#needs };
  }

  /** A client that never disconnects would occupy one of the few connections for good. */
  #endWithin(socket: Socket, limitMs: number): void {
    const timer = this.#clock.setTimer(limitMs, () => socket.destroy());
    socket.once('close', () => timer.cancel());
  }

  async #query(
    request: IncomingMessage,
    response: ServerResponse,
    reply: Reply,
    path: string,
    query: URLSearchParams,
  ): Promise<void> {
    const { method = '' } = request;
    const { source, ports } = this.#node!;
    const route = routes.get(path);
    const hasValues = route !== undefined && 'get' in route && route.hasValues;
    const refusal = hasValues
      ? refusesValues(this.#readingRules, request)
      : this.#access.refusesQuery(request);
    if (refusal !== undefined) return reply.answer(answerStranger(source, request) ?? refusal);
    if (method !== 'GET' && method !== 'HEAD')
      return reply.answer(failure(405, 'this path accepts only GET and HEAD'));
    if (route === undefined || 'post' in route) return reply.answer(notFound());
    if (!PROBES.has(path) && !this.#connections.keep(request, response))
      return reply.answer(failure(503, BUSY));
    const isOfOtherSite = ['cross-site', 'same-site'].includes(String(request.headers['sec-fetch-site']));
    try {
      reply.answer(await route.get(source, query, ports, { signal: goneSignal(response), isOfOtherSite }));
    } catch (error) {
      throw hasValues ? error : withoutValues(error);
    }
  }

  #challenge(reply: Reply): void {
    const challenge = this.#access.challenge();
    if (challenge === undefined)
      return reply.answer(failure(404, 'this node has no `secret`, so it issues no challenges'));
    reply.answer({ code: 200, body: { nodeId: this.#node?.source.nodeId ?? 0, challenge } });
  }

  async #act(
    action: Action,
    request: IncomingMessage,
    response: ServerResponse,
    reply: Reply,
  ): Promise<void> {
    if (request.method !== 'POST') return reply.answer(failure(405, 'this path accepts only POST'));
    const body = await readBody(request);
    const refusal = this.#access.refusesChange(request, body);
    if (refusal !== undefined) return reply.answer(refusal);
    if (!this.#connections.keep(request, response)) return reply.answer(failure(503, BUSY));
    const fields = parseBody(body);
    onlyFields(fields, action.fields, action.what);
    const wanted = request.headers[PROGRESS_HEADER];
    const { source, ports } = this.#node!;
    const { clock, underWay } = ports;
    const report = (): void => {
      reply.progress(underWay().slice(0, REPORTED_MAX), 'underWay');
      timer = clock.setTimer(REPORT_MS, report);
    };
    let timer = wanted === undefined ? undefined : clock.setTimer(REPORT_MS, report);
    let result: unknown;
    try {
      result = await action.post({
        ...ports,
        source,
        fields: { ...fields, [BY_PROGRESS]: wanted === 'extend' },
        signal: goneSignal(response),
        progress: (event) => reply.progress(event),
      });
    } finally {
      timer?.cancel();
    }
    if (result instanceof Download) await result.send(response);
    else reply.done(result);
  }
}

/** Opens the admin port if the options name an address. Rejects with TRANSPORT_ADDRESS. */
export const openAdmin = async (
  {
    adminAddress: address,
    adminToken: token,
    adminShowsValues: showsValues,
    adminPublicMetrics: publicMetrics,
    secret,
    encryptedNetwork,
  }: NodeOptions,
  tls: TlsSource | undefined,
  ports: EarlyPorts,
): Promise<AdminServer | undefined> =>
  address === undefined
    ? undefined
    : AdminServer.listen(
        { address, token, secret, tls, showsValues, publicMetrics, encryptedNetwork },
        ports,
      );

const goneSignal = (response: ServerResponse): AbortSignal => {
  const gone = new AbortController();
  // Each group that changes adds a listener.
  setMaxListeners(0, gone.signal);
  response.on('close', () => gone.abort(new Error('the client has disconnected')));
  return gone.signal;
};

/** Answers what is not HTTP, too large or too slow. */
const refuse = (socket: Socket, error: Error): void => {
  if (!socket.writable) return void socket.destroy();
  socket.end(`${BAD_REQUEST}${JSON.stringify({ error: `invalid HTTP request: ${error.message}` })}\n`);
};
