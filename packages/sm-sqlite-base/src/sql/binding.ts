/**
 * How users' SQL and its parameters reach SQLite.
 *
 * better-sqlite3 binds every number as a REAL, so 8 becomes '8.0' in a TEXT column. Databases from before revision 2 hold
 * such values, and their lookups must go on finding them. So only a database that began later binds whole numbers as INTEGER.
 *
 * The versions of better-sqlite3 disagree about two kinds of values. Version 12 writes half of a surrogate pair as invalid
 * UTF-8, and 13 as U+FFFD. Version 12 takes a DataView as a blob, and 13 refuses it.
 */

import { types } from 'node:util';

import { isPlainObject, packed, type SqlParameters } from '../base/machine-database.ts';

/** Node.js 20 has the method, although ES2023 does not. */
const wellFormed = (text: string): string => (text as string & { toWellFormed(): string }).toWellFormed();

export class Binding {
  /** Whole numbers are bound as INTEGER. */
  bindsIntegers = false;
  /** All versions of better-sqlite3 get the same bytes. */
  bindsPortably = false;

  sql(text: string): string {
    return this.bindsPortably && typeof text === 'string' ? wellFormed(text) : text;
  }

  parameters(given: SqlParameters): SqlParameters {
    if (!this.bindsIntegers && !this.bindsPortably) return packed(given);
    return packed(given).map(this.#parameter) as SqlParameters;
  }

  readonly #parameter = (each: unknown): unknown => {
    if (Array.isArray(each)) return each.map(this.#value);
    if (!isPlainObject(each)) return this.#value(each);
    return Object.fromEntries(Object.entries(each).map(([name, value]) => [name, this.#value(value)]));
  };

  readonly #value = (value: unknown): unknown => {
    if (this.bindsIntegers && Number.isSafeInteger(value)) return BigInt(value as number);
    if (!this.bindsPortably) return value;
    if (typeof value === 'string') return wellFormed(value);
    return typeof value === 'object' && types.isDataView(value)
      ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
      : value;
  };
}
