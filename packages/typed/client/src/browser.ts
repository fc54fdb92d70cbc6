/** `@gaios/client` as bundlers resolve it for a browser: the same exports, without `ws` or a module of Node. */

import { browserPorts, type Addresses, type ConnectOptions } from '@gaios/client-base/internal';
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

/** Connects to a cluster, like `connect` in Node.js. An address may also be a path on the server of the page. */
export const connect = (addresses: Addresses, options: ConnectOptions = {}): Promise<Client> => {
  const { location } = globalThis as { readonly location?: { readonly href: string } };
  return connectOn({ ports: browserPorts, page: location?.href }, addresses, options);
};
