/** What versions before 0.6.0 wrote on Node.js 24 and 26 for `'ab🎉'.slice(0, 3)`, and for longer slices like it. */

import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { decodeState, decodeValue, PieceDecoder } from '../src/index.ts';
import { decodeLoggedState } from '../src/internal.ts';
import { readCutWtf8 } from '../src/text.ts';
import { bytesOf, failureOf, wellFormedText } from './support.ts';

const SPOILT = {
  'a stray byte': 'd90111 46 6162 eda0bc 9f',
  'three bytes of the pair': 'd90111 45 6162 f09f8e',
  'the whole pair': 'd90111 46 6162 f09f8e89',
};

const inPieces = (bytes) => {
  const reading = new PieceDecoder().value();
  reading.next();
  return Array.from(bytes, (byte) => reading.next(Uint8Array.of(byte))).at(-1).value;
};

test.each(Object.entries(SPOILT))('a state gets its text back from %s', (_, bytes) => {
  for (const decode of [decodeState, inPieces])
    expect(decode(bytesOf(`82 ${bytes} 01`))).toEqual(['ab\ud83c', 1]);
});

test('the first half of any pair comes back, after any text', () => {
  fc.assert(
    fc.property(wellFormedText, fc.integer({ min: 0x10000, max: 0x10ffff }), (text, point) => {
      const whole = text + String.fromCodePoint(point);
      for (const bytes of [Buffer.from(whole), Buffer.from(whole).subarray(0, -1)])
        expect(readCutWtf8(bytes)).toBe(whole.slice(0, -1));
    }),
  );
});

test('bytes from the log are read as they always were', () => {
  for (const decode of [decodeValue, decodeLoggedState]) {
    expect(decode(bytesOf(SPOILT['the whole pair']))).toBe('ab🎉');
    for (const bytes of [SPOILT['a stray byte'], SPOILT['three bytes of the pair']])
      expect(failureOf(() => decode(bytesOf(bytes))).code).toBe('NOT_DECODABLE');
  }
});

test.each([
  ['d90111 44 eda0bc 00', '\ud83c\0'],
  ['d90111 47 edbe89 f09f8e89', '\udf89🎉'],
  ['64 f09f8e89', '🎉'],
])('%s may be right, and is left alone', (bytes, text) => {
  expect(decodeState(bytesOf(bytes))).toBe(text);
});

test.each(['d90111 44 edbe89 9f', 'd90111 45 ff eda0bc 9f', 'd90111 42 f09f', '63 f09f8e'])(
  '%s has another cause, and is refused',
  (bytes) => {
    expect(failureOf(() => decodeState(bytesOf(bytes))).code).toBe('NOT_DECODABLE');
  },
);
