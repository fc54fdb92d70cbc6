/** The client as users see it: handles over a remote service. */

import type {
  CleanUp,
  KeyedHandle,
  KeyedHandleOptions,
  ScanOptions,
  SlotResult,
  StateMachineHandle,
  StateMachineHandleOptions,
  Timing,
} from '@gaios/handles/internal';
import type { Handles, HandlesParts } from '@gaios/handles/internal';
import { GaiosError, type KeyedSmId, type KeyedTypes } from '@gaios/sm-base';
import type { TypedSmId } from '@gaios/sm-base/internal';
import { checkOptions, urlsOf } from './options.ts';
import { RemoteService } from './remote-service.ts';
import { Tokens } from './tokens.ts';
import type { ClientPorts, ClientTls, ConnectOptions } from './types.ts';

const TIMEOUT_MS = 10_000;
/** The default for calls to a node that may be at a breakpoint. */
const DEBUGGED_TIMEOUT_MS = 3_600_000;
/** How long `close` waits for the calls under way, ms. */
const DRAIN_MS = 5_000;

/** Compilers use the second for `await using` in browsers that lack the first. */
const dispose: typeof Symbol.asyncDispose = Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose');

/** `host:port` or a URL of the client port of any node, or several of them. */
export type Addresses = string | URL | readonly (string | URL)[];

/** What a client can do without typed machines. */
export interface BaseClient {
  /** The client's clock, and how far the cluster's clocks may be off. The recipes use it to count a time to live. */
  readonly timing: Timing;
  /**
   * Returns a handle for a `StateMachine`, which the nodes must list in `clients.expose`. An `SmId` gives the handle
   * the types of its class. A class with `static groups` needs a `key` or a `groupIdx`.
   * @throws GaiosError INVALID_ARGUMENT
   */
  stateMachine<R = unknown, Q = unknown, A = unknown>(
    smId: TypedSmId<R, never, Q, A>,
    options?: StateMachineHandleOptions,
  ): StateMachineHandle<R, Q, A>;
  /**
   * Returns a handle for one key of a `KeyedStateMachine`: `client.keyed<Fleet>(1, 'acme')`. Handles are cheap, so make
   * one wherever you need it. The nodes must list the `smId` in `clients.expose`.
   * @throws GaiosError INVALID_ARGUMENT
   */
  keyed<M extends KeyedTypes = KeyedTypes>(
    smId: KeyedSmId<M>,
    key: string,
    options?: KeyedHandleOptions,
  ): KeyedHandle<M>;
  /**
   * Yields each key of a `KeyedStateMachine` once, in no fixed order, also while keys move. A key that is added or deleted
   * meanwhile may be listed or not. The iterator rejects as that of `scanSlots` does.
   */
  listKeys(smId: number, options?: ScanOptions): AsyncIterableIterator<string>;
  /**
   * Runs `query` once for each slot of a `StateMachine` with `exportSlot`, and yields the results in no fixed order. It asks
   * each group once where it can, and follows slots that move. Each result is linearizable, but the scan is no snapshot. The
   * iterator rejects as a handle's `read` does.
   * @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE, VALUE_TOO_LARGE
   */
  scanSlots<R = unknown, Q = unknown, A = unknown>(
    smId: TypedSmId<R, never, Q, A>,
    query: NoInfer<Q>,
    options?: ScanOptions,
  ): AsyncIterableIterator<SlotResult<A>>;
  /**
   * Registers a function that `close` calls first and waits for. Calls still work meanwhile, so the function can release
   * what the client holds. Its errors are ignored. Returns a function that unregisters it.
   */
  onClose(cleanUp: CleanUp): () => void;
  /**
   * Disconnects. The functions of `onClose` and the calls under way get five seconds. The remaining calls and all
   * watchers then end with CLOSED. Never rejects.
   */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** What differs between Node.js and a browser. */
export interface Platform {
  readonly ports: (tls: ClientTls | undefined) => ClientPorts;
  readonly page?: string | undefined;
}

/**
 * Connects to a cluster. `Class` is `Handles`, or a subclass that adds the handles of another kind of machine. The result has
 * the object of that class, so that the caller can add those handles to the client.
 */
export const connectBase = async <H extends Handles>(
  Class: new (parts: HandlesParts) => H,
  platform: Platform,
  addresses: Addresses,
  options: ConnectOptions,
): Promise<{ readonly client: BaseClient; readonly handles: H }> => {
  checkOptions(options);
  const { token, tls, timeoutMs = TIMEOUT_MS } = options;
  const urls = urlsOf(addresses, tls !== undefined, platform.page);
  const ports = options.ports ?? platform.ports(tls);
  const { clock, random } = ports;
  const service = new RemoteService(urls, new Tokens(token, clock), ports);
  const closed = new GaiosError('CLOSED', 'the client is closed');
  /** By lane. The urgent handles share the one without a name. */
  const others = new Map<string, RemoteService>();
  const laneService = (lane: string): RemoteService => {
    const other = others.get(lane) ?? service.another();
    others.set(lane, other);
    return other;
  };
  const disconnect = (): void => {
    service.close(closed);
    for (const other of others.values()) other.close(closed);
    ports.release?.();
  };
  const { maxClockSkewMs, maxClockDriftPpm } = await service.connect(timeoutMs).catch((error: unknown) => {
    disconnect();
    throw error;
  });
  const groupsOf = (smId: number): number => service.staticGroups.get(smId) ?? 0;
  const handles = new Class({
    service,
    urgentService: () => laneService(''),
    laneService,
    clock,
    timeoutMs: () => options.timeoutMs ?? (service.isDebugged ? DEBUGGED_TIMEOUT_MS : TIMEOUT_MS),
    groupsOf,
    derivesKeys: (smId) => service.derivingKeys.has(smId),
    isOfNode: false,
    refused: () => service.countRefusal(),
    tracing: options.tracing,
  });
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= handles.close(closed, DRAIN_MS).then(disconnect));
  const client: BaseClient = {
    timing: { clock, random, maxClockSkewMs, maxClockDriftPpm },
    stateMachine: (smId: number, where?: object) => handles.stateMachine(smId, where) as never,
    keyed: (smId, key, given) => handles.keyed(smId, key, given) as never,
    listKeys: (smId, given) => handles.listKeys(smId, given),
    scanSlots: (smId: number, query: unknown, given?: object) =>
      handles.scanSlots(smId, query, given) as never,
    onClose: (cleanUp) => handles.onClose(cleanUp),
    close,
    [dispose]: close,
  };
  return { client, handles };
};
