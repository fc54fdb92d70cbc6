/**
 * The few Standard Schemas that the recipes need, so that Gaios depends on no library of them. In a machine of your own,
 * use zod or valibot.
 */

import { encodePooled, encodeValue } from '@gaios/codec';
import { Encoded } from '@gaios/codec/internal';
import type { Schema } from '@gaios/schemas/internal';
import { ownFunction } from '@gaios/machine/internal';
import type { GaiosError } from '@gaios/sm-base';

interface Issue {
  readonly message: string;
  readonly path: readonly (string | number)[];
}

/** Returns what is wrong with a value. */
export interface Field<T> {
  (value: unknown): Issue | string | undefined;
  readonly type?: T;
  /** Its JSON Schema, as HTTP takes it. Without it, any value. */
  readonly json?: object | undefined;
}

export const described = <T>(json: object | undefined, check: Field<T>): Field<T> =>
  Object.assign(check, { json });

type TypeOf<F> = F extends Field<infer T> ? T : never;
export type Shape<Fields> = {
  [K in keyof Fields as undefined extends TypeOf<Fields[K]> ? never : K]: TypeOf<Fields[K]>;
} & { [K in keyof Fields as undefined extends TypeOf<Fields[K]> ? K : never]?: TypeOf<Fields[K]> };

const TEXT_MAX = 1_024;
/** With this, a result of several values fits into the limit of results. */
export const DATA_BYTES_MAX = 256 * 1024;
const YEAR_MS = 365 * 24 * 3_600_000;

export const shortText = (lengthMax: number): Field<string> =>
  described({ type: 'string', maxLength: lengthMax }, (value) =>
    typeof value === 'string' && value.length <= lengthMax
      ? undefined
      : `must be a string of at most ${lengthMax} characters`,
  );

export const text = shortText(TEXT_MAX);

export const oneOf = <const T>(...allowed: T[]): Field<T> =>
  described({ enum: allowed }, (value) =>
    allowed.includes(value as T) ? undefined : `must be ${allowed.join(' or ')}`,
  );

export const token = described<bigint>(
  { type: 'object', properties: { $bigint: { type: 'string' } }, required: ['$bigint'] },
  (value) => (typeof value === 'bigint' ? undefined : 'must be a bigint'),
);

export const integer = (least: number, most = Number.MAX_SAFE_INTEGER): Field<number> =>
  described({ type: 'integer', minimum: least, maximum: most }, (value) =>
    Number.isInteger(value) && (value as number) >= least && (value as number) <= most
      ? undefined
      : `must be an integer from ${least} to ${most}`,
  );

export const duration = (leastMs: number): Field<number> => integer(leastMs, 100 * YEAR_MS);

export const optional = <T>(field: Field<T>): Field<T | undefined> =>
  described(field.json, (value) => (value === undefined ? undefined : field(value)));

const NOT_ENCODABLE = 'cannot be encoded';

/**
 * Any value of the user's, but no `Date`, which the stored form lacks. It is checked within three arrays, since
 * results nest it that deep.
 */
export const data: Field<unknown> = (value) => {
  // The scan that has left the value encoded has checked all but its size. Each of the arrays takes a byte.
  if (value instanceof Encoded && value.bytes.length + 3 <= DATA_BYTES_MAX) return undefined;
  try {
    encodePooled([[[value]]], { bytesMax: DATA_BYTES_MAX });
    return undefined;
  } catch (error) {
    if ((error as GaiosError).code !== 'VALUE_TOO_LARGE') return NOT_ENCODABLE;
    return `is larger than ${DATA_BYTES_MAX} bytes, or too deep`;
  }
};

export const sizeOf = (value: unknown): number => encodeValue(value).length;

const at = (step: string | number, issue: Issue | string): Issue =>
  typeof issue === 'string' ? { message: issue, path: [step] } : { ...issue, path: [step, ...issue.path] };

export const list = <T>(item: Field<T>, lengthMax: number): Field<readonly T[]> =>
  described({ type: 'array', items: item.json ?? {}, maxItems: lengthMax }, (value) => {
    if (!Array.isArray(value) || value.length > lengthMax)
      return `must be an array of at most ${lengthMax} items`;
    for (const [index, each] of value.entries()) {
      const issue = item(each);
      if (issue !== undefined) return at(index, issue);
    }
    return undefined;
  });

/** An object with these fields and no others, since a misspelt `ifVersion` must not be ignored. */
export const record = <Fields extends Record<string, Field<unknown>>>(
  fields: Fields,
): Field<Shape<Fields>> => {
  const properties = Object.fromEntries(Object.entries(fields).map(([name, { json = {} }]) => [name, json]));
  const required = Object.keys(fields).filter((name) => fields[name]?.(undefined) !== undefined);
  return described({ type: 'object', properties, required, additionalProperties: false }, (value) => {
    if (typeof value !== 'object' || value === null) return 'must be an object';
    for (const name in value) if (!Object.hasOwn(fields, name)) return at(name, 'is unknown');
    for (const name in fields) {
      const issue = fields[name]?.(Reflect.get(value, name));
      if (issue !== undefined) return at(name, issue);
    }
    return undefined;
  });
};

/** The schema of a `record`. The log gets what `complete` returns, which runs only on the node where the call enters. */
export const object = <Fields extends Record<string, Field<unknown>>, Output = Shape<Fields>>(
  fields: Fields,
  complete?: (argument: Shape<Fields>) => Output,
): Schema<Shape<Fields>, NoInfer<Output>> => {
  const check = record(fields);
  const validate = (value: unknown): { value: Output } | { issues: (Issue | { message: string })[] } => {
    const issue = check(value);
    if (issue === undefined) return { value: complete?.(value as Shape<Fields>) ?? (value as Output) };
    if (typeof issue === 'string') return { issues: [{ message: issue }] };
    // This throws the usual error, with its path.
    if (issue.message === NOT_ENCODABLE) encodeValue(value, { name: 'argument' });
    return { issues: [issue] };
  };
  const convert = (): object | undefined => check.json;
  const standard = {
    version: 1,
    vendor: 'gaios',
    validate: ownFunction(validate),
    jsonSchema: { input: convert, output: convert },
  } as const;
  return { '~standard': standard };
};
