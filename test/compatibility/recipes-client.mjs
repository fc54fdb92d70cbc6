/**
 * A client of the recipes that runs on any build since 0.11.0: `recipes-client.mjs CHECKOUT OPTIONS`. It holds a lock from its
 * start to its end. Meanwhile it counts in the map, takes turns at another lock, and adds and takes jobs. A failed call ends it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { answerParent } from './parent.mjs';
import { inTypedPackage } from './packages.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { name, addresses } = JSON.parse(optionsJson);

const load = (path) => import(pathToFileURL(inTypedPackage(checkout, path)).href);
const { connect } = await load('client/dist/index.js');
const { Locks, Queue, ReplicatedMap } = await load('recipes/dist/client.js');

/** Longer than any outage, so that nothing runs out. */
const LONG_MS = 120_000;
const PAUSE_MS = 200;

const client = await connect(addresses, { timeoutMs: LONG_MS });
const [map, locks, queue] = [new ReplicatedMap(client), new Locks(client), new Queue(client, name)];
const held = await locks.acquire(`lock of ${name}`, { ttlMs: 30_000 });

const record = { counts: [], tokens: [], jobs: [] };
const step = async () => {
  const { value = 0, version = 0 } = (await map.get(name)) ?? {};
  if ((await map.compareAndSet(name, version, value + 1)) !== undefined) record.counts.push(value + 1);

  const lock = await locks.acquire('shared', { ttlMs: LONG_MS });
  record.tokens.push(lock.token);
  await lock.release();

  await queue.add(value + 1);
  const job = await queue.take({ visibilityMs: LONG_MS });
  if (await job.finish()) record.jobs.push(job.body);
};

let isStopped = false;
const running = (async () => {
  for (; ; await sleep(PAUSE_MS)) {
    await step();
    if (isStopped) return;
  }
})();

answerParent({
  steps: () => record.jobs.length,
  stop: async () => {
    isStopped = true;
    await running;
    const isHeld = held.isHeld() && (await locks.holder(`lock of ${name}`))?.token === held.token;
    return { ...record, isHeld, count: (await map.get(name)).value, left: await queue.counts() };
  },
});
