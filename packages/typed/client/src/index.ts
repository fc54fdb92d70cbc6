/** `@gaios/client` in Node.js: calls the machines of a cluster from outside (docs/clients.md). */

import type { Addresses, ConnectOptions } from '@gaios/client-base/internal';
import { nodePorts } from '@gaios/client-base/node/internal';
import { connectOn, type Client } from './client.ts';

export {
  CallError,
  isRejection,
  RejectionError,
  type CleanUp,
  type HandleOptions,
  type HandleProposeOptions,
  type KeyedHandle,
  type KeyedHandleOptions,
  type LiveOptions,
  type MachineCallOptions,
  type OpenTelemetryApi,
  type Rejection,
  type ScanOptions,
  type SlotResult,
  type StateMachineHandle,
  type StateMachineHandleOptions,
  type Timing,
  type ViewOptions,
} from '@gaios/handles/internal';
export {
  isRejectionError,
  throwing,
  type AllGroupsHandle,
  type FeedOptions,
  type GroupResult,
  type Handle,
  type KeylessMachine,
  type RejectionErrorOf,
  type StrictClass,
  type ThrowingHandle,
  type WatchedEvent,
  type WatchOptions,
} from '@gaios/machine/caller';
export type { FrameHandlers, FrameSocket } from '@gaios/proto/client';
export { GaiosError, type SmId } from '@gaios/sm-base';
export { bounded, type Consistency } from '@gaios/sm-base/internal';
export type { Addresses, ClientPorts, ClientTls, ConnectOptions } from '@gaios/client-base/internal';
export type { Client } from './client.ts';

/**
 * Connects to a cluster. Resolves when one node has accepted the client, which then learns the other nodes from it.
 * Rejects with UNAVAILABLE if no node answers within `timeoutMs`, with UNAUTHENTICATED or CONNECTION_REFUSED if a node
 * refuses the client, and with INVALID_ADDRESS or INVALID_OPTIONS.
 */
export const connect = (addresses: Addresses, options: ConnectOptions = {}): Promise<Client> =>
  connectOn({ ports: nodePorts }, addresses, options);
