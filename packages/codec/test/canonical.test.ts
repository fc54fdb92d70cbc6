/** A field that stays encoded must behave exactly like one that is decoded and encoded again. */

import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { decodeValue, encodeValue } from '../src/index.ts';
import { decodeExcept, Encoded } from '../src/internal.ts';
import { bytesOf, hex, values } from './support.ts';

/** `{ v: item }` */
const within = (item) => Uint8Array.from([0xa1, 0x61, 0x76, ...item]);

const outcomeOf = (decode) => {
  try {
    return hex(encodeValue([[[decode()]]]));
  } catch (error) {
    return `${error.code}: ${error.message}`;
  }
};

const expectSame = (bytes) =>
  expect(outcomeOf(() => decodeExcept(bytes, 'v'))).toBe(outcomeOf(() => decodeValue(bytes)));

const staysEncoded = (item) => decodeExcept(within(item), 'v').v instanceof Encoded;

const nested = (depth) => (depth === 0 ? 0 : [nested(depth - 1)]);

describe('decodeExcept', () => {
  test.each([
    [
      {
        id: 7,
        paid: true,
        note: null,
        lines: [{ sku: 'é€😀', cents: -1999, share: 0.25 }, { sku: undefined }],
      },
    ],
    ['x'.repeat(100_000)],
    [Uint8Array.of(1, 2, 3)],
    [2 ** 53 - 2],
    [JSON.parse('{"__proto__": 1, "constructor": 2}')],
  ])('keeps common data encoded (%#)', (value) => {
    expect(staysEncoded(encodeValue(value))).toBe(true);
    expectSame(within(encodeValue(value)));
  });

  test('keeps the field encoded at any depth, and no other', () => {
    const { v, list } = decodeExcept(
      encodeValue({ list: [{ v: [1], w: [2] }, new Map([['v', 3]]), 'v', 4] }),
      'v',
    );
    expect([v, ...list]).toEqual([
      undefined,
      { v: new Encoded(bytesOf('8101')), w: [2] },
      new Map([['v', 3]]),
      'v',
      4,
    ]);
  });

  test.each([
    ['a long head', '1801'],
    ['a long head of a key', 'a178016101'],
    ['an integer that is a bigint', '1b0020000000000000'],
    ['a negative integer that is a bigint', '3b001fffffffffffff'],
    ['a whole number as a float', 'fb3ff0000000000000'],
    ['a negative zero', 'fb8000000000000000'],
    ['a NaN', 'fb7ff8000000000001'],
    ['a short float', 'fa3fc00000'],
    ['an array without a length', '9f01ff'],
    ['integer keys', 'a2613201613102'],
    ['a key that is no text', 'a10102'],
    ['a Buffer', 'd8404101'],
    ['a Date', 'c101'],
  ])('decodes %s', (_, item) => {
    expect(staysEncoded(bytesOf(item))).toBe(false);
    expectSame(within(bytesOf(item)));
  });

  test.each([
    ['a text that is not UTF-8', '62c328'],
    ['a key that is not UTF-8', 'a161ff01'],
    ['a key that occurs twice', 'a3616101616280616102'],
    ['a key that occurs twice around an object', 'a26161a1616201616102'],
    ['a cut item', '826161'],
    ['a cut text', '6561'],
    ['a reserved head', '1c'],
  ])('refuses %s', (_, item) => {
    expect(() => decodeExcept(within(bytesOf(item)), 'v')).toThrow('cannot be decoded');
    expectSame(within(bytesOf(item)));
  });

  test('leaves the limit of depth in force', () => {
    for (let depth = 28; depth <= 64; depth++) expectSame(within(encodeValue(nested(depth))));
  });

  test('gives the same outcome for any value, also with a damaged byte', () => {
    const damages = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 });
    fc.assert(
      fc.property(fc.oneof(values, fc.jsonValue()), damages, (value, changes) => {
        const item = encodeValue(value);
        for (const [at, byte] of changes) item[at % item.length] = byte;
        expectSame(within(item));
      }),
      { numRuns: 3_000 },
    );
  });
});
