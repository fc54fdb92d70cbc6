/**
 * The fields of an argument that a recipe stores without looking into them, such as the value of a key. Its schema and its
 * handler get them as `Encoded`, which saves each replica decoding them and encoding them again.
 */

import type { Schema } from './schema.ts';

interface Command {
  readonly handler: object;
  readonly schema: Schema;
}

/** The mark is on the functions, so a subclass that replaces or wraps one of them gets the decoded value. */
const fields = new WeakMap<object, string>();

const validateOf = (schema: Schema): object => schema['~standard'].validate;

/** Marks commands that pass each property of this name only to the codec, at whatever depth it is in their argument. */
export const markEncodedField = (name: string, ...commands: readonly object[]): void => {
  for (const { handler, schema } of commands as readonly Command[])
    fields.set(handler, name).set(validateOf(schema), name);
};

export const encodedFieldOfHandler = (handler: object): string | undefined => fields.get(handler);

export const encodedFieldOfSchema = (schema: Schema): string | undefined => fields.get(validateOf(schema));
