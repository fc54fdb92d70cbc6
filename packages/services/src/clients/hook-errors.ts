/** Tells what an error of `authenticate` or `authorize` means. Its text may quote the client, so a text never gives access. */

import { reasonOf } from '@gaios/engine/internal';

/**
 * The hook could not decide. By code and not by class, since a module may import another copy of Gaios. A wrong guess
 * lets nobody in: it only makes a refused client try again.
 */
const OUTAGES: ReadonlySet<unknown> = new Set([
  // The hook's own word, or a call to a machine that has failed.
  'UNAVAILABLE',
  'NO_QUORUM',
  'TIMEOUT',
  'OVERLOADED',
  'GROUP_STALLED',
  'GROUP_STOPPED',
  'NOT_A_MEMBER',
  'NOT_DEPLOYED',
  'NOT_EXECUTED',
  'OUTCOME_UNKNOWN',
  'NO_SPACE',
  'ABORTED',
  // Sockets, DNS and `fetch`.
  'ECONNREFUSED',
  'ECONNRESET',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'UND_ERR_SOCKET',
  'UND_ERR_CONNECT_TIMEOUT',
  'UND_ERR_HEADERS_TIMEOUT',
  'UND_ERR_BODY_TIMEOUT',
  // The timeout and the cancellation of axios.
  'ECONNABORTED',
  'ERR_CANCELED',
  // jose could not fetch the key set. It has other codes for everything that is wrong with a token.
  'ERR_JOSE_GENERIC',
  'ERR_JWKS_TIMEOUT',
  'ERR_JWKS_INVALID',
]);

/** The names that the web platform gives to a timeout and an abort. Node.js and most libraries use them, too. */
const INTERRUPTIONS: ReadonlySet<unknown> = new Set(['TimeoutError', 'AbortError']);

/** The words for a timeout, except for a session that has timed out. */
const TIMEOUT_WORDS = /(?<!(?:session|idle|inactivity)[ _-]?(?:has )?)timed?[ _-]?out|deadline|abort/i;

/** Also ends a cycle. */
const CAUSES_MAX = 4;

interface Thrown {
  readonly name?: unknown;
  readonly code?: unknown;
  readonly cause?: unknown;
  readonly payload?: { readonly exp?: unknown } | null;
}

const fieldsOf = (error: unknown): Thrown => error ?? {};

/** The error, its cause, and so on. */
export const causesOf = (error: unknown, left = CAUSES_MAX): unknown[] =>
  error === undefined || left === 0 ? [] : [error, ...causesOf(fieldsOf(error).cause, left - 1)];

/** The outermost code counts, so a hook can wrap an outage in a refusal. */
export const isOutage = (error: unknown): boolean => {
  for (const { name, code } of causesOf(error).map(fieldsOf)) {
    if (INTERRUPTIONS.has(name)) return true;
    if (code !== undefined) return OUTAGES.has(code);
  }
  return false;
};

/** Whether the error or a cause speaks of a timeout, and the error does not have the code of a refusal. */
export const readsAsTimeout = (error: unknown): boolean =>
  fieldsOf(error).code !== 'UNAUTHENTICATED' &&
  causesOf(error).some((each) =>
    [fieldsOf(each).name, fieldsOf(each).code, reasonOf(each)].some(
      (text) => typeof text === 'string' && TIMEOUT_WORDS.test(text),
    ),
  );

/** When the token expired, in ms, if jose has refused it for that. jose checks the signature first. */
export const expiryIn = (error: unknown): number | undefined => {
  const { code, payload } = fieldsOf(error);
  return code === 'ERR_JWT_EXPIRED' && typeof payload?.exp === 'number' ? payload.exp * 1000 : undefined;
};
