/** For a value that the schema accepts, an import hands the handler what a call would. */

import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { z } from '../../../../node/node_modules/zod/index.js';
import { jsonSchemaOf } from '../../../../services/src/catalog/json-schema.ts';
import { parseArgument, toJson } from '../../../../services/src/clients/json.ts';
import { Columns } from '../../src/import/columns.ts';
import { rowsOf } from '../../src/import/records.ts';

const date = fc.date({ min: new Date('1000-01-01'), max: new Date('9000-01-01'), noInvalidDate: true });
const time = (...zones) =>
  fc
    .tuple(date, fc.constantFrom('', '.5', '.120', '.123456789'), fc.constantFrom(...zones))
    .map(([at, fraction, zone]) => at.toISOString().slice(0, 19) + fraction + zone);
const withOffset = time('Z', '+00:00', '+09:00', '-03:30', '+23:59');
/** Text that looks like something else. */
const text = fc.oneof(
  fc.string({ unit: 'grapheme' }),
  fc.constantFrom('', ' 5 ', '007', '1e3', 'true', 'null', 'NULL', '"a"', '\\x00', 'a,b\r\n', '\uFEFFa'),
  withOffset,
);
const double = fc.oneof(fc.double({ noNaN: true, noDefaultInfinity: true }), fc.constantFrom(-0, 1.234, 2 ** 53));
const bytes = fc.uint8Array();

/** A schema, values that it accepts, and whether a cell of CSV can have only one reading. */
const FIELDS = [
  [z.string(), text, true],
  [z.string().nullable(), fc.option(text), true],
  [z.string().optional(), fc.option(text, { nil: undefined }), true],
  [z.enum(['1', 'true', ' ']), fc.constantFrom('1', 'true', ' '), true],
  [z.number(), double, true],
  [z.int(), fc.maxSafeInteger(), true],
  [z.bigint(), fc.bigInt(), true],
  [z.boolean(), fc.boolean(), true],
  [z.date(), date, true],
  [z.iso.datetime(), time('Z'), true],
  [z.iso.datetime({ offset: true }), withOffset, true],
  [z.iso.datetime({ offset: true }).startsWith('2').nullable(), withOffset.map((each) => `2000${each.slice(4)}`), true],
  [z.iso.datetime({ local: true }), time('', 'Z'), true],
  [z.instanceof(Uint8Array), bytes, true],
  [z.array(z.string()), fc.array(text), true],
  [z.union([z.string(), z.array(z.int())]), fc.oneof(text.filter((each) => !each.includes('[')), fc.array(fc.nat())), true],
  [z.union([z.number(), z.string()]), fc.oneof(double, text)],
  [z.union([z.bigint(), z.number(), z.boolean()]), fc.oneof(fc.bigInt(), double, fc.boolean())],
  [z.union([z.date(), z.iso.datetime({ offset: true })]), fc.oneof(date, withOffset)],
  [z.map(z.string(), z.date()), fc.array(fc.tuple(text, date)).map((pairs) => new Map(pairs))],
  [z.json(), fc.jsonValue({ maxDepth: 2 })],
  [z.unknown(), fc.oneof(text, double, date, bytes, fc.bigInt())],
];

const imported = async (schema, content, options = {}) => {
  const warn = () => {};
  const columns = new Columns(jsonSchemaOf(z.array(schema)), { ...options, warn });
  const rows = [];
  for await (const piece of rowsOf(Readable.from([content]), {}, warn)) rows.push(...piece);
  return called(schema, columns.jsonOf(rows.at(-1)));
};
const called = (schema, json) => schema.parse(parseArgument(json));

const cellOf = (value) => {
  if (value === null || value === undefined) return '';
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString('hex')}`;
  if (typeof value !== 'string' && typeof value !== 'object') return Object.is(value, -0) ? '-0' : String(value);
  return `"${(typeof value === 'string' ? value : JSON.stringify(value)).replaceAll('"', '""')}"`;
};

test.each(FIELDS.map(([field, values, fitsCsv = false]) => [field, values, fitsCsv]))('field %#', async (field, values, fitsCsv) => {
  const schema = z.object({ id: z.int(), value: field });
  const options = fc.record({ utc: fc.constant(true), decimal: fc.constant(',') }, { requiredKeys: [] });
  const property = fc.asyncProperty(values, options, async (value, given) => {
    const json = JSON.stringify(toJson({ id: 1, value }));
    const expected = called(schema, json);
    expect(await imported(schema, json, given)).toEqual(expected);
    expect(await imported(schema, fitsCsv ? `id,value\n1,${cellOf(value)}` : json)).toEqual(expected);
  });
  await fc.assert(property, { numRuns: 40 });
});

test('a number of JSON, however it is spelled, unless a call would round it', async () => {
  const schema = z.object({ value: z.number() });
  const spelled = fc.stringMatching(/^-?(0|[1-9]\d{0,18})(\.\d{1,25})?([eE][+-]?\d{1,3})?$/);
  const property = fc.asyncProperty(spelled, async (number) => {
    const json = `{"value":${number}}`;
    const expected = await Promise.resolve().then(() => called(schema, json)).catch(() => fc.pre(false));
    const digitsOf = (each) => each.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
    const digits = digitsOf(number);
    const isKept = [String(expected.value), expected.value.toPrecision(digits.length || 1)].map(digitsOf).includes(digits);
    const result = await imported(schema, json, { decimal: ',' }).catch((error) => /would be rounded/.exec(error.message)?.[0]);
    expect(result).toEqual(isKept ? expected : 'would be rounded');
  });
  await fc.assert(property, { numRuns: 300 });
});

test('a name that the schema takes as it is', async () => {
  const schema = z.looseObject({ id: z.int(), createdAt: z.string().optional() });
  for (const json of ['{"id":1,"created_at":"a"}', '{"ID":"a","id":1}'])
    expect(await imported(schema, json)).toEqual(called(schema, json));
});
