/**
 * Computes the chained checksum at any instance of a log whose beginning was deleted behind a checkpoint. The folder
 * stores the checksum at the end of the log. CRC-32 is linear and each of its steps can be undone, so the checksum
 * before the first remaining instance follows from the one at the end. The results are those of the whole history, as a
 * log from instance 1 gives them.
 */

import zlib from 'node:zlib';

const POLYNOMIAL = 0xedb88320;
const ZEROS = new Uint8Array(1 << 16);

const TABLE = Uint32Array.from({ length: 256 }, (_, index) => {
  let sum = index;
  for (let bit = 0; bit < 8; bit++) sum = (sum >>> 1) ^ ((sum & 1) * POLYNOMIAL);
  return sum;
});
/** Index of each table entry by its highest byte, which is unique. */
const BY_TOP = new Uint8Array(256);
for (const [index, entry] of TABLE.entries()) BY_TOP[entry >>> 24] = index;

/** The XOR of two checksums after the same `bytes` bytes of any content, if it was `difference` before them. */
export const differenceAfter = (difference: number, bytes: number): number => {
  if (difference === 0) return 0;
  let [a, b] = [difference >>> 0, 0];
  for (let left = bytes; left > 0; left -= ZEROS.length) {
    const piece = left < ZEROS.length ? ZEROS.subarray(0, left) : ZEROS;
    [a, b] = [zlib.crc32(piece, a), zlib.crc32(piece, b)];
  }
  return (a ^ b) >>> 0;
};

/** The inverse of `differenceAfter`. */
export const differenceBefore = (difference: number, bytes: number): number => {
  let sum = difference >>> 0;
  if (sum === 0) return 0;
  for (let left = bytes; left > 0; left--) {
    const index = BY_TOP[sum >>> 24] ?? 0;
    sum = (((sum ^ (TABLE[index] ?? 0)) << 8) | index) >>> 0;
  }
  return sum;
};
