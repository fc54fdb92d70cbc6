/** Long texts and binary values at the sizes where the writer's buffer grows or is full, and where pieces end. */

import { describe, expect, test } from '@jest/globals';
import { encode } from 'cbor2';
import fc from 'fast-check';
import { decodeValue, encodeInPieces, encodePooled, encodeState, encodeValue } from '../src/index.ts';
import { PieceDecoder } from '../src/index.ts';
import { countExactFits } from '../src/internal.ts';
import { PIECE_BYTES } from '../src/lazy.ts';
import { INITIAL_BYTES } from '../src/writer.ts';

const lettersOf = (first, count) =>
  Array.from({ length: count }, (_, at) => String.fromCodePoint(first + at));

const SCRIPTS = {
  ASCII: lettersOf(0x61, 26),
  'Latin-1': [...lettersOf(0x61, 26), ...lettersOf(0xe0, 23)],
  Greek: lettersOf(0x3b1, 25),
  Cyrillic: lettersOf(0x430, 32),
  Hebrew: lettersOf(0x5d0, 27),
  Arabic: lettersOf(0x627, 20),
  Devanagari: lettersOf(0x905, 50),
  Han: lettersOf(0x4e00, 99),
  emoji: lettersOf(0x1f600, 60),
  'the first and last of each width': [0, 0x7f, 0x80, 0x7ff, 0x800, 0xffff, 0x10000, 0x10ffff].map((point) =>
    String.fromCodePoint(point),
  ),
  // That is how the recipes keep a binary value.
  'bytes as Latin-1': lettersOf(0, 256),
};

/** A generated sentence, repeated up to about `length` UTF-16 units. */
const textsOf = (letters, lengths) =>
  fc
    .tuple(fc.array(fc.constantFrom(...letters, ' ', '.'), { minLength: 20, maxLength: 60 }), lengths)
    .map(([sentence, length]) => {
      const text = sentence.join('').repeat(length / 20 + 1);
      // Decoding gives V8's flat form, with one byte for each character where that is enough.
      return Buffer.from(text.slice(0, length).replace(/[\ud800-\udbff]$/, '')).toString();
    });

const near = (...sizes) =>
  fc.tuple(fc.constantFrom(...sizes), fc.integer({ min: -4, max: 4 })).map(([size, more]) => size + more);

/** Jest would take long to compare and to print so many bytes. */
const firstDifference = (found, expected) =>
  Buffer.compare(found, expected) === 0 ? 'none' : expected.findIndex((byte, at) => byte !== found[at]);

const readInPieces = (bytes, size) => {
  const reading = new PieceDecoder().value();
  let step = reading.next();
  for (let at = 0; !step.done; at += size) step = reading.next(bytes.subarray(at, at + size));
  return step.value;
};

/** Each encoder writes the bytes that cbor2 does, and each decoder gives the value back. */
const expectExact = (value) => {
  const expected = encode(value);
  const written = [
    encodeValue(value),
    encodeValue(value, { bytesMax: expected.length }),
    encodePooled(value),
    encodeState(value),
    Buffer.concat([...encodeInPieces([value])]),
  ];
  const read = [decodeValue(expected), readInPieces(expected, 8191)].map((each) => encode(each));
  expect([...written, ...read].map((bytes) => firstDifference(bytes, expected))).toEqual(
    Array(7).fill('none'),
  );
};

const expectAllExact = (arbitrary, numRuns) =>
  fc.assert(fc.property(arbitrary, expectExact), { numRuns, endOnFailure: true });

describe.each(Object.entries(SCRIPTS))('a text in %s', (_, letters) => {
  test('that makes the buffer grow is written whole', () => {
    expectAllExact(textsOf(letters, near(INITIAL_BYTES / 2, INITIAL_BYTES, 2 * INITIAL_BYTES)), 10);
  });

  test('that ends at the end of the buffer, or next to it, is written whole', () => {
    const ends = fc.tuple(fc.constantFrom(1, 2), fc.constantFrom(0, 0, 0, -1, 1, -2));
    const placed = fc
      .tuple(textsOf(letters, fc.integer({ min: 49, max: 600 })), ends)
      .map(([text, [buffers, more]]) => {
        const filler = buffers * INITIAL_BYTES + more - encode([new Uint8Array(256), text]).length + 256;
        return [new Uint8Array(filler).fill(0xff), text];
      });
    expectAllExact(placed, 15);
  });

  test('of several pieces is written whole', () => {
    expectAllExact(textsOf(letters, near(PIECE_BYTES, PIECE_BYTES + 300, 2 * PIECE_BYTES)), 3);
  });
});

test('a binary value is written whole', () => {
  const lengths = near(INITIAL_BYTES, 2 * INITIAL_BYTES, PIECE_BYTES, 2 * PIECE_BYTES);
  const bytes = fc
    .tuple(fc.uint8Array({ minLength: 1 }), lengths)
    .map(([pattern, length]) => new Uint8Array(Buffer.alloc(length, pattern)));
  expectAllExact(fc.array(bytes, { minLength: 1, maxLength: 2 }), 20);
});

test('the smallest known text at which encodeInto stops early is written whole', () => {
  expectExact([new Uint8Array(INITIAL_BYTES - 394), 'aж'.repeat(129)]);
});

describe('what earlier versions could write wrongly', () => {
  test.each([
    ['a text that outgrows the buffer', 'ж'.repeat(9_000), 1],
    ['a text with room after it', 'ж'.repeat(5_000), 0],
    ['ASCII', 'a'.repeat(20_000), 0],
  ])('is counted: %s', (_, text, count) => {
    const before = countExactFits();
    encodeValue(text);
    expect(countExactFits() - before).toBe(count);
  });
});
