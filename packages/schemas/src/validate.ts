/** Checks an argument where the call enters. The log holds the schema's output, so no schema runs at execution. */

import { encodePooled } from '@gaios/codec';
import { decodeArgumentExcept } from '@gaios/codec/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import type { Schema, SchemaIssue, SchemaResult } from './schema.ts';
import { encodedFieldOfSchema } from './encoded-fields.ts';
import { ITEMS_PER_READ, observeReads } from './observed-reads.ts';
import { SchemaMemory } from './schema-memory.ts';
import { guardValibot } from './valibot-parts.ts';
import { countZodParts, guardZodPromises } from './zod-promises.ts';

/** A long array may have an issue for each element. */
const ISSUES_MAX = 10;
const TEXT_MAX = 200;

/**
 * The schema's output, encoded; a promise of it if the schema is asynchronous. `exact`: it may hold dates and buffers.
 * @throws GaiosError INVALID_ARGUMENT (`facts.issues`), NOT_DECODABLE, NOT_ENCODABLE, VALUE_TOO_LARGE
 */
export const validate = (
  name: string,
  schema: Schema | undefined,
  argument: Uint8Array,
  exact: boolean,
): Uint8Array | Promise<Uint8Array> => {
  const value = decodeArgumentExcept(argument, schema && encodedFieldOfSchema(schema));
  if (schema === undefined) {
    if (value === undefined) return argument;
    throw new GaiosError('INVALID_ARGUMENT', `${printable(name)} has no schema, so it takes no argument`, {
      facts: { name },
    });
  }
  return checkSchema({ name, isMember: true }, schema, value, argument.length, (output) =>
    encodePooled(output, { name: 'argument', exact }),
  );
};

/** What an error calls the value. `name` is that of the value, or of the member whose argument the value is. */
interface Subject {
  readonly name: string;
  readonly isMember: boolean;
}

/**
 * Returns what `use` makes of the schema's output, or a promise of that. `bytes` is the size of the encoded value.
 * @throws GaiosError INVALID_ARGUMENT (`facts.issues`)
 */
export const checkSchema = <T>(
  subject: Subject,
  schema: Schema,
  value: unknown,
  bytes: number,
  use: (output: unknown) => T,
): T | Promise<T> => {
  const standard = schema['~standard'];
  const memory = new SchemaMemory();
  const isLarge = bytes > ITEMS_PER_READ;
  const observe = (): number => observeReads(value, () => memory.measure());
  let result: SchemaResult<unknown> | Promise<SchemaResult<unknown>>;
  try {
    guardZodPromises(schema);
    // An array is ten times slower to read once it is observed. Our own schemas stop at the first issue.
    const reports = guardValibot(schema) || (isLarge && countZodParts(schema)) || standard.vendor === 'gaios';
    if (isLarge && !reports) observe();
    result = memory.run(() => standard.validate(value));
    // After an `await`, a part no longer knows for which call it runs.
    if (isLarge && reports && 'then' in result) observe();
  } catch (cause) {
    return failed(subject, memory.excess ?? cause);
  }
  const finish = (settled: SchemaResult<unknown>): T => {
    memory.end();
    if (memory.excess !== undefined) return failed(subject, memory.excess);
    if (settled.issues) throw refusal(subject, settled.issues);
    return use(settled.value);
  };
  if (!('then' in result)) return finish(result);
  return result.then(finish, (cause: unknown) => failed(subject, memory.excess ?? cause));
};

const failed = (subject: Subject, cause: unknown): never => {
  // A schema may try to encode a value, and its caller then gets the same error as without that.
  if (cause instanceof GaiosError && cause.code === 'NOT_ENCODABLE') throw cause;
  throw refusal(subject, [{ message: cause instanceof Error ? cause.message : 'the schema threw' }], cause);
};

const refusal = ({ name, isMember }: Subject, all: readonly SchemaIssue[], cause?: unknown): GaiosError => {
  const [root, prefix] = isMember ? ['argument', `${printable(name)}: `] : [name, ''];
  const issues = all.slice(0, ISSUES_MAX).map(({ message, path = [] }) => ({
    path: short([root, ...path.map((each) => String(typeof each === 'object' ? each.key : each))].join('.')),
    message: short(message),
  }));
  const lines = issues.map(({ path, message }) => `${path}: ${message}`);
  return new GaiosError('INVALID_ARGUMENT', `${prefix}${lines.join('; ')}`, {
    facts: { name, issues },
    cause,
  });
};

const short = (text: string): string => printable(text.slice(0, TEXT_MAX));
