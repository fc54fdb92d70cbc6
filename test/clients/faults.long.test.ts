/**
 * The recipes in real processes, while nodes and clients are killed, paused and silently cut off. A fault lasts until
 * the clients have made progress in spite of it, so a busy machine only makes the test longer. Needs a build.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { connect, type Client } from '../../packages/typed/client/src/index.ts';
import { Locks, Queue, ReplicatedMap } from '../../packages/typed/recipes/src/client.ts';
import {
  callsOf,
  exactlyOnce,
  holdsOf,
  linearizability,
  mutualExclusion,
  noGap,
  noJobLost,
  ofKind,
  type Line,
} from './checks.ts';
import { Cluster, NODE_IDS } from './cluster.ts';

const cluster = new Cluster();
const { lines } = cluster;
let observer: Client;
const now = () => Number(process.hrtime.bigint() / 1000n);

/** Waits until each client has called, held the lock and watched, and some jobs were taken. */
const progress = async (clients = cluster.clients) => {
  const start = lines.length;
  await cluster.until(`${clients.join()} make progress`, () => {
    const fresh = lines.slice(start);
    const count = (client: string, kind: string) =>
      ofKind(fresh, kind).filter((line) => line.client === client).length;
    const isBusy = (client: string) =>
      count(client, 'return') >= 30 && count(client, 'held') >= 4 && count(client, 'event') >= 30;
    return clients.every(isBusy) && ofKind(fresh, 'took').length >= 5;
  });
};

const printed = async (what: string, isIt: (line: Line) => boolean, start = lines.length) =>
  cluster.until(what, () => lines.slice(start).some(isIt));

/** Makes a client sit on the lock and on a job. */
const occupy = async (client: string) => {
  const start = lines.length;
  cluster.order(client, 'job');
  cluster.order(client, 'lock');
  for (const kind of ['took', 'held'])
    await printed(`${client} keeps what it ${kind}`, (line) => line.kind === kind && line.keeps, start);
};

const lockIsLost = (start: number) => printed('the lock is lost', ({ kind }) => kind === 'lost', start);

const faults: Record<string, (leader: number, client: string) => Promise<unknown>> = {
  'the leader is killed': async (leader) => {
    await cluster.kill(leader);
    await progress();
    cluster.startNode(leader);
  },
  'the leader is paused': async (leader) => {
    cluster.signal(leader, 'SIGSTOP');
    await progress();
    cluster.signal(leader, 'SIGCONT');
  },
  'the leader is cut off from the clients': async (leader) => {
    cluster.cutFromClients(leader);
    await progress();
    cluster.heal();
  },
  'the leader is cut off from its peers': async (leader) => {
    cluster.cutFromPeers(leader);
    await progress();
    cluster.heal();
  },
  'the leader is cut off from everybody': async (leader) => {
    cluster.cutFromClients(leader);
    cluster.cutFromPeers(leader);
    await progress();
    cluster.heal();
  },
  'a holder is paused': async (_, client) => {
    const start = lines.length;
    await occupy(client);
    cluster.signal(client, 'SIGSTOP');
    await progress(cluster.clients.filter((other) => other !== client));
    cluster.signal(client, 'SIGCONT');
    await lockIsLost(start);
  },
  'a holder is killed': async (_, client) => {
    await occupy(client);
    await cluster.kill(client);
    cluster.startClient();
  },
  'a holder reaches no node': async (_, client) => {
    const start = lines.length;
    await occupy(client);
    for (const nodeId of NODE_IDS) cluster.cutFromClients(nodeId);
    // Only the test's own client gets past the proxies, so it is the next holder.
    const lock = await new Locks(observer).acquire('lock', { timeoutMs: 60_000 });
    const since = now();
    if (lock.isHeld())
      lines.push({ kind: 'held', client: 'test', token: String(lock.token), since, until: since });
    await lock.release();
    await lockIsLost(start);
    cluster.heal();
  },
  'all nodes are killed': async () => {
    await Promise.all(NODE_IDS.map((nodeId) => cluster.kill(nodeId)));
    for (const nodeId of NODE_IDS) cluster.startNode(nodeId);
  },
};

/** The test's own client sees both feeds from their first event on. It begins at the nodes' own ports. */
const observe = async () => {
  const addresses = [...cluster.endpoints.values()].map(({ clientPort }) => `127.0.0.1:${clientPort}`);
  observer = await connect(addresses, { timeoutMs: 60_000 });
  const [map, queue] = [new ReplicatedMap(observer), new Queue(observer, 'jobs')];
  const record = async (feed: string, events: AsyncIterable<object>) => {
    for await (const seen of events) lines.push({ kind: 'event', client: 'test', feed, ...seen });
  };
  // A watcher that fails never reaches the end of its feed, which the test waits for.
  record('map', map.watch('', { after: (await map.range('')).cursor })).catch(() => {});
  record('queue', queue.watch({ after: (await queue.counts()).cursor })).catch(() => {});
  return { map, queue };
};

