/**
 * The JSON Schema of an argument as HTTP takes it, through Standard JSON Schema (https://standardschema.dev/json-schema).
 * That standard leaves open what becomes of values that JSON lacks, so each library gets options of its own for them.
 */

import type { Schema } from '@gaios/schemas/internal';
import { reasonOf } from '@gaios/engine/internal';

export type JsonSchema = Record<string, unknown>;

type Converter = (options: {
  readonly target: string;
  readonly libraryOptions: object | undefined;
}) => unknown;

const objectOf = (tag: string, value: JsonSchema): JsonSchema => ({
  type: 'object',
  properties: { [tag]: value },
  required: [tag],
  additionalProperties: false,
});

const BASE64 = { type: 'string', contentEncoding: 'base64' };

/** The tags of docs/clients.md. `parts` describe the elements of a set, or the keys and values of a map. */
const tagged = (
  type: unknown,
  [first = {}, second = {}]: readonly JsonSchema[] = [],
): JsonSchema | undefined => {
  const name = String(type).toLowerCase();
  if (name === 'date') return objectOf('$date', { type: 'string', format: 'date-time' });
  if (name === 'bigint') return objectOf('$bigint', { type: 'string', pattern: '^-?[0-9]+$' });
  if (name === 'uint8array') return objectOf('$bytes', BASE64);
  if (name === 'buffer') return objectOf('$buffer', BASE64);
  if (name === 'set') return objectOf('$set', { type: 'array', items: first });
  const pair = { type: 'array', prefixItems: [first, second], minItems: 2, maxItems: 2 };
  return name === 'map' ? objectOf('$map', { type: 'array', items: pair }) : undefined;
};

const bigints = (values: readonly unknown[]): JsonSchema | undefined =>
  values.length > 0 && values.every((each) => typeof each === 'bigint')
    ? objectOf('$bigint', { type: 'string', enum: values.map(String) })
    : undefined;

interface ZodContext {
  readonly zodSchema: {
    readonly _zod: {
      readonly def: { type: string; keyType?: Schema; valueType?: Schema; values?: unknown };
      readonly bag: { Class?: { name: string } };
    };
  };
  readonly jsonSchema: JsonSchema;
}

interface ValibotContext {
  readonly valibotSchema: { readonly type: string; readonly class?: { readonly name: string } };
}

/** By vendor. `partOf` converts a schema within a set or map, which the library does not enter itself. */
const libraryOptions: Readonly<Record<string, (partOf: (schema: Schema) => JsonSchema) => object>> = {
  zod: (partOf) => ({
    unrepresentable: 'any',
    override: ({ zodSchema: { _zod: internals }, jsonSchema }: ZodContext) => {
      const { type, keyType, valueType, values } = internals.def;
      const parts = type === 'map' || type === 'set' ? [keyType, valueType] : [];
      const own = Array.isArray(values)
        ? bigints(values)
        : tagged(
            type === 'custom' ? internals.bag.Class?.name : type,
            parts.flatMap((each) => (each === undefined ? [] : [partOf(each)])),
          );
      if (own === undefined) return;
      delete jsonSchema['const'];
      delete jsonSchema['enum'];
      Object.assign(jsonSchema, own);
    },
  }),
  valibot: () => ({
    errorMode: 'ignore',
    overrideSchema: ({ valibotSchema }: ValibotContext) =>
      tagged(valibotSchema.class?.name ?? valibotSchema.type),
  }),
  arktype: () => ({
    fallback: {
      date: () => tagged('date'),
      domain: ({ domain }: { domain: string }) => tagged(domain) ?? {},
      proto: ({ proto }: { proto: { name: string } }) => tagged(proto.name) ?? {},
      unit: ({ unit }: { unit: unknown }) => bigints([unit]) ?? {},
      default: ({ base }: { base?: JsonSchema }) => base,
    },
  }),
};

/** Never throws. A schema that cannot be converted becomes one that allows everything, and says why. */
export const jsonSchemaOf = (schema: Schema, outer: readonly Schema[] = []): JsonSchema => {
  const standard = schema['~standard'] as Schema['~standard'] & { jsonSchema?: { input: Converter } };
  if (typeof standard.jsonSchema?.input !== 'function')
    return { description: 'Not described: the schema does not implement Standard JSON Schema.' };
  const partOf = (part: Schema): JsonSchema => {
    const converted = outer.includes(part) ? {} : jsonSchemaOf(part, [...outer, part]);
    // Its references would be resolved against the outer schema.
    return JSON.stringify(converted).includes('"$ref":') ? {} : converted;
  };
  try {
    const { vendor } = standard;
    const own = Object.hasOwn(libraryOptions, vendor) ? libraryOptions[vendor]?.(partOf) : undefined;
    const converted = standard.jsonSchema.input({ target: 'draft-2020-12', libraryOptions: own });
    return JSON.parse(JSON.stringify(mapSchemas(converted as JsonSchema, cleaned))) as JsonSchema;
  } catch (error) {
    return { description: `Not described: ${reasonOf(error)}` };
  }
};

/**
 * A default may be drawn for each call, as an id is. A generated client would always send the one that was drawn here. And an
 * `$id` would change what references mean.
 */
const cleaned = ({ default: _default, $schema: _schema, $id: _id, ...rest }: JsonSchema): JsonSchema => rest;

const SCHEMAS_BY_NAME = ['properties', 'patternProperties', 'dependentSchemas', '$defs'];
/** Each holds a schema, or a list of them. */
const SCHEMAS = [
  ...'allOf anyOf oneOf not if then else items prefixItems contains unevaluatedItems'.split(' '),
  ...'additionalProperties propertyNames unevaluatedProperties contentSchema'.split(' '),
];

/** A copy in which `change` was applied to the schema and to all schemas within it. */
export const mapSchemas = (schema: JsonSchema, change: (schema: JsonSchema) => JsonSchema): JsonSchema => {
  const inner = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(inner);
    return typeof value === 'object' && value !== null ? mapSchemas(value as JsonSchema, change) : value;
  };
  const converted = Object.entries(change(schema)).map(([keyword, value]) => {
    if (!SCHEMAS_BY_NAME.includes(keyword))
      return [keyword, SCHEMAS.includes(keyword) ? inner(value) : value];
    const named = Object.entries(value as JsonSchema).map(([name, each]) => [name, inner(each)]);
    return [keyword, Object.fromEntries(named) as unknown];
  });
  return Object.fromEntries(converted) as JsonSchema;
};
