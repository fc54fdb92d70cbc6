import { encodeValue } from '@gaios/codec';
import { afterEach, expect, jest, test } from '@jest/globals';
import { parseArgument, toJson } from './json.ts';

test.each([
  '1234567890123456789',
  '-9007199254740993',
  '9223372036854775808',
  '1234567890123456789.0',
  '1.234567890123456789e18',
  '12345678901234567.89',
  '1e999',
  '-1E+999',
  '1e-999',
  `0.${'0'.repeat(400)}1`,
  '9'.repeat(400),
])('refuses a number that would change (%#)', (literal) => {
  for (const text of [literal, `{"a\\\\":[0,{"$set":[${literal}]}]}`])
    expect(() => parseArgument(text)).toThrow(
      expect.objectContaining({
        code: 'INVALID_ARGUMENT',
        message: expect.stringContaining(literal.slice(0, 40)),
      }),
    );
});

test('says how to send a long id', () => {
  expect(() => parseArgument('1234567890123456789')).toThrow(
    'the number 1234567890123456789 would become 1234567890123456800 in JavaScript; send it as a string, or as {"$bigint": "1234567890123456789"}',
  );
});

test.each([
  '9007199254740991',
  '-9007199254740992',
  '100000000000000000000',
  '0.10000000000000001',
  '0.33333333333333333333',
  '1.9999999999999998E23',
  '1.7976931348623157e+308',
  '4.9E-324',
  '-0.0e-999',
  '["1234567890123456789 \\" 1e999", true, false]',
])('accepts %s', (text) => {
  expect(parseArgument(text)).toEqual(JSON.parse(text));
});

test('accepts every number as a response has it', () => {
  for (let value = 5e-324; value < Infinity; value *= 1.7) expect(parseArgument(`${value}`)).toBe(value);
});

afterEach(() => void jest.restoreAllMocks());

const list = (item: string, count: number) => `[${`${item},`.repeat(count - 1)}${item}]`;

test.each([
  ['nested arrays', '['.repeat(1_000_000) + ']'.repeat(1_000_000)],
  ['nested objects that never end', '{"a":'.repeat(400_000)],
  ['nested tags', '{"$set":['.repeat(200_000)],
  ['many small objects', list('{"ab":0}', 230_000)],
  ['the same after a price', `["$5",${list('{"ab":0}', 230_000)}]`],
  ['the same after a tag', `[{"$bigint":"1"},${list('{"ab":0}', 230_000)}]`],
  ['the same in a set', `{"$set":${list('{"ab":0}', 230_000)}}`],
  ['the same in a map', `{"$map":[[0,${list('{"ab":0}', 230_000)}]]}`],
  ['the same beside a key like a tag', `{"$ref":0,"all":${list('{"ab":0}', 230_000)}}`],
])('refuses %s without building them', (_, text) => {
  const parse = jest.spyOn(JSON, 'parse');
  expect(() => parseArgument(text)).toThrow(expect.objectContaining({ code: 'VALUE_TOO_LARGE' }));
  expect(parse.mock.calls.length).toBe(0);
});

test.each([
  ['the longest string', `"${'x'.repeat(2 ** 20 - 5)}"`],
  ['escapes', `"${'\\u0041'.repeat(100_000)}${'\\n'.repeat(400_000)}${'x'.repeat(540_000)}"`],
  ['bytes', `{"$bytes":"${'A'.repeat(1_390_000)}"}`],
  ['an escaped tag', `{"\\u0024bytes":"${'A'.repeat(1_390_000)}"}`],
  [
    'a full map',
    `{"$map":[${Array.from({ length: 6_000 }, (_, key) => `[${key},""]`).join()},[-1,"${'x'.repeat(1_024_000)}"]]}`,
  ],
  ['wrapped objects', `[${list('{"$object":{}}', 5_000)},"${'x'.repeat(1_043_000)}"]`],
  ['64 arrays', '['.repeat(64) + ']'.repeat(64)],
  ['64 maps', `${'{"$map":[[0,'.repeat(64)}{"$bigint":"1"}${']]}'.repeat(64)}`],
])('accepts %s within the limits', (_, text) => {
  expect(encodeValue(parseArgument(text)).length).toBeLessThanOrEqual(2 ** 20);
});