beforeAll(async () => {
  await cluster.start();
  const { map, queue } = await observe();
  for (let count = 0; count < 3; count++) cluster.startClient();
  await progress();
  for (const [name, fault] of Object.entries(faults)) {
    const leader = await cluster.leader();
    try {
      await fault(leader, cluster.clients[0]);
      await progress();
    } catch (cause) {
      throw new Error(`when ${name}: ${String(cause)}`, { cause });
    }
  }
  for (const client of cluster.clients) cluster.order(client, 'stop');
  await cluster.until('the clients stop', () => ofKind(lines, 'stopped').length === cluster.clients.length);
  for (let counts = await queue.counts(); counts.ready + counts.taken > 0; counts = await queue.counts())
    await sleep(100);
  for (const { cursor } of [await map.range('none'), await queue.counts()])
    for (const client of ['test', ...cluster.clients])
      await printed(
        `${client} has seen ${cursor}`,
        (line) => line.client === client && line.cursor === cursor,
        0,
      );
}, 600_000);

afterAll(async () => {
  await observer?.close();
  await cluster.close();
});

test('enough of everything has happened', () => {
  const calls = callsOf(lines);
  const count = (op: string, outcome = 'executed') =>
    calls.filter((call) => call.op === op && call.outcome === outcome).length;
  for (const op of ['get', 'set', 'compareAndSet', 'delete', 'add', 'finish'])
    expect(count(op)).toBeGreaterThan(30);
  expect(calls.some(({ op, outcome }) => op !== 'get' && outcome === 'unknown')).toBe(true);
  expect(
    calls.some(({ op, outcome, result }) => op === 'compareAndSet' && outcome === 'executed' && !result),
  ).toBe(true);
  expect(holdsOf(lines).length).toBeGreaterThan(30);
  expect(ofKind(lines, 'took').filter(({ attempt }) => attempt > 1).length).toBeGreaterThanOrEqual(3);
  for (const side of ['peers', 'clients'] as const)
    expect([...cluster.endpoints.values()].some((each) => each[side].heldCount > 0)).toBe(true);
});

/** Returns the history without the lines that match, or with them changed. */
const doctored = (isIt: (line: Line) => boolean, changes?: Line) =>
  lines.flatMap((line) => (isIt(line) ? (changes ? [{ ...line, ...changes }] : []) : [line]));
const acknowledged = (op: string) =>
  callsOf(lines).find((call) => call.op === op && call.outcome === 'executed')!;

/** A read that returns a value which an acknowledged write had replaced before the read began. */
const staleRead = () => {
  const sets = callsOf(lines).filter(({ op, outcome }) => op === 'set' && outcome === 'executed');
  const next = (old: Line) => sets.find(({ key, at }) => key === old.key && at > old.returnedAt);
  const old = sets.find(next)!;
  const at = next(old)!.returnedAt;
  return [
    ...lines,
    { kind: 'call', id: 'stale', op: 'get', key: old.key, at: at + 1 },
    { kind: 'return', id: 'stale', result: { value: old.id }, at: at + 2 },
  ];
};

const repeatedWrite = () => {
  const event = { type: 'set', value: acknowledged('set').id, version: 1e9 };
  return [...lines, { kind: 'event', client: 'test', feed: 'map', event }];
};

const longerHold = () => {
  const [first, second] = holdsOf(lines);
  return doctored((line) => line === first, { until: second.since + 1 });
};

const lowerToken = () => {
  const last = holdsOf(lines).at(-1);
  return doctored((line) => line === last, { token: '1' });
};

const lostJob = () => {
  const { result } = acknowledged('add');
  return doctored(({ feed, event }) => feed === 'queue' && event.id === result);
};

const skippedEvent = () => {
  const skipped = lines.filter(({ client, feed }) => client === 'c2' && feed === 'queue')[5];
  return doctored((line) => line === skipped);
};

describe.each([
  ['the map is linearizable', linearizability, [staleRead]],
  ['every acknowledged command ran exactly once', exactlyOnce, [repeatedWrite]],
  ['holders of the lock do not overlap, and tokens grow', mutualExclusion, [longerHold, lowerToken]],
  ['no job is lost', noJobLost, [lostJob]],
  ['watchers see no gap', noGap, [skippedEvent]],
])('%s', (_, check, forgeries) => {
  test('in what happened', () => expect(check(lines)).toEqual([]));
  test('but not in a doctored history', () => {
    for (const forge of forgeries) expect(check(forge())).toHaveLength(1);
  });
});
