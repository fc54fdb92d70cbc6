import { expect, test } from '@jest/globals';
import { SeededRandom } from './seeded-random.ts';

const seed = Uint8Array.from({ length: 16 }, (_, index) => index);

test('the values of a seed never change, also across the end of a block', () => {
  const random = new SeededRandom(seed, 'glöbals');
  // Computed from the definition, with Python's hashlib and uuid.
  const expected = [
    0.07135605841833703,
    '0e1c0f6e-35b1-4caa-8bb3-5f493c83d0fa',
    '7639df0d-ae5a-4e78-90bd-fc8c70be805b',
    '3e68a6d5-d6ca-42c2-8ffa-a7301302db2e',
    'd05e480d-322f-496c-b5e0-0845a57bb9c7',
    0.6614499714282255,
    0.6787992469848694,
  ];
  expect(expected.map((value) => (typeof value === 'number' ? random.next() : random.uuid()))).toEqual(
    expected,
  );
});

test('seeds and streams are told apart, wherever one ends and the other begins', () => {
  const pairs: [number[], string][] = [
    [[], ''],
    [[0], ''],
    [[0, 0], ''],
    [[97], 'b'],
    [[97, 98], ''],
    [[], 'ab'],
    [[97], 'c'],
  ];
  const first = pairs.map(([bytes, stream]) => new SeededRandom(Uint8Array.from(bytes), stream).uuid());
  expect(new Set(first).size).toBe(pairs.length);
});

test('each of the 53 bits of a number is set about half of the time', () => {
  const random = new SeededRandom(seed, 'bits');
  const drawn = Array.from({ length: 2000 }, () => BigInt(random.next() * 2 ** 53));
  const countOf = (bit: number) => drawn.filter((value) => (value >> BigInt(bit)) % 2n === 1n).length;
  for (let bit = 0; bit < 53; bit++) expect(Math.abs(countOf(bit) - 1000)).toBeLessThan(100);
  expect(countOf(53)).toBe(0);
});

test('UUIDs have version 4, and do not repeat', () => {
  const random = new SeededRandom(seed, 'ids');
  const ids = Array.from({ length: 2000 }, () => random.uuid());
  expect(
    ids.filter((id) => !/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test(id)),
  ).toEqual([]);
  expect(new Set(ids).size).toBe(ids.length);
});
