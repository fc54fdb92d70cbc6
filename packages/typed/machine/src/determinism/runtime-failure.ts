/**
 * An error of the runtime while Gaios prepares a handler, as when its hooks are missing or its globals are frozen. Another
 * replica runs the same handler without that error, so the error must stall this replica, and never become a verdict.
 */

import { GaiosError } from '@gaios/sm-base';

/** A handler can throw an error with the same class and code, but cannot add it to this set. */
const failures = new WeakSet<object>();

export const runtimeFailure = (cause: unknown): GaiosError => {
  const detail = `this process cannot run the handlers of a machine: ${String(cause)}`;
  const failure = new GaiosError('UNSUPPORTED_RUNTIME', detail, { cause });
  failures.add(failure);
  return failure;
};

export const throwIfRuntimeFailure = (thrown: unknown): void => {
  if (failures.has(thrown as object)) throw thrown;
};
