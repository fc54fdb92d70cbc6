/** Compares byte by byte, since the core has no `Buffer`. */
export const sameBytes = (a: Uint8Array, b: Uint8Array): boolean => {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
};

/**
 * The assumed write rate of a slow disk, 8 MB/s, for retry timeouts. Network links need no such rate, because the
 * engine never resends a message that is still in transit.
 */
const DISK_BYTES_PER_MS = 8 * 1024;

/** How much time to allow a peer for writing `bytes`, ms; 0 for small values. */
export const writeMs = (bytes: number): number => Math.floor(bytes / DISK_BYTES_PER_MS);
