import { expect, test } from '@jest/globals';
import { allocateUnsafe, ofCopy } from './memory.ts';

const sizes = [0, 1, 7, 8, 9, 4_095, 4_096, 4_096, 4_097, 100, 8_192, 20_000, 3];

const copyOf = (bytes: Uint8Array): Uint8Array =>
  ofCopy(bytes, (memory, at, size) => memory.subarray(at, at + size));

test('allocations and copies never overlap, within a pool or across its end', () => {
  const originals = sizes.map((size, at) => allocateUnsafe(size).fill(at + 1));
  const copies = originals.map(copyOf);
  for (const original of originals) original.fill(0);
  expect(copies).toEqual(sizes.map((size, at) => new Uint8Array(size).fill(at + 1)));
});

test('a user who transfers one value to another thread does not take away its neighbours', () => {
  const value = copyOf(Uint8Array.of(1));
  const { buffer } = value;
  try {
    structuredClone(value, { transfer: [buffer as ArrayBuffer] });
  } catch {
    // Ignore the error. Node.js 20 copies untransferable memory, while later versions throw.
  }
  expect(buffer.byteLength).toBeGreaterThan(0);
});
