/** Asks several nodes: all of them, or one after the other until one answers. */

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
