import { expect, test } from '@jest/globals';
import { encodeValue } from '@gaios/codec';
import { showsShortWrite } from './short-writes.ts';

const PIECE_BYTES = 64 * 1024;
const packed = (value: unknown): string => Buffer.from(encodeValue(value)).toString('latin1');
const long = 'ж'.repeat(60);
test.each([
  ['a lost letter', `${long}\0\0`, true],
  ['a lost full stop', `${long}\0`, true],
  ['a lost letter at the end of a piece', `${'ж'.repeat(PIECE_BYTES - 1)}\0\0${long}`, true],
  ['a packed value that has lost a byte', `${packed([long, 200]).slice(0, -1)}\0\0`, true],
  ['a whole text', long, false],
  ['zeros within a text', `${long}\0\0${long}`, false],
  ['a packed value that ends with zeros', packed([long, 1.5]), false],
])('a short write is told from a whole text: %s', (_, text, isShown) => {
  expect(showsShortWrite(text)).toBe(isShown);
});
