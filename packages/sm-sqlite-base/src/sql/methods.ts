/** The ways to run a compiled statement. Markers before its parameters choose the form of the result. */

import type Database from 'better-sqlite3';

import { AS_ARRAYS, type Row, type RunResult, type SqlValue } from '../base/machine-database.ts';
import { AS_BIGINTS } from '../base/safe-integers.ts';
import { withCountedNames } from './drawn-names.ts';

export type Method<T> = (statement: Database.Statement, parameters: readonly unknown[]) => T;

/** `pluck` gives the first column of a row, and `raw` an array. Without a mode, a row is an object. */
type Mode = 'pluck' | 'raw' | undefined;
const MODE = Symbol('mode');

/** A statement keeps its mode for its next run, since setting and resetting it takes as long as a lookup by key. */
const inMode = (statement: Database.Statement & { [MODE]?: Mode }, mode: Mode): Database.Statement => {
  const present = statement[MODE];
  if (mode === present) return statement;
  if (present !== undefined) statement[present](false);
  if (mode !== undefined) statement[mode](true);
  statement[MODE] = mode;
  return statement;
};

/** Without the check of the length, V8 discards the optimized code of its callers again and again. */
export const isMarked = (parameters: readonly unknown[], marker: symbol): boolean =>
  parameters.length > 0 && parameters[0] === marker;

const methodOf =
  <T>(execute: Method<T>): Method<T> =>
  (statement, parameters) => {
    if (!isMarked(parameters, AS_BIGINTS)) return execute(statement, parameters);
    statement.safeIntegers();
    try {
      return execute(statement, parameters.slice(1));
    } finally {
      statement.safeIntegers(false);
    }
  };

/** `named` gives the result with the same names of columns on every replica. */
const queryOf = <T>(execute: Method<T>, named: (statement: Database.Statement, result: T) => T): Method<T> =>
  methodOf((statement, parameters) =>
    isMarked(parameters, AS_ARRAYS)
      ? execute(inMode(statement, 'raw'), parameters.slice(1))
      : named(statement, execute(inMode(statement, undefined), parameters)),
  );

export const runOnly: Method<RunResult> = methodOf((statement, parameters) => statement.run(...parameters));

export const allRows: Method<Row[]> = queryOf(
  (statement, parameters) => statement.all(...parameters) as Row[],
  withCountedNames,
);

export const firstRow: Method<Row | undefined> = queryOf(
  (statement, parameters) => statement.get(...parameters) as Row | undefined,
  (statement, row) => row && withCountedNames(statement, [row])[0],
);

/** Does not use a `Row`, because objects list a column called `1` first and merge columns with the same name. */
export const firstColumn: Method<SqlValue | undefined> = methodOf(
  (statement, parameters) => inMode(statement, 'pluck').get(...parameters) as SqlValue | undefined,
);
