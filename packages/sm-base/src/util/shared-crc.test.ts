import { randomBytes } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { sharedCrc } from './shared-crc.ts';

test.each([100, 4_095, 4_096, 12_345, 2 ** 20 + 7])('gives the CRC of %d bytes from any start', (length) => {
  const value = randomBytes(length);
  let reads = 0;
  const counted = (bytes: Uint8Array, from: number): number => (reads++, crc32(bytes, from));
  for (const from of [0, 0xffff_ffff, 123_456_789, 1])
    expect(sharedCrc(counted, value, from)).toBe(crc32(value, from));
  expect(reads).toBe(length < 4_096 ? 4 : 2);
});