test('a key __proto__ stays a key', () => {
  const value = parseArgument('{"__proto__":{"$bigint":"1"},"a":{"__proto__":{"b":1}}}') as { a: object };
  expect(Object.entries(value)[0]).toEqual(['__proto__', 1n]);
  expect('b' in value.a).toBe(false);
});

test.each([
  ['2030-01-31T13:30:00+01:30', '2030-01-31T12:00:00.000Z'],
  ['2030-01-31t12:00:00.5z', '2030-01-31T12:00:00.500Z'],
  ['2028-02-29 23:00:00.123000-02:00', '2028-03-01T01:00:00.123Z'],
  ['2021-06-15T09:30:00.000-0700', '2021-06-15T16:30:00.000Z'],
  ['2021-06-15 09:30:00 +0545', '2021-06-15T03:45:00.000Z'],
  ['2021-06-15 09:30:00-07', '2021-06-15T16:30:00.000Z'],
  ['2021-06-15 09:30:00,25 UTC', '2021-06-15T09:30:00.250Z'],
  ['2021-06-15T09:30+02:00', '2021-06-15T07:30:00.000Z'],
  ['-000001-01-01T00:00:00.000Z', '-000001-01-01T00:00:00.000Z'],
])('reads the date %s', (text, time) => {
  expect((parseArgument(JSON.stringify({ $date: text })) as Date).toISOString()).toBe(time);
});

test.each([
  '2030-01-31T12:00:00',
  '2030-01-31',
  '2030-02-30T12:00:00Z',
  '2030-01-31T24:00:00Z',
  '2016-12-31T23:59:60Z',
  '2030-01-31T12:00:00.123456Z',
  '+275761-01-01T00:00:00Z',
  '2030-01-31T12:00:00+2400',
  '2030-01-31T12:00:00+0160',
  '2030-01-31T12:00:00+070',
  '2030-01-31T12:00:00 0700',
  '2030-01-31T12:00:00 CST',
  'tomorrow',
  1_900_000_000,
  null,
])('refuses the date %s, which would change or is none', (text) => {
  expect(() => parseArgument(JSON.stringify({ $date: text }))).toThrow('$date takes');
});

const shared = { n: 1 };

test.each([
  [
    new Map([[1n, new Set(['a', undefined])]]),
    '{"$map":[[{"$bigint":"1"},{"$set":["a",{"$undefined":true}]}]]}',
  ],
  [
    [-0, Number.NaN, -Infinity, 1.5, null],
    '[{"$number":"-0"},{"$number":"NaN"},{"$number":"-Infinity"},1.5,null]',
  ],
  [Uint8Array.of(0, 255, 0).subarray(1), '{"$bytes":"/wA="}'],
  [{ $bytes: 1n }, '{"$object":{"$bytes":{"$bigint":"1"}}}'],
  [{ $bytes: 'of a user', more: 1 }, '{"$bytes":"of a user","more":1}'],
  [{ $ref: 1 }, '{"$ref":1}'],
  [[shared, shared], '[{"n":1},{"n":1}]'],
])('%p keeps its spelling, and comes back', (value, json) => {
  expect(JSON.stringify(toJson(value))).toBe(json);
  expect(parseArgument(json)).toEqual(value);
});

test.each([
  [{ $set: [], gone: undefined }, '{"$object":{"$set":[]}}'],
  [Buffer.of(255), '{"$buffer":"/w=="}'],
  [{ $date: 1 }, '{"$object":{"$date":1}}'],
  [new Date(0), '{"$date":"1970-01-01T00:00:00.000Z"}'],
])('%p is %s', (value, json) => {
  expect(JSON.stringify(toJson(value))).toBe(json);
});
