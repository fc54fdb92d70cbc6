import { expect, test } from '@jest/globals';
import { decodeArgument, decodeState, decodeValue, encodeValue } from '../src/index.ts';
import { KeyBudget } from '../src/internal.ts';
import { hashOf } from '../src/decoding/key-budget.ts';

const times = <T>(length: number, make: (n: number) => T): T[] =>
  Array.from({ length }, (_, n) => make(n + 1));

/** 250 keys for one of the 128 buckets that their table has. */
const colliding = <T>(make: (n: number) => T): T[] => {
  const keys: T[] = [];
  for (let n = 0; keys.length < 250; n++) if ((hashOf(make(n))! & 127) === 0) keys.push(make(n));
  return keys;
};

const refusal = (text: string) =>
  expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(text) });

test.each([
  ['bigints that differ above bit 64', () => times(250, (n) => BigInt(n) << 64n)],
  ['negative bigints', () => colliding((n) => -BigInt(n))],
  ['integers', () => colliding((n) => n)],
  ['fractions', () => colliding((n) => n + 0.5)],
  ['array indexes', () => times(250, (n) => `${n * 128}`)],
])('%s with one hash are refused in an argument, and still read from a log', (_, make) => {
  const keys: unknown[] = make();
  for (const collection of [new Set(keys), new Map(keys.map((key) => [key, 0]))]) {
    expect(decodeArgument(encodeValue(collection))).toHaveProperty('size', 250);
    const bytes = encodeValue(times(150, () => collection));
    expect(() => decodeArgument(bytes)).toThrow(refusal('the same hash'));
    for (const decode of [decodeValue, decodeState]) expect(decode(bytes)).toHaveLength(150);
  }
});

test('a map without a tag counts the keys that came before it turned into a Map', () => {
  const tagged = encodeValue(
    new Map<unknown, number>([...times(3_500, (n) => [`${n * 4_096}`, 0] as const), [null, 0]]),
  );
  expect(() => decodeArgument(tagged.subarray(3))).toThrow(refusal('the same hash'));
});

test('a key that is repeated costs its bucket each time, and does not fill it', () => {
  const repeat = (keys: unknown[]) => () => {
    const [budget, set] = [new KeyBudget(), new Set()];
    for (const key of [...keys, ...times(20_000, () => keys[0])]) budget.countKey(set.add(key), key);
  };
  expect(repeat(times(250, (n) => n))).not.toThrow();
  expect(repeat(colliding((n) => n))).toThrow(refusal('the same hash'));
});

test.each([
  ['integers', (n: number) => n],
  ['times', (n: number) => 1.8e12 + n * 60_000],
  ['ids as bigints', (n: number) => BigInt(n) << 22n],
  ['ids as strings', (n: number) => `${n * 10}`],
])('a large set of ordinary %s is taken', (_, make) => {
  expect(decodeArgument(encodeValue(new Set(times<unknown>(30_000, make))))).toHaveProperty('size', 30_000);
});

test('objects whose copies would be huge are refused, unless they are few', () => {
  const bytesOf = (count: number, object: object) => encodeValue(times(count, () => object));
  expect(() => decodeArgument(bytesOf(17_000, { 1000: 0 }))).toThrow(refusal('integer keys'));
  expect(() => decodeArgument(bytesOf(4_000, { 1000: 0, 2500: 0, 4700: 0 }))).toThrow(
    refusal('integer keys'),
  );
  expect(decodeValue(bytesOf(17_000, { 1000: 0 }))).toHaveLength(17_000);
  expect(decodeArgument(bytesOf(17_000, { 2030: 0 }))).toHaveLength(17_000);
  expect(decodeArgument(bytesOf(10_000, { 200: 0, 404: 0 }))).toHaveLength(10_000);
});

test('integer keys beyond a wide gap cost nothing, as the ids of products in orders', () => {
  const orders = times(5_000, (n) => ({ [n % 900]: 1, [40_000 + n]: 2 }));
  expect(decodeArgument(encodeValue(orders))).toEqual(orders);
});
