/**
 * Returns an INTEGER as a bigint if a number would round it. better-sqlite3 offers only bigints for all INTEGERs, which are
 * slower, or numbers for all. So a query runs a second time if its result has a number that may be rounded. That depends only on
 * the result, and so happens on all replicas or on none.
 */

import type Database from 'better-sqlite3';

import type { RunResult } from '../base/machine-database.ts';
import { AS_BIGINTS } from '../base/safe-integers.ts';
import { isMarked, runOnly, type Method } from './methods.ts';

type Fields = Record<string, unknown>;

const INTEGER_MAX = 2 ** 63;
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER);

/** A row, or the array of all rows, but no blob. */
const hasColumns = (result: unknown): result is Fields =>
  typeof result === 'object' && result !== null && !ArrayBuffer.isView(result);

const mayBeRounded = (result: unknown): boolean => {
  if (typeof result === 'number') {
    const size = Math.abs(result);
    return size > Number.MAX_SAFE_INTEGER && size <= INTEGER_MAX;
  }
  if (Array.isArray(result)) return result.some(mayBeRounded);
  if (hasColumns(result)) for (const name in result) if (mayBeRounded(result[name])) return true;
  return false;
};

/** Turns each bigint that a number can hold into that number. */
const narrowed = (result: unknown): unknown => {
  if (typeof result === 'bigint') return result >= -SAFE_MAX && result <= SAFE_MAX ? Number(result) : result;
  if (Array.isArray(result)) return result.map(narrowed);
  if (hasColumns(result)) for (const name of Object.keys(result)) result[name] = narrowed(result[name]);
  return result;
};

const lastRowids = new WeakMap<Database.Database, Database.Statement>();

const lastRowidOf = (database: Database.Database): bigint => {
  if (!lastRowids.has(database))
    lastRowids.set(database, database.prepare('SELECT last_insert_rowid()').pluck().safeIntegers());
  return lastRowids.get(database)!.get() as bigint;
};

/** What `method` returns, with every digit of its INTEGERs. */
export const keepingDigits = <T>(
  method: Method<T>,
  statement: Database.Statement,
  parameters: readonly unknown[],
): T => {
  if (isMarked(parameters, AS_BIGINTS)) return method(statement, parameters);
  if (method === runOnly) {
    const result = method(statement, parameters);
    if (Number.isSafeInteger((result as RunResult).lastInsertRowid)) return result;
    return { ...result, lastInsertRowid: lastRowidOf(statement.database) };
  }
  // A statement with RETURNING cannot run twice.
  if (statement.readonly) {
    const result = method(statement, parameters);
    if (!mayBeRounded(result)) return result;
  }
  return narrowed(method(statement, [AS_BIGINTS, ...parameters])) as T;
};
