/** The callers of the rows `jobs/add/…`, `jobs/set/…` and `jobs/set100/…`: one process with one client, the same for Gaios and for Redis. */

import { randomBytes } from 'node:crypto';
import { connect } from '@gaios/client';
import { Queue, Queues, ReplicatedMap } from '@gaios/recipes/client';
import { checkExecuted, runLoad, runWrites, type LoadOptions } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';
import { TOKEN } from '../harness/work-dir.ts';
import { redisClient } from '../peers/redis.ts';

type Target =
  | { readonly system: 'Gaios'; readonly address: string }
  | { readonly system: 'Redis'; readonly port: number; readonly packages: string };

interface Store {
  set(key: string): Promise<unknown>;
  /** Sets all keys with one command. */
  setMany(keys: readonly string[]): Promise<unknown>;
  /** The number of keys that were set so far. */
  sets(): Promise<number>;
  add(): Promise<unknown>;
  /** Empties the queue, and resolves with the number of jobs that it had. */
  purge(): Promise<number>;
}

const TEXT = randomBytes(50).toString('hex');
const KEYS = 10_000;
const KEYS_AT_ONCE = 100;
/** A turn of a fast computer may add more than a queue takes by default. */
const ROOM = { jobs: 4_000_000, bytes: 2 ** 31 };

const toGaios = async (address: string): Promise<Store> => {
  const client = await connect(address, { token: TOKEN, timeoutMs: 60_000 });
  const [map, queue] = [new ReplicatedMap(client), new Queue(client, 'jobs')];
  const { jobs, bytes } = ROOM;
  await new Queues(client).setLimits({
    jobsMax: jobs,
    queueJobsMax: jobs,
    bytesMax: bytes,
    queueBytesMax: bytes,
  });
  let counts = 0;
  return {
    set: (key) => map.set(key, TEXT),
    setMany: (keys) => map.transaction({ changes: keys.map((key) => ({ type: 'set', key, value: TEXT })) }),
    // Each set takes the next version.
    sets: async () => (await map.set('count', 0)) - ++counts,
    add: () => queue.add(TEXT),
    purge: () => queue.purge(),
  };
};

const toRedis = (port: number, packages: string): Store => {
  const redis = redisClient(packages, port);
  return {
    set: (key) => redis.call('SET', key, TEXT),
    setMany: (keys) => redis.call('MSET', ...keys.flatMap((key) => [key, TEXT])),
    sets: async () => {
      const stats = String(await redis.call('INFO', 'commandstats'));
      const callsOf = (name: string): number =>
        Number(new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(stats)?.[1] ?? 0);
      return callsOf('set') + KEYS_AT_ONCE * callsOf('mset');
    },
    add: () => redis.call('LPUSH', 'jobs', TEXT),
    purge: async () => {
      const count = Number(await redis.call('LLEN', 'jobs'));
      await redis.call('DEL', 'jobs');
      return count;
    },
  };
};

let store: Store;

const randomKey = (): string => `key-${Math.floor(Math.random() * KEYS)}`;

serveChild({
  start: async (target: Target) => {
    store = target.system === 'Gaios' ? await toGaios(target.address) : toRedis(target.port, target.packages);
  },
  load: async ({ work, ...options }: LoadOptions & { readonly work: 'set' | 'setMany' | 'add' }) => {
    if (work === 'set')
      return runWrites(
        () => store.set(randomKey()),
        () => store.sets(),
        options,
      );
    if (work === 'setMany')
      return runWrites(
        () => store.setMany(Array.from({ length: KEYS_AT_ONCE }, randomKey)),
        async () => Math.floor((await store.sets()) / KEYS_AT_ONCE),
        options,
      );
    const result = await runLoad(() => store.add(), options);
    checkExecuted(result, await store.purge());
    return result;
  },
});
