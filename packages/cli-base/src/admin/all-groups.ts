/** Makes a request in every group of the cluster, although a node runs only some groups, or cannot serve some now. */

import { CliError } from '../failure.ts';
import { ableFirst, askFirst, serves } from './ask.ts';
import type { AdminClient } from './client.ts';
import type { Cluster } from './cluster.ts';

interface End {
  readonly groupIdx: number;
}

export interface Failed extends End {
  readonly error: { readonly code?: string; readonly message: string; readonly facts?: CliError['facts'] };
}

/** Asks a node about one group, or without `group` about all that it runs. */
export type Ask<A> = (client: AdminClient, group?: number) => Promise<A>;

/** How many groups are asked for at the same time. */
const AT_ONCE = 16;

/**
 * Asks one of `clients` for all its groups, since a node knows in which order they may change. Then asks other nodes for
 * each of `groupIdxs` that the first could not serve. `unreached` has those that no named node runs.
 */
export const askAllGroups = async <A extends { readonly groups: readonly End[] }>(
  clients: readonly AdminClient[],
  cluster: Cluster,
  groupIdxs: readonly number[],
  ask: Ask<A>,
): Promise<{ answer: A; groups: (A['groups'][number] | Failed)[]; unreached: number[] }> => {
  const [first, answer] = await askFirst(
    ableFirst(clients),
    async (client) => [client, await ask(client)] as const,
  );
  const ends = new Map<number, A['groups'][number] | Failed>(answer.groups.map((end) => [end.groupIdx, end]));
  const runners = (group: number): AdminClient[] =>
    cluster.nodes.flatMap(({ client, status }) =>
      status.groups.some(({ groupIdx }) => groupIdx === group) ? client : [],
    );
  const isLeft = (group: number): boolean => {
    const end = ends.get(group);
    if (end === undefined || ('error' in end && end.error.code === 'STILL_A_MEMBER')) return true;
    return !('changed' in end) && !serves(first, group) && runners(group).some((each) => serves(each, group));
  };
  const askOther = async (group: number): Promise<void> => {
    try {
      const { groups } = await askFirst(ableFirst(runners(group), group), (client) => ask(client, group));
      for (const end of groups) ends.set(group, end);
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const { code, message, facts } = error;
      ends.set(group, { groupIdx: group, error: { ...(code && { code }), message, facts } });
    }
  };
  const left = groupIdxs.filter((group) => isLeft(group) && runners(group).length > 0);
  const others = left.filter((group) => group !== 0);
  for (let from = 0; from < others.length; from += AT_ONCE)
    await Promise.all(others.slice(from, from + AT_ONCE).map(askOther));
  // A node leaves group 0 last.
  if (left.includes(0)) await askOther(0);
  return {
    answer,
    groups: [...ends.values()].toSorted((a, b) => a.groupIdx - b.groupIdx),
    unreached: groupIdxs.filter((group) => !ends.has(group)),
  };
};

/**
 * Makes a query for one group, or for all. The other nodes then complete the answer of the first. It lacks the groups
 * that none of them can show.
 */
export const listGroups = async <A extends { readonly groups: readonly End[] }>(
  clients: readonly AdminClient[],
  only: number | undefined,
  get: (client: AdminClient, query: string) => Promise<A>,
): Promise<A> => {
  const ask = (client: AdminClient): Promise<A> => get(client, only === undefined ? '' : `group=${only}`);
  const [first, answer] = await askFirst(
    ableFirst(clients, only),
    async (client) => [client, await ask(client)] as const,
  );
  if (only !== undefined) return answer;
  const ends = new Map(answer.groups.map((end) => [end.groupIdx, { client: first, end }]));
  const isBetter = (client: AdminClient, group: number): boolean => {
    const known = ends.get(group);
    return known === undefined || (serves(client, group) && !serves(known.client, group));
  };
  for (const client of clients) {
    if (!client.knownStatus?.groups.some(({ groupIdx }) => client !== first && isBetter(client, groupIdx)))
      continue;
    for (const end of (await ask(client).catch(() => undefined))?.groups ?? [])
      if (isBetter(client, end.groupIdx)) ends.set(end.groupIdx, { client, end });
  }
  const groups = Array.from(ends.values(), ({ end }) => end).toSorted((a, b) => a.groupIdx - b.groupIdx);
  return { ...answer, groups };
};
