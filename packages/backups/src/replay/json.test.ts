import { expect, test } from '@jest/globals';
import { faithfulJson } from './json.ts';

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
  [{ $bytes: 'of a user', '\ud800': '\n' }, String.raw`{"$$bytes":"of a user","\ud800":"\n"}`],
  [JSON.parse('{"__proto__":1}'), '{"__proto__":1}'],
  [{ $any: undefined }, '{"$$any":{"$undefined":true}}'],
  [[Buffer.of(255), Uint8Array.of(1).buffer], '[{"$bytes":"/w=="},{"$bytes":"AQ=="}]'],
  [[new Date(0), new Date(Number.NaN)], '[{"$date":"1970-01-01T00:00:00.000Z"},{"$date":"invalid"}]'],
  [
    [new RangeError('no'), Math.abs, Symbol('s')],
    '[{"$error":"RangeError: no"},{"$function":"abs"},{"$symbol":"s"}]',
  ],
])('%p is kept', (value, json) => {
  expect(faithfulJson(value)).toBe(json);
});

test('an object that occurs twice, or within itself, is written once', () => {
  const job: { next?: unknown } = {};
  job.next = job;
  expect(faithfulJson([{}, job, job])).toBe('[{},{"$id":1,"$value":{"next":{"$ref":1}}},{"$ref":1}]');
});

test('so is a map, or an array of bytes', () => {
  const [map, bytes] = [new Map([[1, 2]]), Uint8Array.of(1)];
  expect(faithfulJson([map, bytes, map, bytes])).toBe(
    '[{"$id":1,"$value":{"$map":[[1,2]]}},{"$id":2,"$value":{"$bytes":"AQ=="}},{"$ref":1},{"$ref":2}]',
  );
});

test('depth has no limit', () => {
  let value: unknown = 1;
  for (let i = 0; i < 50_000; i++) value = [value];
  expect(faithfulJson(value)).toBe(`${'['.repeat(50_000)}1${']'.repeat(50_000)}`);
});
