/**
 * A pool of buffers into which a sender reads files. A buffer is reused once all chunks in it are acknowledged.
 * Allocating a new buffer for each read would create garbage outside V8's heap, and V8 collects the whole heap after
 * every 64 MiB of such garbage.
 */

export interface ReadBuffer {
  readonly bytes: Uint8Array;
  /** The number of users that have not released the buffer yet. */
  users: number;
}

export class ReadBuffers {
  readonly #bytes: number;
  readonly #freeMax: number;
  readonly #free: Uint8Array[] = [];

  /** `bytes` is the size of each buffer, `freeMax` the maximum number of unused buffers. */
  constructor(bytes: number, freeMax: number) {
    this.#bytes = bytes;
    this.#freeMax = freeMax;
  }

  /** Returns a buffer with one user and arbitrary contents. */
  take(): ReadBuffer {
    return { bytes: this.#free.pop() ?? new Uint8Array(this.#bytes), users: 1 };
  }

  /** Removes one user, who must not read the buffer any more. */
  release(buffer: ReadBuffer): void {
    if (--buffer.users === 0 && this.#free.length < this.#freeMax) this.#free.push(buffer.bytes);
  }
}
