import { expect, jest, test } from '@jest/globals';
import { collect } from './hints.ts';

const hashesOf = (value: unknown): number[] => {
  const hashes: number[] = [];
  collect(hashes, value);
  return hashes;
};

test('a key is the same hint in each of its forms', () => {
  expect(hashesOf([7, '7', { id: 7n }])).toHaveLength(1);
  expect(hashesOf([Buffer.of(1, 2), Uint8Array.of(1, 2), Uint8Array.of(2, 1)])).toHaveLength(2);
});

test('hints are bounded, also in a value that contains itself', () => {
  const cycle: unknown[] = ['a'];
  cycle.push(cycle, cycle);
  expect(hashesOf(cycle)).toHaveLength(1);
  expect(hashesOf(Array.from({ length: 1_000 }, (_, at) => at))).toHaveLength(16);
  expect(hashesOf(['x'.repeat(300), new Uint8Array(300), 2n ** 99n, Symbol('s'), null, true])).toEqual([]);
});

test('looking for hints runs no code of the user', () => {
  const get = jest.fn<() => never>();
  const withGetter = (object: object, name: string): object =>
    Object.defineProperty(object, name, { get, enumerable: true });
  hashesOf([
    withGetter({}, 'id'),
    withGetter([], '0'),
    withGetter(Buffer.of(1), 'length'),
    new Proxy({}, new Proxy({}, { get })),
  ]);
  expect(get).not.toHaveBeenCalled();
});
