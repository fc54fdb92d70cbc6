/**
 * better-sqlite3 binds every number as a REAL, so 8 becomes '8.0' in a TEXT column. Databases from before revision 2 hold
 * such values, and their lookups must go on finding them. So only a database that began later binds whole numbers as
 * INTEGER, and it records that for good.
 */

import type { MachineDatabase, SqlParameters } from '../base/machine-database.ts';
import { hasStrictTables, SqliteStore } from './sqlite-store.ts';

const TABLE = 'sqlite';
const KEY = 'bindsIntegers';

export const recordIntegerBinding = (own: MachineDatabase): void =>
  new SqliteStore(own).table(TABLE).put(KEY, true);

export const hasIntegerBinding = (own: MachineDatabase): boolean =>
  hasStrictTables(own) && new SqliteStore(own).table(TABLE).get(KEY) === true;

export const withIntegers = (parameters: SqlParameters): SqlParameters =>
  parameters.map((each: unknown) => {
    // better-sqlite3 also takes the values in an array.
    if (Array.isArray(each)) return each.map(asInteger);
    if (!isPlainObject(each)) return asInteger(each);
    return Object.fromEntries(Object.entries(each).map(([name, value]) => [name, asInteger(value)]));
  }) as SqlParameters;

const asInteger = (value: unknown): unknown =>
  Number.isSafeInteger(value) ? BigInt(value as number) : value;

/** Of any realm. better-sqlite3 refuses other objects, such as a Date. */
const isPlainObject = (value: unknown): value is object => {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};
