/**
 * The guard passes over a field that it does not find, so a zod that renames one would lose it silently. These tests name
 * the private fields that it relies on. test/classes/throwing-schemas.mjs shows that the process survives.
 */

import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { z as z3 } from 'zod/v3';
import { guardZodPromises, isSynchronous } from './zod-promises.ts';

const same = (value) => value;
const at = (schema, path) => path.split('.').reduce((holder, name) => holder[name], schema);

test.each([
  ['_zod.run', z.string().refine(same)],
  ['_zod.parse', z.string().refine(same)],
  ['_zod.def.checks.0._zod.check', z.string().refine(same)],
  ['_zod.def.out._zod.def.transform', z.string().transform(same)],
  ['_zod.def.shape.name._zod.run', z.object({ name: z.string().refine(same) })],
  ['_zod.innerType._zod.run', z.lazy(() => z.string())],
  ['_parse', z3.string()],
  ['_parseAsync', z3.string()],
  ['_def.effect.refinement', z3.string().refine(same)],
  ['_def.effect.transform', z3.string().transform(same)],
  ['_def.getter', z3.lazy(() => z3.string())],
  ['shape.name._parse', z3.object({ name: z3.string() })],
])('zod has %s, and the guard wraps it', (path, schema) => {
  const original = at(schema, path);
  expect(original).toBeInstanceOf(Function);
  guardZodPromises(schema);
  void schema['~standard'].validate('text');
  expect(at(schema, path)).not.toBe(original);
});

test('a schema counts as synchronous only if none of its parts can await a function', () => {
  const holders = [
    (part) => part,
    (part) => z.object({ items: z.array(part.optional()).max(3) }),
    (part) => z.object({}).catchall(part),
    (part) => z.tuple([z.int().positive()], part),
    (part) => z.record(z.string(), z.union([z.null(), part])),
  ];
  const text = z.string().trim().min(1);
  const later = () => Promise.resolve(true);
  const tree = z.object({
    get children() {
      return z.array(tree);
    },
  });
  const others = [
    text.refine(later),
    text.superRefine(later),
    text.check(later),
    text.transform(later),
    z.custom(later),
    z.lazy(() => text),
    tree,
  ];
  for (const hold of holders) {
    expect(isSynchronous(hold(text))).toBe(true);
    expect(others.filter((part) => isSynchronous(hold(part)))).toEqual([]);
  }
});
