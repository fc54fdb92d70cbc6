/**
 * Hashes of 32 bits, which find accidents and no attacks. A call into `node:crypto` for each reply would cost more than
 * many a command does. Nodes of different releases compare them: to change one, raise `SCHEME` in node's `audits/`.
 */

import zlib from 'node:zlib';
import { mix } from '@gaios/sm-base/internal';

/** From this length on, zlib is faster than a loop, despite the cost of the call. */
const LONG = 64;
const FLOAT = new DataView(new ArrayBuffer(8));

export { mix };

export const mixBytes = (hash: number, bytes: Uint8Array): number => {
  let mixed = mix(hash, bytes.length);
  if (bytes.length >= LONG) return mix(mixed, zlib.crc32(bytes));
  for (let at = 0; at < bytes.length; at++) mixed = mix(mixed, bytes[at] as number);
  return mixed;
};

export const mixText = (hash: number, text: string): number => {
  let mixed = mix(hash, text.length);
  if (text.length >= LONG) return mix(mixed, zlib.crc32(text));
  for (let at = 0; at < text.length; at++) mixed = mix(mixed, text.charCodeAt(at));
  return mixed;
};

export const mixNumber = (hash: number, number: number): number => {
  // The bits of NaN depend on the processor.
  if (Number.isNaN(number)) return mix(hash, -1);
  FLOAT.setFloat64(0, number);
  return mix(mix(hash, FLOAT.getInt32(0)), FLOAT.getInt32(4));
};

export const hashText = (hash: number): string => (hash >>> 0).toString(36);
