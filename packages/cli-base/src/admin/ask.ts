/** Asks several nodes: all of them, or one after the other until one answers. */

import type { GroupStatus } from 'gaios/engine';
import { CliError, TooOldError } from '../failure.ts';
import type { AdminClient } from './client.ts';

export type Heard<T> =
  | { readonly client: AdminClient; readonly answer: T }
  | { readonly client: AdminClient; readonly error: CliError };

/** Returns the answer or the error of each node. */
export const askEach = <T>(
  clients: readonly AdminClient[],
  ask: (client: AdminClient) => Promise<T>,
): Promise<readonly Heard<T>[]> =>
  Promise.all(
    clients.map(async (client): Promise<Heard<T>> => {
      try {
        return { client, answer: await ask(client) };
      } catch (error) {
        if (error instanceof CliError) return { client, error };
        throw error;
      }
    }),
  );

/** Asks each node, as `askEach` does, and demands at least one answer. @throws CliError if no node answers */
export const askAll = async <T>(
  clients: readonly AdminClient[],
  ask: (client: AdminClient) => Promise<T>,
): Promise<readonly Heard<T>[]> => {
  const heard = await askEach(clients, ask);
  if (heard.every((each) => 'error' in each)) throw heard[0]?.error ?? new CliError('no node was asked');
  return heard;
};

export const answersOf = <T>(heard: readonly Heard<T>[]): T[] =>
  heard.flatMap((each) => ('answer' in each ? [each.answer] : []));

export const errorsOf = (heard: readonly Heard<unknown>[]): CliError[] =>
  heard.flatMap((each) => ('error' in each ? each.error : []));

/** Whether the node could make a change in the group, according to its last status. */
export const serves = ({ knownStatus }: AdminClient, group: number): boolean =>
  knownStatus?.state === 'running' &&
  knownStatus.groups.some((each) => each.groupIdx === group && isServing(each));

const isServing = ({ state, leader, quorumWaitsFor }: GroupStatus): boolean =>
  state === 'running' && leader !== 0 && quorumWaitsFor === undefined;

/**
 * Puts first the nodes that can serve the group, and last those that have not answered. Without `group`, it goes by
 * group 0, and then by all others. Equal nodes keep their order.
 */
export const ableFirst = (clients: readonly AdminClient[], group?: number): AdminClient[] => {
  const rankOf = (client: AdminClient): number => {
    const groups = client.knownStatus?.groups;
    if (groups === undefined) return 4;
    if (!serves(client, group ?? 0)) return groups.some(({ groupIdx }) => groupIdx === (group ?? 0)) ? 2 : 3;
    return group !== undefined || groups.every(isServing) ? 0 : 1;
  };
  return clients.toSorted((a, b) => rankOf(a) - rankOf(b));
};

/** Errors of a node that did nothing because it cannot serve the request; another node may. */
const ASK_ANOTHER = new Set(['NOT_A_MEMBER', 'CLOSED']);

/** Returns the answer of the first node that can serve the request. @throws CliError of the last node if none can */
export const askFirst = async <T>(
  clients: readonly AdminClient[],
  ask: (client: AdminClient) => Promise<T>,
): Promise<T> => {
  let last: CliError | undefined;
  for (const client of clients) {
    try {
      return await ask(client);
    } catch (error) {
      if (!(error instanceof CliError) || !isForAnother(error)) throw error;
      // That a node has to be upgraded says more than that a later one is down.
      if (!(last instanceof TooOldError && error.exit === 'unreachable')) last = error;
    }
  }
  throw last ?? new CliError('no node was asked');
};

const isForAnother = (error: CliError): boolean =>
  error.exit === 'unreachable' || error instanceof TooOldError || ASK_ANOTHER.has(error.code ?? '');
