/** What all kinds of handlers have in common. */

import { GaiosError, printable } from '@gaios/sm-base';
import { isRejection, type Reply } from '@gaios/handles/internal';
import { statusReply } from './replies.ts';

/** @throws GaiosError INVALID_ARGUMENT if the handler has returned a promise */
export const synchronous = (result: unknown): unknown => {
  if (!isThenable(result)) return result;
  result.then(undefined, () => {});
  const advice = 'toSQL' in result ? '; end a query of Drizzle with .run(), .all(), .get() or .sync()' : '';
  throw new GaiosError(
    'INVALID_ARGUMENT',
    `a handler must be synchronous, but it returned a promise${advice}`,
  );
};

const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';

export const reasonOf = (thrown: unknown): string => {
  if (isRejection(thrown)) return `reject('${printable(thrown.code)}') must be returned, and not thrown`;
  const message =
    typeof thrown === 'string' ? thrown : (thrown as Partial<Error> | null | undefined)?.message;
  return typeof message === 'string' ? printable(message) : 'a value that is not an Error';
};

/** The reply of an entry, from those of its commands. */
export const replyOfAll = (replies: readonly Reply[]): Reply =>
  replies.length === 1 ? (replies[0] as Reply) : { replies, ...statusReply('result') };
