/**
 * The port for compression. It runs on threads in production, and synchronously in simulations, which must be
 * repeatable.
 */

export interface Compression {
  deflate(bytes: Uint8Array): Promise<Uint8Array>;
  /** Rejects if the stream is invalid or its output exceeds `lengthMax`. Never allocates more than that. */
  inflate(bytes: Uint8Array, lengthMax: number): Promise<Uint8Array>;
}
