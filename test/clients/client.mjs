/**
 * `client.mjs NAME ADDRESS`: uses the map, the lock and the queue at once, and prints what it does (`checks.ts`). The
 * output is synchronous, so a killed client has printed each call that it began.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { CallError, connect } from '../../packages/typed/client/dist/index.js';
import { Locks, Queue, ReplicatedMap } from '../../packages/typed/recipes/dist/client.js';

const [name, address] = process.argv.slice(2);
/** Microseconds on the clock that all processes of a machine share. */
const now = () => Number(process.hrtime.bigint() / 1000n);
const print = (kind, facts) => console.log(JSON.stringify({ kind, client: name, at: now(), ...facts }));
const pick = (...choices) => choices[Math.floor(Math.random() * choices.length)];
const pause = (mostMs) => sleep(Math.random() * mostMs);
let count = 0;
const unique = () => `${name}-${++count}`;

const orders = new Set();
process.on('message', (order) => orders.add(order)).on('disconnect', () => process.exit());

const client = await connect(address, { timeoutMs: 60_000 });
const [map, locks, queue] = [new ReplicatedMap(client), new Locks(client), new Queue(client, 'jobs')];

/** A timeout that is shorter than a fail-over, so that calls end with each outcome. */
const SHORT_MS = 500;

/** Any other error ends the process, and so fails the test. */
const outcomeOf = (error, timeoutMs) => {
  const codes = ['TIMEOUT', 'UNAVAILABLE', 'NO_QUORUM'];
  // A call that has spent most of its time in a fault is refused if the rest is too little (docs/capacity.md).
  if (timeoutMs === SHORT_MS) codes.push('OVERLOADED');
  if (error instanceof CallError && codes.includes(error.code)) return error.outcome;
  throw error;
};

const call = async (facts, send) => {
  const id = unique();
  const timeoutMs = pick(SHORT_MS, 20_000);
  print('call', { id, ...facts });
  try {
    const result = await send(id, { timeoutMs });
    print('return', { id, result });
    return result;
  } catch (error) {
    return print('failure', { id, outcome: outcomeOf(error, timeoutMs) });
  }
};

const useMap = async () => {
  // All clients move on to a new key each second, which keeps the history of a key short.
  const key = String(Math.floor(now() / 1e6));
  const entry = await call({ op: 'get', key }, (_, options) => map.get(key, options));
  const op = pick('set', 'set', 'compareAndSet', 'compareAndSet', 'delete');
  await call({ op, key, expected: entry?.value }, (id, options) => {
    if (op === 'compareAndSet') return map.compareAndSet(key, entry?.version ?? 0, id, options);
    return op === 'set' ? map.set(key, id, options) : map.delete(key, options);
  });
  await pause(150);
};

const useLock = async () => {
  const lock = await locks.acquire('lock', { ttlMs: 3_000 });
  const [token, since] = [String(lock.token), now()];
  const keeps = orders.delete('lock');
  // The time is read before the question, so the lock was held at least until then.
  for (let until = now(); lock.isHeld(); until = now()) {
    print('held', { token, since, until, keeps });
    if (!keeps && until > since + 40_000) break;
    await sleep(20);
  }
  if (keeps) print('lost', { token });
  await lock.release();
};

const produce = async () => {
  await call({ op: 'add' }, (id, options) => queue.add(id, { attemptsMax: 1_000, ...options }));
  await pause(300);
};

const work = async () => {
  const job = await queue.take({ visibilityMs: 2_000 });
  const keeps = orders.delete('job');
  print('took', { job: job.id, body: job.body, attempt: job.attempt, keeps });
  if (!keeps) await call({ op: 'finish', job: job.id }, (_, options) => job.finish(options));
};

const watch = async (feed, events) => {
  for await (const { event, cursor } of events) print('event', { feed, event, cursor });
};

const repeat = async (step, goesOn = () => !orders.has('stop')) => {
  while (goesOn()) await step();
};

void watch('map', map.watch(''));
void watch('queue', queue.watch());
void repeat(work, () => true);
await Promise.all([useMap, useMap, useLock, produce].map((step) => repeat(step)));
print('stopped');
