/**
 * `@gaios/client-base` in Node.js: a client that calls only `StateMachine`s. This entry is only for the workspace. Users get
 * `gaios/client`, which adds the handles of typed machines.
 */

import { Handles } from '@gaios/handles/internal';
import { connectBase, type Addresses, type BaseClient } from './client.ts';
import { nodePorts } from './node-ports.ts';
import type { ConnectOptions } from './types.ts';

export { CallError } from '@gaios/handles/internal';

/** Connects to a cluster. It takes the options of `connect` from `gaios/client`, and rejects with the same errors. */
export const connect = async (addresses: Addresses, options: ConnectOptions = {}): Promise<BaseClient> =>
  (await connectBase(Handles, { ports: nodePorts }, addresses, options)).client;
