/** Assembles the client port (docs/clients.md), and tells the other nodes where it is. */

import type { Server } from 'node:http';
import { Server as TlsServer } from 'node:tls';
import type { FrameSocket } from '@gaios/proto/client';
import { formatAddress, parseAddress } from '@gaios/sm-base';
import { afterPromises, type Reading, type ServedRuntime, systemClock } from '@gaios/engine/internal';
import type { TlsReloader } from '@gaios/transport-ws/internal';
import type { ServiceMetricName } from '../api/service-metrics.ts';
import { advertisedUrl, isWildcard } from '../api/client-options.ts';
import type { ClientListener, ClientsOptions } from '../api/client-types.ts';
import type { MachineServices } from '../serving/machine-services.ts';
import { Access, type Peer } from './access.ts';
import { Backend } from './backend.ts';
import { Buffers } from './buffers.ts';
import { ClientConnection, type ConnectionParts, type Seat } from './connection.ts';
import { Hooks } from './hooks.ts';
import { HttpApi } from './http-api.ts';
import { MachineList } from './machine-list.ts';
import { attach, listen, makeListener, pathOf, tlsOf } from './server.ts';
import { Sockets } from './sockets.ts';
import { SparseLog } from '../util/sparse-log.ts';
import { WebSockets } from './websockets.ts';

export class ClientPort {
  /** Where clients reach this node. Undefined while the user's server does not listen. */
  url: string | undefined;
  readonly #runtime: ServedRuntime<MachineServices>;
  readonly #options: ClientsOptions;
  readonly #version: string;
  readonly #parts: ConnectionParts;
  readonly #connections = new Set<ClientConnection>();
  #tls: TlsReloader | undefined;
  #sockets: Sockets | undefined;
  #stop: (() => Promise<void>) | undefined;

  constructor(runtime: ServedRuntime<MachineServices>, options: ClientsOptions, version: string) {
    const { clock } = runtime.ports;
    this.#runtime = runtime;
    this.#options = options;
    this.#version = version;
    const log = new SparseLog({ clock, telemetry: runtime.telemetry });
    const { keyedIds, optIn } = runtime.services;
    const hooks = new Hooks(options, clock, log, keyedIds, optIn);
    this.#parts = {
      clock,
      hooks,
      backend: new Backend(runtime, hooks, log, options.expose),
      access: new Access(options, { hooks, clock, encryptedNetwork: runtime.options.encryptedNetwork }),
      // The end of the turn may lie behind the next fsync.
      gather: clock === systemClock ? afterPromises : (callback) => clock.defer(callback),
      ended: (connection) => this.#connections.delete(connection),
    };
  }

  get notices(): readonly string[] {
    return this.#tls?.notice === undefined ? [] : [`clients: ${this.#tls.notice}`];
  }

  get gauges(): (Reading | Reading<ServiceMetricName>)[] {
    return [
      ['gaios_client_connections', this.#sockets?.count ?? this.#connections.size],
      [
        'gaios_client_connections_max',
        this.#sockets?.countMax ?? this.#runtime.options.tuning.clientConnectionsMax,
      ],
      ...(this.#tls?.gauges('clients') ?? []),
    ];
  }

  /** Rejects with TRANSPORT_ADDRESS or INVALID_OPTIONS. */
  async open(listener: ClientListener | undefined): Promise<void> {
    if (listener === undefined) return this.#serve();
    listener.listen((socket, address) =>
      this.#accept(socket, { address, certificate: undefined, origin: undefined, headers: {} }),
    );
    this.#stop = () => listener.close();
    this.#announce(advertisedUrl(this.#options.advertise, 'ws', '') ?? listener.url);
  }

  /** New calls are sent to other nodes, and those under way go on. */
  drain(): void {
    this.#parts.backend.isClosing = true;
    for (const connection of this.#connections) connection.sendNews();
  }

  async close(): Promise<void> {
    this.#tls?.stop();
    for (const connection of this.#connections) connection.close();
    await this.#stop?.();
  }

  readonly #accept = (socket: FrameSocket, peer: Peer, seat?: Seat): ClientConnection => {
    const connection = new ClientConnection(socket, peer, this.#parts, seat);
    this.#connections.add(connection);
    return connection;
  };

  async #serve(): Promise<void> {
    const options = this.#options;
    const { ports, telemetry } = this.#runtime;
    const sockets = new Sockets(
      this.#runtime.options.tuning.clientConnectionsMax,
      options.server !== undefined,
      () => telemetry.count<ServiceMetricName>('gaios_client_connections_refused_total'),
    );
    this.#sockets = sockets;
    const parts = { ...this.#parts, sockets, buffers: new Buffers(), accept: this.#accept };
    const webSockets = new WebSockets(parts);
    const http = new HttpApi({
      ...parts,
      clock: ports.clock,
      list: new MachineList(this.#runtime, parts.backend),
      openApi: { path: pathOf(options), version: this.#version },
      timeoutMs: this.#runtime.options.tuning.timeoutMs,
    });
    this.#tls = options.tls && tlsOf(options.tls, ports.clock);
    const own = options.server === undefined ? makeListener(options, this.#tls, sockets) : undefined;
    // An HTTP/2 server emits requests and responses that are made to pass for those of HTTP/1.
    const server = own?.server ?? (options.server as Server);
    const detach = attach(server, pathOf(options), sockets, {
      request: (request, response, rest) => void http.respond(request, response, rest),
      upgrade: (request, socket, head) => webSockets.upgrade(request, socket, head),
    });
    const listening = (): void => this.#announce(this.#urlOf(server));
    server.on('listening', listening);
    this.#stop = async () => {
      detach();
      server.off('listening', listening);
      sockets.destroyAll();
      await own?.close();
    };
    if (own !== undefined) await listen(own, options.address ?? '');
    else listening();
    this.#tls?.watch((level, message) => telemetry.log(level, `clients: ${message}`, {}));
  }

  #urlOf(server: Server): string | undefined {
    const { advertise, address: given = '' } = this.#options;
    const { nodeId, nodes } = this.#runtime.options;
    const [scheme, path] = [server instanceof TlsServer ? 'wss' : 'ws', pathOf(this.#options)];
    const bound = server.address();
    if (advertise !== undefined) return advertisedUrl(advertise, scheme, path);
    if (bound === null || typeof bound === 'string') return undefined;
    // The name that was given, since a certificate may know only that.
    const host = parseAddress(given)?.host ?? bound.address;
    const onRecord =
      parseAddress(nodes.find((node) => node.nodeId === nodeId)?.address ?? '')?.host ?? 'localhost';
    return `${scheme}://${formatAddress({ host: isWildcard(host) ? onRecord : host, port: bound.port })}${path}`;
  }

  #announce(url: string | undefined): void {
    this.url = url;
    if (url !== undefined) this.#runtime.peers.clientUrls.announce(url);
  }
}
