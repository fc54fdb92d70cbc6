/** The errors of calls through a handle. */

import { GaiosError, type ErrorCode, type Outcome } from '@gaios/sm-base';
import { codeOf, type Rejection } from './protocol/rejection.ts';

/** The errors after which another attempt may succeed. A handle tries again until its deadline. */
const TRANSIENT: ReadonlySet<ErrorCode> = new Set([
  'TIMEOUT',
  'NO_QUORUM',
  'UNAVAILABLE',
  'OVERLOADED',
  'NOT_A_MEMBER',
  'NOT_EXECUTED',
  'OUTCOME_UNKNOWN',
  'RESULT_LOST',
] as const);

/** The errors that also pass with time, but of which the caller should know at once. */
const PASSING: ReadonlySet<ErrorCode> = new Set([
  'BACKLOG_FULL',
  'CLOCK_AHEAD',
  'EFFECTS_OFF',
  'GROUP_STALLED',
  'IDEMPOTENCY_KEYS_FULL',
  'NO_SPACE',
  'NOT_DEPLOYED',
  'SLOT_CONFLICT',
] as const);

export const isTransient = (error: unknown): boolean =>
  error instanceof GaiosError && TRANSIENT.has(error.code);

/** Whether a node has refused a watcher because it has too many. */
export const isBeyondLimit = (error: unknown): boolean =>
  error instanceof GaiosError && 'watchersMax' in error.facts;

/** The error of every failed call through a handle. It is a `GaiosError`, so it also has `code` and `facts`. */
export class CallError extends GaiosError {
  /** Whether the command has changed the state. For views and watchers it is `not-executed`. */
  declare readonly outcome: Outcome;
  /** Whether calling again is safe, and may succeed. Never true if the command may have been executed. */
  readonly retryable: boolean;

  /** Takes code, message and facts of `error`. What is no `GaiosError` is a failure of the way to the node. */
  constructor(error: unknown, outcome: Outcome) {
    const { code, message, facts, cause } =
      error instanceof GaiosError ? error : new GaiosError('UNAVAILABLE', undefined, { cause: error });
    super(code, message, { facts, outcome, cause });
    this.retryable = outcome === 'not-executed' && (TRANSIENT.has(code) || PASSING.has(code));
  }
}

/** Marks a `RejectionError`. The symbol is registered, so that another copy of this package recognizes the error. */
export const REJECTION_ERROR = Symbol.for('gaios.rejectionError');

/**
 * What a handle throws if the handler has thrown `reject(code, details)`. A handle of `throwing` also throws it if the
 * handler has returned the rejection. It is not a `CallError`, so your own codes never mix with the codes of Gaios. Test for it with `isRejectionError`.
 */
export class RejectionError extends Error {
  override readonly name = 'RejectionError';
  /** The code that the handler has passed to `reject`. */
  readonly code: string;
  /** The details that the handler has passed to `reject`. */
  readonly details: unknown;

  constructor(member: string, rejection: Pick<Rejection, 'code' | 'details'>) {
    super(`${member} was rejected with ${codeOf(rejection)}`);
    this.code = rejection.code;
    this.details = rejection.details;
    Object.defineProperty(this, REJECTION_ERROR, { value: true });
  }
}
