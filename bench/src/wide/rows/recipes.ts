/** The map, queues, locks and elections on one node, beside one Redis. `pnpm bench jobs` compares three replicas. */

import { equal } from 'node:assert/strict';
import {
  Election,
  LockMachine,
  Locks,
  MapMachine,
  Queue,
  QueueMachine,
  ReplicatedMap,
  type Caller,
  type Lock,
} from '@gaios/recipes';
import { requireFrom } from '../../harness/programs.ts';
import { redisClient, startRedis, type RedisClient } from '../../peers/redis.ts';
import type { BullMq } from '../../jobs/queues.ts';
import { bare, bareInterfaces, syncedLog } from '../bare.ts';
import { interfaces, throughEach, type Call } from '../interfaces.ts';
import { clientOf, startNode, type Served } from '../nodes.ts';
import type { Baseline, Row, Work } from '../row.ts';
import { inFlight, warmUp, type Scene } from '../scene.ts';

type Via = keyof typeof interfaces;

const CALLERS = { handle: 200, client: 200, http: 50, command: 1 };
const SIZES = { handle: 1_000, client: 1_000, http: 300, command: 1 };
const WORKERS = 50;

const serve = (scene: Scene): Promise<Served> =>
  startNode(scene, () => ({
    stateMachines: () => [new MapMachine(), new QueueMachine(), new LockMachine()],
  }));

const callerOf = async (scene: Scene, served: Served, via: Via): Promise<Caller> =>
  via === 'client' ? clientOf(scene, served.address) : served.node;

const textsOf = (scene: Scene, length: number): string[] =>
  Array.from({ length: scene.size }, () => scene.text(length));

const redisPort = async (scene: Scene): Promise<number> => {
  const { servers, port } = await startRedis(scene.peers.redis!, scene.path());
  scene.adopt(servers);
  return port;
};

const inRedis = (prepare: (scene: Scene, redis: RedisClient) => Work | Promise<Work>): Baseline => ({
  name: 'Redis',
  needs: ['redis', 'bullmq'],
  prepare: async (scene) => {
    const redis = redisClient(scene.peers.bullmq!, await redisPort(scene));
    scene.defer(() => redis.disconnect());
    await redis.call('PING');
    return prepare(scene, redis);
  },
});

/** For a run without Redis: one bare call for each item, which is synced to a file unless it only reads. */
const bareCalls = (via: Via, { callers = CALLERS[via], writes = true } = {}): Baseline[] =>
  bare(`${writes ? 'synced file' : 'echo'}${bareInterfaces[via].suffix}`, async (scene) => {
    const call = await bareInterfaces[via].open(scene, writes ? syncedLog(scene) : (text: string) => text);
    const texts = textsOf(scene, 100);
    await warmUp(scene, via, callers, () => call('', texts[0]));
    return () => inFlight(scene.size, callers, (at) => call('', texts[at]));
  });

/** The command starts a process for each call, which is no work for Redis to be compared with. */
const baselinesOf = (via: Via, redis: Baseline, bareOnes = bareCalls(via)): Baseline[] =>
  via === 'command' ? bareOnes : [redis, ...bareOnes];

// The map

