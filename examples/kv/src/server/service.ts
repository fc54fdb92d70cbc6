/** The front end of a node: the RESP port and the admin port. Tests pass a fake `NodeApi`. */

import type { NodeApi } from 'gaios';

import { AdminServer, type AdminOptions } from './admin.ts';
import { commandTable } from '../commands/commands.ts';
import { DRAIN_MS_MAX, OPERATION_BYTES_MAX, REQUESTS_BYTES_MAX } from '../resp/limits.ts';
import { LINEARIZABLE, type ReadLevel } from '../store/read-level.ts';
import { RespServer } from './resp-server.ts';
import { Store } from '../store/store.ts';

export interface ServiceOptions {
  readonly node: NodeApi;
  readonly groupCount: number;
  /** 0: any free port. */
  readonly respPort: number;
  readonly adminPort: number;
  readonly timeoutMs: number;
  /** The default read level of connections. Default: linearizable. */
  readonly readLevel?: ReadLevel;
  /** Whether the node may answer reads by its lease. Default: true. */
  readonly leaseReads?: boolean;
  /** Memory for the requests of all connections together, bytes. Default: `REQUESTS_BYTES_MAX`. */
  readonly requestsBytesMax?: number;
  readonly metrics: AdminOptions['metrics'];
  /** A monotonic clock, ms. */
  readonly now: () => number;
}

export interface Service {
  readonly respPort: number;
  readonly adminPort: number;
  readonly resp: RespServer;
  /** Waits until the running commands are answered, then closes both ports. Does not stop the node. */
  stop(): Promise<void>;
}

/** @throws StartupError that names a busy port. Then neither port is open. */
export const startService = async (options: ServiceOptions): Promise<Service> => {
  const { node, groupCount, now, timeoutMs, requestsBytesMax = REQUESTS_BYTES_MAX } = options;
  const { readLevel = LINEARIZABLE, leaseReads = true } = options;
  const store = new Store({ node, groupCount, timeoutMs, now });
  const bounds = { startedAtMs: now(), operationBytesMax: OPERATION_BYTES_MAX };
  const context = { node, store, now, readLevel, leaseReads, ...bounds };
  const resp = new RespServer({
    port: options.respPort,
    commands: commandTable(),
    requestsBytesMax,
    context,
  });
  const admin = new AdminServer({ port: options.adminPort, node, metrics: options.metrics });
  const adminPort = await admin.listen();
  let respPort: number;
  try {
    respPort = await resp.listen();
  } catch (error) {
    await admin.close();
    throw error;
  }
  const stop = async (): Promise<void> => {
    await resp.close(DRAIN_MS_MAX);
    await admin.close();
  };
  return { respPort, adminPort, resp, stop };
};
