/**
 * Keeps an asynchronous check of zod from ending the process when it throws.
 *
 * zod drops promises. Its `validate` first runs a schema synchronously, and abandons that run at the first promise. Even
 * `parseAsync`, which would slow down every schema, abandons the other checks when one has thrown. Node.js ends the
 * process when such a promise rejects. So each part of the schema is wrapped, to mark its promises as handled. No result
 * changes, and whoever awaits a promise still gets its error. The wrappers also report to `SchemaMemory`.
 */

import type { Schema } from './schema.ts';
import { counted, handled, isFields, passingTo, wrap, type Fields, type Method } from './wrapped-parts.ts';

const GUARDED = Symbol('guarded');
/** A check gets no context. So zod's record of a value is marked once a check of it has returned a promise. */
const AWAITS = Symbol('awaits');

export const guardZodPromises = (schema: Schema): void => {
  if (schema['~standard'].vendor === 'zod' && !isSynchronous(schema)) guard(schema);
};

const countedParts = new WeakSet<Fields>();

/** Makes a plain schema, which has no guard, report to `SchemaMemory`. Returns whether the schema is one of zod. */
export const countZodParts = (schema: Schema): boolean => {
  if (isSynchronous(schema)) count(schema);
  return schema['~standard'].vendor === 'zod' && ('_zod' in schema || '_def' in schema);
};

const count = (part: unknown): void => {
  const internals = isFields(part) ? part['_zod'] : undefined;
  if (!isFields(internals) || countedParts.has(internals)) return;
  countedParts.add(internals);
  wrap(internals, 'run', counted);
  childrenOf(internals, internals['def'] as Fields).forEach(count);
};

/** The types and checks of zod 4 that await no function of the user. */
const PLAIN_KINDS: ReadonlySet<unknown> = new Set([
  'string',
  'number',
  'bigint',
  'boolean',
  'date',
  'null',
  'undefined',
  'literal',
  'enum',
  'any',
  'unknown',
  'never',
  'object',
  'array',
  'tuple',
  'record',
  'union',
  'optional',
  'nullable',
  'readonly',
  'less_than',
  'greater_than',
  'multiple_of',
  'number_format',
  'string_format',
  'overwrite',
  'min_length',
  'max_length',
  'length_equals',
]);
/** A recursive schema has no end, so only this many parts are examined. */
const PARTS_MAX = 1_000;
const synchronous = new WeakMap<Schema, boolean>();

/** Whether the schema is known never to make a promise. Most are such, and need none of the precautions for asynchronous code. */
export const isSynchronous = (schema: Schema): boolean => {
  let known = synchronous.get(schema);
  if (known === undefined) synchronous.set(schema, (known = hasOnlyPlainParts(schema)));
  return known;
};

const hasOnlyPlainParts = (schema: Schema): boolean => {
  const internalsOf = (part: unknown): Fields[] =>
    isFields(part) && isFields(part['_zod']) ? [part['_zod']] : [];
  const parts = schema['~standard'].vendor === 'zod' ? internalsOf(schema) : [];
  try {
    for (const internals of parts) {
      const definition = internals['def'] as Fields;
      if (!PLAIN_KINDS.has(definition['type'] ?? definition['check']) || parts.length > PARTS_MAX)
        return false;
      parts.push(...childrenOf(internals, definition).flatMap(internalsOf));
    }
  } catch {
    // A getter in a shape has thrown. The validation reports that.
    return false;
  }
  return parts.length > 0;
};

const guard = (part: unknown): void => {
  if (!isFields(part)) return;
  const isVersion4 = isFields(part['_zod']);
  const internals = isVersion4 ? (part['_zod'] as Fields) : part;
  const definition = internals[isVersion4 ? 'def' : '_def'];
  if (GUARDED in internals || !isFields(definition)) return;
  Reflect.defineProperty(internals, GUARDED, {});
  // At the first run, since a recursive schema may make new parts without end.
  let areChildrenGuarded = false;
  for (const name of isVersion4 ? ['run', 'parse', 'check'] : ['_parse', '_parseAsync'])
    wrap(internals, name, (method) => {
      const inner = isVersion4 ? rejecting(counted(method)) : counted(method);
      return function (...parameters) {
        if (!areChildrenGuarded) childrenOf(internals, definition).forEach(guard);
        areChildrenGuarded = true;
        return handled(inner.apply(this, parameters));
      };
    });
  for (const holder of [definition, definition['effect']].filter(isFields))
    for (const name of ['transform', 'refinement']) wrap(holder, name, passingTo(handled));
  if (!isVersion4) wrap(definition, 'getter', passingTo(guard));
};

/** Calls no getter but that of the shape, since the getter of a default value calls the user's function. */
const childrenOf = (internals: Fields, definition: Fields): unknown[] => {
  const { shape } = definition;
  const fields: unknown = typeof shape === 'function' ? (shape as Method).call(definition) : shape;
  const values = Object.values(Object.getOwnPropertyDescriptors(definition)).map(
    ({ value }) => value as unknown,
  );
  return [...values.flat(), ...Object.values(fields ?? {}), internals['innerType']];
};

/**
 * zod 4 gathers the checks of a value, and the fields of an object, in promises that no wrapper sees. It drops them if
 * the next check or field throws at once, so in an asynchronous run that error becomes a rejection.
 */
const rejecting = (method: Method): Method =>
  function (payload, context) {
    try {
      const result = method.call(this, payload, context);
      if (context === undefined && result instanceof Promise) (payload as Fields)[AWAITS] = true;
      return result;
    } catch (error) {
      const isAsync = isFields(context) ? context['async'] === true : AWAITS in (payload as Fields);
      if (isAsync) return Promise.reject(error);
      throw error;
    }
  };
