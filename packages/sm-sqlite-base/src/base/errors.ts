/** Converts errors of SQLite, the file system and the user's code to `GaiosError`. */

import { types } from 'node:util';
import { GaiosError, InvariantViolation, type ErrorCode } from '@gaios/sm-base';

export type Facts = Readonly<Record<string, unknown>>;

/** Errors are recognized by `code`, not by class: an addon that is loaded twice throws the class of its first load. */
export const codeOf = (error: unknown): string => {
  const code: unknown = typeof error === 'object' && error !== null ? Reflect.get(error, 'code') : undefined;
  return typeof code === 'string' ? code : 'unknown';
};

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** The code for an error of the disk or the database file; undefined for other errors. */
const storageCodeOf = (code: string): ErrorCode | undefined => {
  // A full-text index that does not match its table, or an R-tree that is changed while it is read. The SQL causes these.
  if (/^SQLITE_(CORRUPT|LOCKED)_VTAB$/.test(code)) return undefined;
  if (/^(SQLITE_FULL|ENOSPC|EDQUOT)$/.test(code)) return 'STORAGE_FULL';
  if (/^SQLITE_(BUSY|LOCKED)/.test(code)) return 'STORAGE_LOCKED';
  // SQLite also reports this if it could not read the file, so the database may be intact (damage.ts).
  if (code === 'SQLITE_CORRUPT') return 'STORAGE_IO';
  if (/^SQLITE_(CORRUPT|NOTADB|FORMAT)/.test(code)) return 'STORAGE_DAMAGED';
  if (/^(SQLITE_(IOERR|CANTOPEN|READONLY|NOMEM|PERM|PROTOCOL)|E[A-Z]+$)/.test(code)) return 'STORAGE_IO';
  return undefined;
};

/** Whether the disk, the database file or the memory caused the error of a statement, and not the SQL. */
export const isOfStorage = (error: unknown): boolean => {
  const code = codeOf(error);
  return code.startsWith('SQLITE_') && storageCodeOf(code) !== undefined;
};

/** Whether damage to a database may have caused this error, or one of its causes. Only an examination can tell. */
export const isSignOfDamage = (error: unknown): boolean =>
  /^(SQLITE_(CORRUPT|NOTADB|FORMAT|IOERR_(SHORT_)?READ|CANTOPEN|READONLY$)|STORAGE_DAMAGED|ENOENT)/.test(
    codeOf(error),
  ) ||
  (error instanceof GaiosError && isSignOfDamage(error.cause));

/** The code of the error that a `GaiosError` was made from. */
export const firstCodeOf = (error: unknown): string =>
  error instanceof GaiosError && error.cause !== undefined ? firstCodeOf(error.cause) : codeOf(error);

/**
 * Turns what better-sqlite3 throws into a real `Error` of the same class. Its `SqliteError` only imitates an `Error`,
 * so Node.js and Gaios would not show its stack. This also adds a code to the error for a lack of memory to bind a
 * value, which has only a message.
 */
export const toNativeError = (error: unknown): unknown => {
  const code = codeOf(error);
  if (types.isNativeError(error))
    return code === 'unknown' && error.message === 'Out of memory'
      ? Object.assign(error, { code: 'SQLITE_NOMEM' })
      : error;
  if (!code.startsWith('SQLITE_')) return error;
  const { message, stack } = error as Error;
  const native = Object.assign(new Error(message), { code, stack });
  return Object.setPrototypeOf(native, Object.getPrototypeOf(error) as object);
};

/** Converts an error. The code is `otherwise` unless the disk or the database file caused the error. */
export const toGaiosError = (error: unknown, otherwise: ErrorCode, facts: Facts): Error => {
  if (error instanceof GaiosError || error instanceof InvariantViolation) return error;
  const code = codeOf(error);
  const detail = code === 'unknown' ? messageOf(error) : `${messageOf(error)} (${code})`;
  return new GaiosError(storageCodeOf(code) ?? otherwise, detail, {
    facts: { ...facts, cause: code },
    cause: error,
  });
};

/** Begins the stack at the caller. A stack has ten frames, and the user's line must be among them. */
export const withShortStack = (error: unknown): unknown => {
  if (types.isNativeError(error) && Object.isExtensible(error))
    Error.captureStackTrace(error, withShortStack);
  return error;
};

/** The error for a write that has stored no byte, and for which the system has given no reason. */
export const nothingWritten = (path: string): GaiosError =>
  new GaiosError(
    'STORAGE_IO',
    `the file system accepted no bytes for ${path}: check the disk and its free space`,
    { facts: { path } },
  );

export const isLackOfRoom = (error: unknown): boolean =>
  codeOf(error) === 'STORAGE_FULL' || storageCodeOf(firstCodeOf(error)) === 'STORAGE_FULL';
