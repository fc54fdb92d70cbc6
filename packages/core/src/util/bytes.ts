/** Compares byte by byte, since the core has no `Buffer`. */
export const sameBytes = (a: Uint8Array, b: Uint8Array): boolean => {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
};

/**
 * The slowest link that is supported carries 8 MB/s. On a slower one, large values are sent again while the first copy
 * is still on its way.
 */
const LINK_BYTES_PER_MS = 8 * 1024;

/** How much time to allow for the transfer of `bytes`, ms; 0 for small values. */
export const travelMs = (bytes: number): number => Math.floor(bytes / LINK_BYTES_PER_MS);
