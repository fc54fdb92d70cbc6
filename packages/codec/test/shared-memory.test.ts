/** Results that share memory have the same contents as those that do not. */

import { expect, test } from '@jest/globals';
import { decodeValue, encodePooled, encodeValue } from '../src/index.ts';
import { bytesOf, hex } from './support.ts';

test('pooled bytes stay as they are while later values are encoded', () => {
  const values = Array.from({ length: 300 }, (_, at) => [at, 'x'.repeat((at * at) % 9_001)]);
  const pooled = values.map((value) => encodePooled(value));
  expect(pooled.map(hex)).toEqual(values.map((value) => hex(encodeValue(value))));
});

test('a header is zero, and does not count towards the limit', () => {
  expect(hex(encodePooled('a', { bytesMax: 2 }, 3))).toBe('0000006161');
  expect(() => encodePooled('ab', { bytesMax: 2 }, 3)).toThrow('too large');
});

test('encoding goes on after the pool was transferred', () => {
  const { buffer } = encodePooled(1);
  structuredClone(buffer, { transfer: [buffer] });
  expect(hex(encodePooled(2))).toBe('02');
});

test('only with the option are byte strings views of the input', () => {
  const bytes = encodePooled([Uint8Array.of(1, 2), Buffer.of(3)], { exact: true });
  const [copies, views] = [decodeValue(bytes), decodeValue(bytes, { views: true })];
  expect(views).toEqual(copies);
  bytes.fill(9);
  expect([copies, views].map((each) => each.map(hex))).toEqual([
    ['0102', '03'],
    ['0909', '03'],
  ]);
});

test('a view ends where the input ends, and chunks are joined', () => {
  const cut = encodePooled(Uint8Array.of(1, 2, 3)).subarray(0, 3);
  expect(() => decodeValue(cut, { views: true })).toThrow('they end too early');
  expect(hex(decodeValue(bytesOf('5f41014102ff'), { views: true }))).toBe('0102');
});
