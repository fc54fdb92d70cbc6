/**
 * Checks arguments of 1 MiB with the schemas of each library, in a process whose heap is small. It prints how each check
 * ended, and dies if one exhausts the heap or leaves a rejection behind.
 */

import { encodeValue } from '@gaios/codec';
import { type } from 'arktype';
import * as v from 'valibot';
import { z } from 'zod';
import { z as z3 } from 'zod/v3';
import { validate } from '../dist/validate.js';

const fields = (field) => Object.fromEntries('abcdefghij'.split('').map((name) => [name, field]));
const many = (length, make) => Array.from({ length }, (_, at) => make(at));
const empty = (length = 1_000_000) => many(length, () => ({}));
const byKey = (length) => many(length, (at) => [`k${at.toString(36)}`, {}]);
const text = () => JSON.stringify(empty(340_000));
const later = () => Promise.resolve(true);

const Row = z.object(fields(z.int()));
const Row3 = z3.object(fields(z3.number()));
const RowV = v.object(fields(v.number()));
const Tree = z3.lazy(() => z3.union([z3.object({ a: Tree, b: z3.number() }), z3.object({ a: Tree })]));
/** Of no library that Gaios knows. */
const foreign = (schema) => ({
  '~standard': { version: 1, vendor: 'other', validate: (value) => schema['~standard'].validate(value) },
});
const catching = {
  '~standard': {
    version: 1,
    vendor: 'other',
    validate(rows) {
      const kept = [];
      try {
        for (const row of rows) kept.push(many(100, () => ({ row })));
      } catch {
        // It goes on with the rows that it has.
      }
      return { value: kept.length };
    },
  },
};

const cases = {
  wrong: {
    zod: [z.array(Row), empty],
    'zod, a record': [z.record(z.string(), Row), () => Object.fromEntries(byKey(140_000))],
    'zod, nested': [z.array(z.array(z.array(Row))), () => many(100, () => many(100, () => empty(100)))],
    'zod, asynchronous': [z.array(Row.refine(later)), empty],
    'zod, after an await': [z.unknown().refine(later).pipe(z.array(Row)), empty],
    'zod, a text': [
      z
        .string()
        .transform((json) => JSON.parse(json))
        .pipe(z.array(Row)),
      text,
    ],
    'zod 3, recursive': [Tree, () => many(60, () => 0).reduce((a) => ({ a }), {})],
    'zod 3': [z3.array(Row3), empty],
    valibot: [v.array(RowV), empty],
    'valibot, asynchronous': [v.arrayAsync(v.objectAsync(fields(v.number()))), empty],
    'valibot, a text': [v.pipe(v.string(), v.parseJson(), v.array(RowV)), text],
    arktype: [type(fields('number')).array(), empty],
    'a Set': [foreign(z.set(Row)), () => new Set(empty())],
    'a Map': [foreign(z.map(z.string(), Row)), () => new Map(byKey(140_000))],
    'a schema that catches': [catching, empty],
    'one issue for each item': [z.array(Row), () => many(1_000_000, () => null)],
    'empty buffers': [z.array(Row), () => many(1_000_000, () => new Uint8Array(0))],
  },
  valid: {
    numbers: [z.array(z.int()), () => many(1_000_000, () => 1)],
    'empty objects': [z.array(Row.partial()), empty],
    'empty objects, valibot': [v.array(v.partial(RowV)), () => empty(500_000)],
    'a union': [z.array(z.union([Row, Row, z.object({ k: z.int() })])), () => many(50_000, () => ({ k: 1 }))],
    asynchronous: [z.array(z.string().refine(later)), () => many(50_000, String)],
  },
};

const ends = {};
for (const [name, [schema, make]] of Object.entries(cases[process.argv[2]])) {
  const argument = encodeValue(make());
  await new Promise(setImmediate);
  ends[name] = await (async () => validate('add', schema, argument, true))().then(
    (output) => (Buffer.compare(output, argument) === 0 ? 'accepted' : 'changed'),
    (error) => `${error.code}: ${error.message}`,
  );
}
process.stdout.write(JSON.stringify(ends));
