/** What the tests of `ledgers.mjs` share. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isFree } from '../support/ports.ts';
import { LOCKS, MAP, QUEUES } from './machines-service.ts';
import { until, type Service } from './processes.ts';

export interface Where {
  readonly groupIdx: number;
  readonly smId: number;
}

/** The machines that the tests use. */
export const MACHINES = {
  memory: { groupIdx: 1, smId: 3 },
  sqlite: { groupIdx: 1, smId: 4 },
  locks: { groupIdx: 0, smId: LOCKS },
  queues: { groupIdx: 0, smId: QUEUES },
  map: { groupIdx: 0, smId: MAP },
};
export type Title = keyof typeof MACHINES;
export const TITLES = Object.keys(MACHINES) as Title[];
export const LEDGERS = ['memory', 'sqlite'] as const;

export type Feeds = Record<Title, Where & { readonly after: string }>;

/** Each machine with its present cursor. */
export const feedsOf = async (service: Service): Promise<Feeds> => {
  const views = {
    memory: ['rows'],
    sqlite: ['rows'],
    locks: ['holder', { name: 'any' }],
    queues: ['counts', { queue: 'any' }],
    map: ['range', { prefix: '' }],
  };
  const feedOf = async (title: Title) => {
    const { cursor } = await service.call('use', MACHINES[title], ...views[title]);
    return [title, { ...MACHINES[title], after: cursor }];
  };
  return Object.fromEntries(await Promise.all(TITLES.map(feedOf)));
};

/** All events that a machine has on this node. */
export const eventsOf = async (
  service: Service,
  feed: Feeds[Title],
): Promise<{ cursor: string; text: string }[]> =>
  service.call('feed', feed, feed.after, (await service.call('counts', feed)).events);

export const untilCounts = (service: Service, title: Title, counts: Record<string, number>): Promise<void> =>
  until(`the machine "${title}" holds ${JSON.stringify(counts)}`, async () => {
    const found = await service.call('counts', MACHINES[title]);
    return Object.entries(counts).every(([name, count]) => found[name] === count);
  });

export const upgradeRecipes = async (service: Service): Promise<void> => {
  for (const title of ['locks', 'queues', 'map'] as const) await service.call('upgrade', MACHINES[title]);
};

/** The effects that were performed, each once, in a fixed order. */
export const performedIn = (mailbox: string): string[] =>
  existsSync(mailbox) ? [...new Set(readFileSync(mailbox, 'utf8').split('\n').slice(0, -1))].toSorted() : [];

/** The lines that the effects of these rows leave in a mailbox. */
export const effectsOf = (rows: readonly string[]): string[] =>
  rows
    .flatMap((row) => {
      const [, id, data, effectId] =
        /^Object\("settled": (".*?"), "nowMs": \d+, "data": (.*), "effectId": "(.*)"\)$/.exec(row) ?? [];
      return id === undefined
        ? []
        : JSON.stringify({ effectId, payload: `Object("id": ${id}, "data": ${data})` });
    })
    .toSorted();

/** The counts and the views of all machines on this node, after two rounds of `ledgers-archive.ts`. */
export const survey = async (service: Service): Promise<Record<string, unknown>> => {
  const found: Record<string, unknown> = {};
  const show = async (title: Title, view: string, ...argument: object[]) => {
    found[`${title}.${view} ${JSON.stringify(argument)}`] = await service.call(
      'show',
      MACHINES[title],
      view,
      ...argument,
    );
  };
  for (const title of TITLES) found[title] = await service.call('counts', MACHINES[title]);
  for (const title of LEDGERS) await show(title, 'rows');
  for (const name of ['round 1', 'round 2']) {
    await show('locks', 'holder', { name });
    await show('queues', 'counts', { queue: name });
    await show('queues', 'deadLetters', { queue: name });
    await show('map', 'range', { prefix: name });
  }
  return found;
};

export const SECRET = 'not a secret at all';
export const MEMBERS = [1, 2, 3];
/** The members' addresses are in their logs, so they cannot be drawn. */
const FIRST_PORT = 23_201;

/** The options of the three nodes of an archive. Waits until their ports are free. */
export const memberOptions = async (folder: string): Promise<object[]> => {
  const ports = MEMBERS.map((_, index) => FIRST_PORT + index);
  await until(`the ports ${ports.join(', ')} are free`, async () =>
    (await Promise.all(ports.map(isFree))).every(Boolean),
  );
  const nodes = MEMBERS.map((nodeId, index) => ({ nodeId, address: `127.0.0.1:${ports[index]}` }));
  const common = { nodes, groupCount: 2, secret: SECRET, timeoutMs: 60_000, hasLedgers: true };
  return MEMBERS.map((nodeId) => ({ nodeId, dataDir: join(folder, `node-${nodeId}`), ...common }));
};
