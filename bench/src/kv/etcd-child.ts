/**
 * The client of etcd, in its own process. At ten thousand requests a second it uses a good part of a core, so etcd may
 * be somewhat faster than these rows say.
 */

import { runLoad, type LoadOptions, type LoadResult } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';
import { EtcdClient } from '../peers/etcd-client.ts';

export interface EtcdLoad extends LoadOptions {
  readonly url: string;
  readonly command: 'put' | 'get';
}

/** As many connections as etcd's benchmark tools in Debian use for many clients. */
const CONNECTIONS = 8;
const KEYS = 100_000;
const VALUE = Buffer.alloc(100, 7);

const randomKey = (): string => `key:${String(Math.floor(Math.random() * KEYS)).padStart(12, '0')}`;

const load = async (options: EtcdLoad): Promise<LoadResult> => {
  const length = Math.min(CONNECTIONS, options.clients);
  const connections = Array.from({ length }, () => new EtcdClient(options.url));
  const call = (_: number, client: number): Promise<unknown> => {
    const etcd = connections[client % length]!;
    return options.command === 'put' ? etcd.put(randomKey(), VALUE) : etcd.get(randomKey());
  };
  const result = await runLoad(call, { ...options, pids: [...options.pids, process.pid] });
  for (const connection of connections) connection.close();
  return result;
};

serveChild({ load });