interface Keys {
  set(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
}

const keysThrough = async (scene: Scene, served: Served, via: Via): Promise<Keys> => {
  if (via === 'command')
    return {
      set: (key, value) => scene.gaios(['map', 'set', key, JSON.stringify(value)], served.variables),
      get: async (key) => JSON.parse(await scene.gaios(['map', 'get', key], served.variables)) as unknown,
    };
  if (via === 'http') {
    const call: Call = interfaces.http(scene, served, MapMachine);
    return {
      set: (key, value) => call('set', { key, value }),
      get: async (key) => ((await call('get', { key })) as { value: unknown }).value,
    };
  }
  const map = new ReplicatedMap(await callerOf(scene, served, via));
  return { set: (key, value) => map.set(key, value), get: async (key) => (await map.get(key))?.value };
};

const keysIn = (redis: RedisClient): Keys => ({
  set: (key, value) => redis.call('SET', key, value),
  get: (key) => redis.call('GET', key),
});

const setting = async (scene: Scene, via: Via, keys: Keys, count: () => Promise<unknown>): Promise<Work> => {
  const [names, values] = [textsOf(scene, 16), textsOf(scene, 100)];
  const warm = await warmUp(scene, via, CALLERS[via], () => keys.set(scene.text(16), values[0]!));
  return {
    run: () => inFlight(scene.size, CALLERS[via], (at) => keys.set(names[at]!, values[at]!)),
    check: async () => equal(await count(), warm + scene.size),
  };
};

const settingKeys = async (scene: Scene, via: Via): Promise<Work> => {
  const served = await serve(scene);
  const map = new ReplicatedMap(served.node);
  await map.usage();
  return setting(scene, via, await keysThrough(scene, served, via), async () => (await map.usage()).keys);
};

const getting = async (scene: Scene, via: Via, filler: Keys, keys: Keys): Promise<Work> => {
  const [names, values] = [textsOf(scene, 16), textsOf(scene, 100)];
  await inFlight(scene.size, 200, (at) => filler.set(names[at]!, values[at]!));
  await warmUp(scene, via, CALLERS[via], () => keys.get(names[0]!));
  let right = 0;
  const get = async (at: number): Promise<void> => {
    if ((await keys.get(names[at]!)) === values[at]) right++;
  };
  return { run: () => inFlight(scene.size, CALLERS[via], get), check: () => equal(right, scene.size) };
};

const mapRows = [
  ...throughEach(SIZES, (via) => ({
    id: 'map/set',
    item: 'call',
    prepare: (scene) => settingKeys(scene, via),
    baselines: baselinesOf(
      via,
      inRedis((scene, redis) => setting(scene, via, keysIn(redis), () => redis.call('DBSIZE'))),
    ),
  })),
  ...throughEach(SIZES, (via) => ({
    id: 'map/get',
    item: 'call',
    prepare: async (scene) => {
      const served = await serve(scene);
      const filler = await keysThrough(scene, served, 'handle');
      return getting(scene, via, filler, await keysThrough(scene, served, via));
    },
    baselines: baselinesOf(
      via,
      inRedis((scene, redis) => getting(scene, via, keysIn(redis), keysIn(redis))),
      bareCalls(via, { writes: false }),
    ),
  })),
];

// Queues

const adding = async (
  scene: Scene,
  via: Via,
  add: (body: string) => unknown,
  count: () => Promise<unknown>,
): Promise<Work> => {
  const bodies = textsOf(scene, 100);
  const warm = await warmUp(scene, via, CALLERS[via], () => add(bodies[0]!));
  return {
    run: () => inFlight(scene.size, CALLERS[via], (at) => add(bodies[at]!)),
    check: async () => equal(await count(), warm + scene.size),
  };
};

const addThrough = async (scene: Scene, served: Served, via: Via): Promise<(body: string) => unknown> => {
  if (via === 'command')
    return (body) => scene.gaios(['queue', 'add', 'jobs', JSON.stringify(body)], served.variables);
  if (via === 'http') {
    const call: Call = interfaces.http(scene, served, QueueMachine);
    return (body) => call('add', { queue: 'jobs', body });
  }
  const queue = new Queue(await callerOf(scene, served, via), 'jobs');
  return (body) => queue.add(body);
};

/** Adds the jobs, and ends when the workers have had them all. `startWorkers` gets their handler. */
const working = async (
  scene: Scene,
  add: (body: string) => unknown,
  startWorkers: (handle: (body: string) => void) => unknown,
): Promise<Work> => {
  const bodies = textsOf(scene, 100);
  const open = new Set(bodies);
  let [handled, finish] = [0, (): void => {}];
  const finished = new Promise<void>((resolve) => (finish = resolve));
  await startWorkers((body) => {
    handled++;
    if (open.delete(body) && open.size === 0) finish();
  });
  return {
    run: () => Promise.all([inFlight(scene.size, WORKERS, (at) => add(bodies[at]!)), finished]),
    check: () => equal(handled, scene.size),
  };
};

const bullMq: Baseline = {
  name: 'BullMQ',
  needs: ['redis', 'bullmq'],
  prepare: async (scene) => {
    const { Queue: Jobs, Worker } = requireFrom(scene.peers.bullmq!)('bullmq') as BullMq;
    const connection = { host: '127.0.0.1', port: await redisPort(scene) };
    const queue = new Jobs('jobs', { connection, defaultJobOptions: { removeOnComplete: true } });
    scene.defer(() => queue.close());
    return working(
      scene,
      (body) => queue.add('job', body),
      (handle) => {
        const options = { connection, concurrency: WORKERS };
        const worker = new Worker('jobs', ({ data }) => Promise.resolve(handle(data)), options);
        scene.defer(() => worker.close());
        return worker.waitUntilReady();
      },
    );
  },
};

const queueRows = [
  ...throughEach(SIZES, (via) => ({
    id: 'queue/add',
    item: 'job',
    prepare: async (scene) => {
      const served = await serve(scene);
      const ready = async (): Promise<number> => (await new Queue(served.node, 'jobs').counts()).ready;
      await ready();
      return adding(scene, via, await addThrough(scene, served, via), ready);
    },
    baselines: baselinesOf(
      via,
      inRedis((scene, redis) =>
        adding(
          scene,
          via,
          (body) => redis.call('LPUSH', 'jobs', body),
          () => redis.call('LLEN', 'jobs'),
        ),
      ),
    ),
  })),
  ...throughEach({ handle: 300, client: 300 }, (via) => ({
    id: 'queue/work',
    item: 'job',
    prepare: async (scene) => {
      const queue = new Queue<string>(await callerOf(scene, await serve(scene), via), 'jobs');
      await queue.counts();
      // The work ends when its node or client closes.
      const startWorkers = (handle: (body: string) => void): void =>
        void queue.work(({ body }) => handle(body), { concurrency: WORKERS });
      return working(scene, (body) => queue.add(body), startWorkers);
    },
    baselines: [bullMq, ...bareCalls(via, { callers: WORKERS })],
  })),
];

// Locks and elections

/** All callers wait at once, and each gives up what it has got. Checks that one holds it at a time, with a higher token. */
const handingOver = (scene: Scene, acquire: (at: number) => Promise<Lock>): Work => {
  let [last, inOrder] = [0n, 0];
  const hold = async (at: number): Promise<void> => {
    const lock = await acquire(at);
    if (lock.token > last) inOrder++;
    last = lock.token;
    await lock.release();
  };
  return { run: () => inFlight(scene.size, scene.size, hold), check: () => equal(inOrder, scene.size) };
};

/** Takes and releases a lock in Redis, which has no waiters. */
const lockingInRedis = (callers: number): Baseline =>
  inRedis((scene, redis) => {
    let released = 0;
    const hold = async (_: number, caller: number): Promise<void> => {
      await redis.call('SET', `lock-${caller}`, 'holder', 'NX', 'PX', 10_000);
      if ((await redis.call('DEL', `lock-${caller}`)) === 1) released++;
    };
    return { run: () => inFlight(scene.size, callers, hold), check: () => equal(released, scene.size) };
  });

const lockRows = [
  ...throughEach({ handle: 300, client: 300, command: 1 }, (via) => ({
    id: 'lock/free',
    item: 'lock',
    prepare: async (scene) => {
      const served = await serve(scene);
      const locks = new Locks(await callerOf(scene, served, via));
      await locks.usage();
      const names = textsOf(scene, 16);
      await warmUp(scene, via, CALLERS[via], async () => (await locks.acquire(scene.text(16))).release());
      let held = 0;
      const hold = async (at: number): Promise<void> => {
        if (via === 'command') await scene.gaios(['lock', names[at]!, '--', 'true'], served.variables);
        else await (await locks.acquire(names[at]!)).release();
        held++;
      };
      return {
        run: () => inFlight(scene.size, CALLERS[via], hold),
        check: async () => equal(`${held} ${(await locks.list()).locks.length}`, `${scene.size} 0`),
      };
    },
    baselines: baselinesOf(via, lockingInRedis(CALLERS[via])),
  })),
  ...throughEach({ handle: 50, client: 50 }, (via) => ({
    id: 'lock/contended',
    item: 'hand-over',
    prepare: async (scene) => {
      const locks = new Locks(await callerOf(scene, await serve(scene), via));
      await locks.usage();
      return handingOver(scene, () => locks.acquire('lock'));
    },
    baselines: [lockingInRedis(1), ...bareCalls(via, { callers: 1 })],
  })),
  ...throughEach({ handle: 50, client: 50 }, (via) => ({
    id: 'election',
    item: 'leader',
    prepare: async (scene) => {
      const election = new Election(await callerOf(scene, await serve(scene), via), 'leader');
      await election.leader();
      return handingOver(scene, (at) => election.campaign(at));
    },
    baselines: [lockingInRedis(1), ...bareCalls(via, { callers: 1 })],
  })),
];

export const rows: Row[] = [...mapRows, ...queueRows, ...lockRows];
