/**
 * Memory for bytes that are dropped soon. A `Uint8Array` of more than 64 bytes that has its own memory takes longer to
 * allocate and to collect than a small value takes to encode.
 */

/** Whoever keeps one part keeps all of it. */
const POOL_BYTES = 8 * 1024;

let pool = new ArrayBuffer(0);
let used = 0;

/** The bytes are zero, and are never handed out again. */
export const allocatePooled = (size: number): Uint8Array => {
  if (size > POOL_BYTES / 4) return new Uint8Array(size);
  // A buffer that somebody has transferred has no length.
  if (used + size >= pool.byteLength) {
    pool = new ArrayBuffer(POOL_BYTES);
    used = 0;
  }
  used += size;
  return new Uint8Array(pool, used - size, size);
};
