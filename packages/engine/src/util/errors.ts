/** Helpers for errors that several parts of the runtime report. */

import { GaiosError, InvariantViolation } from '@gaios/sm-base';

/**
 * Returns the text of an error, as the reason why a group or node has stopped. Both the status and error messages use
 * it, so that they agree.
 */
export const reasonOf = (error: unknown): string => {
  if (error instanceof InvariantViolation) return `internal error: ${error.message}`;
  try {
    return String(error instanceof Error ? (error.message as unknown) : error);
  } catch {
    // The conversion to a string can fail, since a machine may throw anything, such as an object without a prototype.
    return 'an error without a message';
  }
};

/** Adds the outcome `not-executed` to an error that occurred before anything was sent. */
export const notExecuted = (error: unknown): unknown => {
  if (!(error instanceof GaiosError) || error.outcome !== undefined) return error;
  const { code, message, facts, cause } = error;
  return new GaiosError(code, message, { facts, outcome: 'not-executed', cause });
};

const CAUSES_MAX = 8;

/**
 * Reads the `stack` of an error and of its causes, so that the error can be kept without holding on to memory. Until
 * `stack` is first read, V8 keeps the stack frames, and with them every object and closure that they used, such as a
 * whole snapshot.
 */
export const withoutFrames = <T>(error: T): T => {
  let each: unknown = error;
  for (let depth = 0; depth < CAUSES_MAX && each instanceof Error; depth++, each = each.cause)
    void each.stack;
  return error;
};

/** The errors for a lack of file descriptors. Only opening a file fails with them. */
export const NO_DESCRIPTOR: readonly unknown[] = ['EMFILE', 'ENFILE'];
/**
 * The error codes that may mean a temporary lack of descriptors or memory. `SQLITE_CANTOPEN` is among them, since
 * SQLite does not say why it cannot open a file.
 */
const SHORTAGES = [...NO_DESCRIPTOR, 'ENOMEM', 'ENOBUFS', 'EAGAIN', 'SQLITE_CANTOPEN', 'SQLITE_NOMEM'];

/** Whether the error, or one of its causes, is a lack of descriptors or memory that may pass. */
export const isShortage = (error: unknown, codes: readonly unknown[] = SHORTAGES, depth = 0): boolean => {
  const { code, cause } = (error ?? {}) as { readonly code?: unknown; readonly cause?: unknown };
  const systemCode = error instanceof GaiosError ? error.facts['systemCode'] : code;
  return codes.includes(systemCode) || (depth < CAUSES_MAX && isShortage(cause, codes, depth + 1));
};

export const isLackOfRoom = (error: unknown): boolean =>
  error instanceof GaiosError && error.code === 'STORAGE_FULL';
