/** Checks a value with a schema whose output does not get into the log. */

import { GaiosError, printable } from '@gaios/sm-base';
import type { Schema } from './schema.ts';
import { checkSchema } from './validate.ts';

/**
 * Checks a decoded value with a Standard Schema, for `CHECK_VALUE`. The log gets the caller's bytes, so this also refuses a
 * value to which the schema would add a default, or in which it would change or remove a field. `name` stands for the value
 * in the error. `bytes` is its encoded size, by which the memory of the schema is limited. Returns a promise if the schema does.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const checkUnchanged = (
  name: string,
  schema: Schema,
  value: unknown,
  bytes: number,
): undefined | Promise<undefined> =>
  checkSchema({ name, isMember: false }, schema, value, bytes, (output): undefined => {
    const path = differenceOf(value, output);
    if (path === undefined) return;
    throw new GaiosError(
      'INVALID_ARGUMENT',
      `the schema would add, remove or change ${name}${printable(path.slice(0, 200))}. Send it exactly as the schema returns it`,
    );
  });

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const contentsOf = (value: object): object =>
  Symbol.iterator in value && !Array.isArray(value) ? [...(value as Iterable<unknown>)] : value;

/** The path of the first difference between two values, if there is one. The order of fields does not count. */
const differenceOf = (a: unknown, b: unknown): string | undefined => {
  if (Object.is(a, b)) return undefined;
  if (!isObject(a) || !isObject(b)) return '';
  const [kind, otherKind] = [a, b].map((each) => Object.prototype.toString.call(each));
  if (kind !== otherKind || (kind === '[object Date]' && Number(a) !== Number(b))) return '';
  const [from, to] = [contentsOf(a), contentsOf(b)];
  for (const name of new Set([...Object.keys(from), ...Object.keys(to)])) {
    const path = differenceOf(Reflect.get(from, name), Reflect.get(to, name));
    if (path !== undefined) return `.${name}${path}`;
  }
  return undefined;
};
