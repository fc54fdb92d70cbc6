import { expect, test } from '@jest/globals';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import * as v from 'valibot';
import { z } from 'zod';
import * as mini from 'zod/mini';
import * as zod3 from 'zod/v3';
import { jsonSchemaOf } from './json-schema.ts';

const tagsOf = ({ properties }) =>
  Object.fromEntries(
    Object.entries(properties).map(([name, { type: kind, required }]) => [name, required?.[0] ?? kind]),
  );

test.each([
  [
    'zod',
    z.object({
      text: z.string().refine(Boolean),
      date: z.date(),
      bigint: z.bigint().default(5n),
      bytes: z.instanceof(Uint8Array),
      buffer: z.instanceof(Buffer),
      set: z.set(z.int()),
      map: z.map(z.int(), z.int()),
    }),
  ],
  [
    'valibot',
    toStandardJsonSchema(
      v.object({
        text: v.pipe(v.string(), v.check(Boolean)),
        date: v.date(),
        bigint: v.optional(v.bigint(), 5n),
        bytes: v.instance(Uint8Array),
        buffer: v.instance(Buffer),
        set: v.set(v.number()),
        map: v.map(v.number(), v.number()),
      }),
    ),
  ],
  [
    'ArkType',
    type({
      text: type('string').narrow(Boolean),
      date: 'Date',
      bigint: 'bigint = 5n',
      bytes: type.instanceOf(Uint8Array),
      buffer: type.instanceOf(Buffer),
      set: 'Set',
      map: 'Map',
    }),
  ],
])('%s: what JSON lacks is described by its tag', (_, schema) => {
  expect(tagsOf(jsonSchemaOf(schema))).toEqual({
    text: 'string',
    date: '$date',
    bigint: '$bigint',
    bytes: '$bytes',
    buffer: '$buffer',
    set: '$set',
    map: '$map',
  });
});

test('a literal bigint is no number', () => {
  for (const schema of [z.literal(5n), type('5n')])
    expect(jsonSchemaOf(schema)).toEqual({
      type: 'object',
      properties: { $bigint: { type: 'string', enum: ['5'] } },
      required: ['$bigint'],
      additionalProperties: false,
    });
});

test('a default is left out, since it may be drawn anew for each call, but a property of that name stays', () => {
  const schema = z.object({ default: z.array(z.string().default(() => crypto.randomUUID())) });
  expect(jsonSchemaOf(schema).properties).toEqual({ default: { type: 'array', items: { type: 'string' } } });
});

test('a schema may contain itself through a map', () => {
  const Folder = z.object({
    get folders() {
      return z.map(z.string(), Folder);
    },
  });
  expect(tagsOf(jsonSchemaOf(Folder))).toEqual({ folders: '$map' });
});

test.each([v.string(), mini.string(), zod3.string()])(
  'without Standard JSON Schema, all is allowed (%#)',
  (schema) => {
    expect(jsonSchemaOf(schema)).toEqual({ description: expect.stringContaining('does not implement') });
  },
);

test('a conversion that throws says why', () => {
  const input = () => JSON.parse('{');
  const schema = {
    '~standard': { version: 1, vendor: 'constructor', validate: () => {}, jsonSchema: { input } },
  };
  expect(jsonSchemaOf(schema)).toEqual({ description: expect.stringMatching(/^Not described: .*JSON/) });
});
