/** The front end of a node: the RESP port and the admin port. Tests pass a fake `NodeApi`. */

import type { NodeApi } from 'gaios/engine';

import { AdminServer, type AdminOptions } from './admin.ts';
import { commandTable } from '../commands/commands.ts';
import { DRAIN_MS_MAX, OPERATION_BYTES_MAX, REQUESTS_BYTES_MAX, SWEEP_INTERVAL_MS } from '../resp/limits.ts';
import { HOST } from './listen.ts';
import { checkExposure } from './password.ts';
import { LINEARIZABLE, type ReadLevel } from '../store/read-level.ts';
import { RespServer } from './resp-server.ts';
import { Store } from '../store/store.ts';
import { Sweeper } from '../store/sweeper.ts';

export interface ServiceOptions {
  /** Each of its groups has a machine with the keys, and a `FormatMachine`. */
  readonly node: NodeApi;
  readonly groupCount: number;
  /** 0: any free port. */
  readonly respPort: number;
  readonly adminPort: number;
  /** The address of the RESP port. Default: 127.0.0.1. Beyond loopback it needs `password`. */
  readonly respHost?: string;
  readonly password?: string | undefined;
  readonly timeoutMs: number;
  /** The default read level of connections. Default: linearizable. */
  readonly readLevel?: ReadLevel;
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

/** @throws StartupError for a busy port or a missing password. Then neither port is open. */
export const startService = async (options: ServiceOptions): Promise<Service> => {
  const { node, groupCount, now, timeoutMs, requestsBytesMax = REQUESTS_BYTES_MAX } = options;
  const { readLevel = LINEARIZABLE, respHost = HOST, password } = options;
  checkExposure(respHost, password);
  const store = new Store({ node, groupCount, timeoutMs, now, wallMs: () => Date.now() });
  const bounds = { startedAtMs: now(), operationBytesMax: OPERATION_BYTES_MAX };
  const context = { node, store, now, readLevel, respHost, password, ...bounds };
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
  const sweeper = new Sweeper(node, store);
  const sweeps = setInterval(() => sweeper.tick(), SWEEP_INTERVAL_MS).unref();
  const stop = async (): Promise<void> => {
    clearInterval(sweeps);
    sweeper.stop();
    await resp.close(DRAIN_MS_MAX);
    await admin.close();
  };
  return { respPort, adminPort, resp, stop };
};
