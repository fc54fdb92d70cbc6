/** The answers of the admin port, as JSON. */

import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { reasonOf, reasonWithoutValues } from '@gaios/engine/internal';

export interface Answer<Body = unknown> {
  readonly code: number;
  readonly body: Body;
  /** The content type of a body that is text already. Default: the body is encoded as JSON. */
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export type Failure = { readonly error: string };

export const failure = (code: number, error: string): Answer<Failure> => ({
  code,
  body: { error },
});

/** The HTTP status for each error code. All others are failures of the node: 500. */
const statusOf: Partial<Record<ErrorCode, number>> = {
  INVALID_OPTIONS: 400,
  INVALID_ARGUMENT: 400,
  INVALID_NODE_ID: 400,
  INVALID_ADDRESS: 400,
  NO_VOTERS: 400,
  NOT_QUERYABLE: 400,
  UNKNOWN_GROUP: 404,
  UNKNOWN_MEMBER: 404,
  UNKNOWN_NAME: 404,
  UNKNOWN_STATE_MACHINE: 404,
  CHECKPOINT_NOT_FOUND: 404,
  REPLICA_DIFFERS: 409,
  DUPLICATE_MEMBER: 409,
  ADDRESS_IN_USE: 409,
  LAST_VOTER: 409,
  LEARNER_BEHIND: 409,
  VERSION_CONFLICT: 409,
  CHANGE_UNDER_WAY: 409,
  NOTHING_UNDER_WAY: 409,
  QUORUM_AT_RISK: 409,
  MASTER_NOT_USED: 409,
  NOT_DEPLOYED: 409,
  MACHINE_MIGRATION_FAILED: 409,
  NOT_MASTER: 409,
  NOT_A_MEMBER: 409,
  TRANSFER_FAILED: 409,
  OVERLOADED: 503,
  NO_QUORUM: 503,
  CLOSED: 503,
  GROUP_STOPPED: 503,
  GROUP_STALLED: 503,
  PURGE_INCOMPLETE: 503,
  ABORTED: 503,
  TIMEOUT: 504,
};

/** Answers every failure in the same form. An error that is no `GaiosError` is a bug, and only its message is sent. */
export const errorAnswer = (error: unknown): Answer =>
  error instanceof GaiosError
    ? { code: statusOf[error.code] ?? 500, body: { error: wireError(error) } }
    : failure(500, reasonOf(error));

/** For whoever may not see values: the error of a stalled group quotes what its state machine has thrown. */
export const withoutValues = (error: unknown): Error => {
  if (!(error instanceof GaiosError)) return new Error(reasonOf(error));
  // It quotes only the request.
  if (error.code === 'INVALID_ARGUMENT') return error;
  const { code, facts, outcome } = error;
  return new GaiosError(code, reasonWithoutValues(error), { facts, ...(outcome && { outcome }) });
};

export interface WireError {
  readonly code?: ErrorCode;
  readonly message: string;
  readonly facts?: Readonly<Record<string, unknown>>;
  readonly outcome?: string;
}

export const wireError = (error: unknown): WireError => {
  if (!(error instanceof GaiosError)) return { message: reasonOf(error) };
  const { code, message, facts, outcome } = error;
  return { code, message, facts, ...(outcome === undefined ? {} : { outcome }) };
};

/** The type of a value after `toJson`. A field `error` of unknown type holds what was thrown. */
export type Json<T> = T extends GaiosError
  ? WireError
  : T extends object
    ? { readonly [K in keyof T]: [K, unknown] extends ['error', T[K]] ? WireError : Json<T[K]> }
    : T;

/** Deeper than every answer, and less deep than what `parseJson` of a client accepts. */
const DEPTH_MAX = 24;

/**
 * Encodes errors as everywhere else. JSON has no infinity, so a number that is infinite, since it is not known, becomes
 * null.
 *
 * Never throws, although the facts of an error may be anything that a machine has put there. A bigint becomes text, and
 * what is too deep, contains itself or cannot be read is left out.
 */
export const toJson = (value: unknown): string => JSON.stringify(plain(value, []));

const LEFT_OUT = '(left out)';

const plain = (value: unknown, within: unknown[]): unknown => {
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'function') return undefined;
  if (typeof value !== 'object' || value === null) return value;
  if (within.length >= DEPTH_MAX || within.includes(value)) return LEFT_OUT;
  within.push(value);
  try {
    if (Array.isArray(value)) return value.map((each) => plain(each, within));
    if ('toJSON' in value && typeof value.toJSON === 'function') return plain(value.toJSON(), within);
    const fields: Record<string, unknown> = { ...(value instanceof GaiosError ? wireError(value) : value) };
    for (const name of Object.keys(fields)) fields[name] = plain(fields[name], within);
    return fields;
  } catch {
    return LEFT_OUT;
  } finally {
    within.pop();
  }
};
