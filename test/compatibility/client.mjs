/**
 * A client that was written against 0.2.0, and runs unchanged on any build: `client.mjs CHECKOUT OPTIONS`. It uses the
 * ledgers and all recipes at once, and records what it is told (`clients.ts`). No call may fail, whatever the nodes do.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { answerParent } from './parent.mjs';
import { sent, shown } from './values.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { name, addresses, feeds, token } = JSON.parse(optionsJson);

const load = (path) => import(pathToFileURL(join(checkout, 'packages', path)).href);
const { connect, isRejection } = await load('client/dist/index.js');
const { Election, Locks, Queue, ReplicatedMap } = await load('recipes/dist/client.js');

/** Longer than any outage, so that nothing runs out. */
const LONG_MS = 120_000;
const PAUSE_MS = 150;

const client = await connect(addresses, { token, timeoutMs: LONG_MS });
const [map, locks, queue] = [new ReplicatedMap(client), new Locks(client), new Queue(client, 'jobs')];

const record = { name, steps: {}, feeds: {}, bookings: { memory: [], sqlite: [] } };
Object.assign(record, { increments: [], grants: [], added: [], taken: [] });

/** The ledger in memory is found by a key of group 1, and the other by the index. */
const ledgers = {
  memory: client.machine(feeds.memory.smId, { key: 'a', groups: 2 }),
  sqlite: client.machine(feeds.sqlite.smId, { groupIdx: feeds.sqlite.groupIdx }),
};

/** Three calls are under way together, and must keep their order. */
const bookIn = (ledger) => async (step) => {
  const book = async (number) => {
    const [id, isRefused] = [`${name} ${number}`, number % 7 === 0];
    const reply = await ledgers[ledger].book({ id, data: sent(number), inMs: 300 * (number % 3), isRefused });
    const { position, row } = isRejection(reply) ? reply.details : reply;
    return { number, code: reply.code, position, text: shown(row) };
  };
  record.bookings[ledger].push(...(await Promise.all([0, 1, 2].map((index) => book(3 * step + index)))));
};

const increment = async (step) => {
  await map.set(`brief/${name} ${step}`, sent(step), { ttlMs: 300 });
  const { value = 0, version = 0 } = (await map.get('counter')) ?? {};
  const next = await map.compareAndSet('counter', version, value + 1);
  if (next !== undefined) record.increments.push({ value: value + 1, version: next });
};

const hold = async () => {
  const lock = await locks.acquire('lock', { ttlMs: LONG_MS, value: name });
  // All processes of a machine share this clock.
  const since = process.hrtime.bigint();
  const holder = await locks.holder('lock');
  record.grants.push({ token: lock.token, name, holder, since, until: process.hrtime.bigint() });
  await lock.release();
};

/** Each client takes as many jobs as it adds, though not the same ones. */
const work = async (step) => {
  const id = await queue.add(sent(step), { delayMs: 50 * (step % 2) });
  record.added.push({ id, number: step });
  const job = await queue.take({ visibilityMs: LONG_MS });
  record.taken.push({
    id: job.id,
    attempt: job.attempt,
    text: shown(job.body),
    isFinished: await job.finish(),
  });
};

let isStopped = false;
/** Each loop waits at this step, so that a slow run does not write more than a fast one. */
const limits = {};
const repeat = async ([title, body]) => {
  for (record.steps[title] = 0; ; await sleep(PAUSE_MS)) {
    if (isStopped) return;
    if (record.steps[title] >= (limits[title] ?? 0)) continue;
    await body(record.steps[title]);
    record.steps[title]++;
  }
};

const watch = async ([title, { groupIdx, smId, after }]) => {
  record.feeds[title] = [];
  for await (const { cursor, event } of client.machine(smId, { groupIdx }).watch({ after }))
    record.feeds[title].push({ cursor, event, text: shown(event) });
};

/** It is renewed several times, by nodes of each version. */
const election = new Election(client, `term of ${name}`);
const term = await election.campaign(name, { ttlMs: 30_000 });

for (const feed of Object.entries(feeds)) void watch(feed);
const loops = { memory: bookIn('memory'), sqlite: bookIn('sqlite'), increment, hold, work };
const running = Promise.all(Object.entries(loops).map(repeat));

answerParent({
  allow: (count) => {
    for (const [title, step] of Object.entries(record.steps)) limits[title] = step + count;
  },
  steps: () => record.steps,
  stop: async () => {
    isStopped = true;
    await running;
    record.term = { token: term.token, isHeld: term.isHeld(), leader: await election.leader() };
    await term.release();
  },
  watched: (title) => record.feeds[title].length,
  record: () => record,
});
