/**
 * Finds the queries that a handler has built with `gaios/drizzle`, and has then forgotten to run. Such a write does nothing,
 * and such a read is an object that counts as true.
 */

import { types } from 'node:util';
import { invalid, isRejection } from '@gaios/handles/internal';
import { noteQuery, running, type BuiltQuery } from '@gaios/sm-base/internal';
import type { Observer } from '../replica/rules.ts';

export const asOldEntry = <T>(clusterVersion: 1 | 2, execute: () => T): T => {
  noteQuery.isOldEntry = clusterVersion === 1;
  noteQuery.keepsDigits = false;
  try {
    return execute();
  } finally {
    noteQuery.isOldEntry = false;
    noteQuery.keepsDigits = true;
  }
};

/** Runs a handler, and then gives `found` each of its queries that should have run. `found` may throw. */
export const watchingQueries = <T>(handler: () => T, found: (query: BuiltQuery) => void): T => {
  const outer = running.handler;
  const own: NonNullable<typeof outer> = (running.handler = {});
  let result: T;
  try {
    result = handler();
  } catch (thrown) {
    if (own.unused !== undefined && isRejection(thrown)) report(own.unused, thrown, found);
    throw thrown;
  } finally {
    running.handler = outer;
  }
  // An async handler fails with better advice.
  if (own.unused !== undefined && !types.isPromise(result)) report(own.unused, result, found);
  return result;
};

const report = (unused: Set<BuiltQuery>, outcome: unknown, found: (query: BuiltQuery) => void): void => {
  for (const query of unused)
    if (query.kind === 'subquery' && isIn(outcome, query.built)) found({ ...query, kind: 'read' });
    // A rejection would have undone the write. But it may rest on a read that only looked true.
    else if (query.kind !== 'write' || !isRejection(outcome)) found(query);
};

/** Looks one level deep. A query further down fails the call too, when the result is encoded. */
const isIn = (result: unknown, built: object | undefined): boolean =>
  typeof result === 'object' &&
  result !== null &&
  built !== undefined &&
  (result === built || (!ArrayBuffer.isView(result) && Object.values(result).includes(built)));

/**
 * Handles a query that `watchingQueries` has found not to be run: fails the call if it may, and otherwise warns.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const failOrWarn = (
  query: BuiltQuery,
  mayFail: boolean,
  { warned }: Pick<Observer, 'warned'>,
): void => {
  if (mayFail && query.kind !== 'subquery') throw invalid(query.explain());
  warned?.({ message: query.explain() });
};
