/**
 * Memory for objects that are created thousands of times per second. A separate ArrayBuffer for each would cost more
 * than writing to it, and `Buffer` creates two objects for each.
 */

import { markAsUntransferable } from 'node:worker_threads';

/** A user who keeps a single value keeps its whole pool. */
const POOL_BYTES = 8 * 1024;
const ALIGNMENT = 8;

const uncleared = (size: number): Uint8Array => new Uint8Array(Buffer.allocUnsafeSlow(size).buffer);

let pool = uncleared(POOL_BYTES);
/** Kept, because V8 does not inline the getter. */
let poolBuffer = pool.buffer;
let used = POOL_BYTES;

/** Returns where `size` bytes begin in `pool`. There must be no more than half of it. */
const reserve = (size: number): number => {
  if (used + size > POOL_BYTES) {
    pool = uncleared(POOL_BYTES);
    poolBuffer = pool.buffer;
    // To transfer one value to another thread would take all others away from this one.
    markAsUntransferable(poolBuffer);
    used = 0;
  }
  const at = used;
  used += Math.ceil(size / ALIGNMENT) * ALIGNMENT;
  return at;
};

/** The memory is not cleared. A larger size comes from the pool of `Buffer`, where that pool is large enough. */
export const allocateUnsafe = (size: number): Uint8Array => {
  if (size > POOL_BYTES / 2) {
    const { buffer, byteOffset } = Buffer.allocUnsafe(size);
    return new Uint8Array(buffer, byteOffset, size);
  }
  const at = reserve(size);
  return new Uint8Array(poolBuffer, at, size);
};

/** Passes a copy of `bytes` to `read`, as a part of a larger array. */
export const ofCopy = <T>(
  bytes: Uint8Array,
  read: (memory: Uint8Array, at: number, size: number) => T,
): T => {
  const size = bytes.length;
  const isPooled = size <= POOL_BYTES / 2;
  const at = isPooled ? reserve(size) : 0;
  const memory = isPooled ? pool : uncleared(size);
  memory.set(bytes, at);
  return read(memory, at, size);
};
