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
])('%p is kept', (value, json) => {
  expect(faithfulJson(value)).toBe(json);
});

test('an object that occurs twice, or within itself, is written once', () => {
  const job: { next?: unknown } = {};
  job.next = job;
  expect(faithfulJson([{}, job, job])).toBe('[{},{"$id":1,"$value":{"next":{"$ref":1}}},{"$ref":1}]');
});

test('depth has no limit', () => {
  let value: unknown = 1;
  for (let i = 0; i < 50_000; i++) value = [value];
  expect(faithfulJson(value)).toBe(`${'['.repeat(50_000)}1${']'.repeat(50_000)}`);
});
