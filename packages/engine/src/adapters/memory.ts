/**
 * A pool for the byte arrays that are created thousands of times per second. Allocating a separate ArrayBuffer for each
 * would cost more than writing to it, and `Buffer` creates two objects for each array.
 */

import { markAsUntransferable } from 'node:worker_threads';

/** The size of one pool. It is small, because a user who keeps a single value keeps its whole pool in memory. */
const POOL_BYTES = 8 * 1024;
const ALIGNMENT = 8;

const uncleared = (size: number): Uint8Array => new Uint8Array(Buffer.allocUnsafeSlow(size).buffer);

let pool = uncleared(POOL_BYTES);
/** Caches `pool.buffer`, because V8 does not inline that getter. */
let poolBuffer = pool.buffer;
let used = POOL_BYTES;

/** Reserves `size` bytes in `pool`, and returns their offset. `size` must be at most half of `POOL_BYTES`. */
const reserve = (size: number): number => {
  if (used + size > POOL_BYTES) {
    pool = uncleared(POOL_BYTES);
    poolBuffer = pool.buffer;
    // Forbid transferring the pool to another thread. Transferring one value would detach all other values in the pool.
    markAsUntransferable(poolBuffer);
    used = 0;
  }
  const at = used;
  used += Math.ceil(size / ALIGNMENT) * ALIGNMENT;
  return at;
};

/**
 * Allocates `size` bytes without clearing them. More than half a pool is taken from `Buffer.allocUnsafe`, which uses
 * its own pool if that is large enough.
 */
export const allocateUnsafe = (size: number): Uint8Array => {
  if (size > POOL_BYTES / 2) {
    const { buffer, byteOffset } = Buffer.allocUnsafe(size);
    return new Uint8Array(buffer, byteOffset, size);
  }
  const at = reserve(size);
  return new Uint8Array(poolBuffer, at, size);
};

/**
 * Copies `bytes`, and calls `read` with the array that holds the copy, and with the copy's offset and size in that
 * array.
 */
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
