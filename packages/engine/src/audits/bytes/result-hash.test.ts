import { EXECUTED_BEFORE } from '@gaios/sm-base';
import { expect, test } from '@jest/globals';
import { ResultHash } from './result-hash.ts';

const hashOf = (...results: unknown[]): string => {
  const hash = new ResultHash();
  for (const result of results) hash.add(result);
  return hash.take().hash;
};

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const record = (keys: readonly number[]): object => Object.fromEntries(keys.map((key) => [`k${key}`, key]));

test('unlike results have unlike hashes', () => {
  const long = 'ü'.repeat(100_000);
  const results = [
    [undefined, true, false, 0, 1, 0.5, NaN, 2n ** 70n],
    ['', 'a', 'ab', 'ba', '😀', `a${long}`, `b${long}`, long],
    [[], [1, 2], [2, 1], [[1], 2], range(5_000), range(5_001), {}, { a: 1, b: 2 }, { a: 2, b: 1 }],
    [Uint8Array.of(1), Buffer.alloc(100), Buffer.alloc(100, 1), new Date(5), new Set([1]), new Map([[1, 2]])],
  ].flat();
  expect(new Set(results.map((result) => hashOf(result))).size).toBe(results.length);
  expect(hashOf(1, 2)).not.toBe(hashOf(2, 1));
});

test.each([
  ['the order of keys', record(range(9)), record(range(9).toReversed())],
  ['that order in a large object', [7, record(range(999))], [7, record(range(999).toReversed())]],
  ['that order around a large text', { a: 'x'.repeat(99_999), b: 1 }, { b: 1, a: 'x'.repeat(99_999) }],
  ['the order of a set', new Set([1, 2]), new Set([2, 1])],
  ['the class of bytes', Buffer.from('abc'), Uint8Array.from(Buffer.from('abc'))],
  ['the sign of zero', 0, -0],
  ['a field that is undefined', { a: undefined }, {}],
  ['the stack of an error', new Error('a'), new Error('a')],
])('%s does not count', (_, one, other) => expect(hashOf(one, 5)).toBe(hashOf(other, 5)));

test('a cycle, and a getter that throws, do no harm', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const throwing = {
    get field(): never {
      throw new Error('no');
    },
  };
  expect(hashOf(cycle, throwing, 1)).not.toBe(hashOf(cycle, throwing, 2));
});

test('a machine that returns its whole state is read only a few times in a round', () => {
  let reads = 0;
  const state = new Proxy(record(range(1_000)), { ownKeys: (target) => (reads++, Reflect.ownKeys(target)) });
  hashOf(...range(100).map(() => state));
  expect(reads).toBe(4);
});

test('a result that is lost begins the count anew', () => {
  const hash = new ResultHash();
  for (const result of [1, EXECUTED_BEFORE, 2]) hash.add(result);
  expect(hash.take()).toMatchObject({ count: 1, hash: hashOf(2) });
});
