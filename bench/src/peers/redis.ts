/** Redis on loopback. It syncs each write before it answers, and evicts nothing, as BullMQ requires. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { requireFrom } from '../harness/programs.ts';
import { freePorts } from '../harness/work-dir.ts';
import { Servers } from './servers.ts';

export interface RedisClient {
  call(command: string, ...given: (string | number)[]): Promise<unknown>;
  disconnect(): void;
}

/** ioredis with its default options, from the folder in which the user has installed it. */
export const redisClient = (packages: string, port: number): RedisClient =>
  new (requireFrom(packages)('ioredis') as new (port: number, host: string) => RedisClient)(
    port,
    '127.0.0.1',
  );

/** `port` is that of the primary. Replicas sync each write, too, but the primary answers without waiting for them. */
export const startRedis = async (
  program: string,
  parentFolder: string,
  replicas = 0,
): Promise<{ servers: Servers; port: number }> => {
  const servers = new Servers(parentFolder);
  const ports = await freePorts(1 + replicas);
  const [primary = 0] = ports;
  for (const port of ports) {
    const dir = join(servers.folder, String(port));
    mkdirSync(dir);
    const flags = {
      bind: '127.0.0.1',
      port,
      dir,
      appendonly: 'yes',
      appendfsync: 'always',
      'maxmemory-policy': 'noeviction',
      // The append-only file has everything, so snapshots would only cost time.
      save: '',
      'repl-diskless-sync-delay': 0,
    };
    const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, String(value)]);
    const isPrimary = port === primary;
    let said = '';
    servers
      .spawn(program, isPrimary ? args : [...args, '--replicaof', '127.0.0.1', String(primary)])
      .stdout.on('data', (text: Buffer) => void (said += text.toString()));
    const ready = isPrimary ? 'Ready to accept connections' : 'sync: Finished with success';
    await servers.until(`Redis says "${ready}"`, () => Promise.resolve(said.includes(ready)));
  }
  return { servers, port: primary };
};
