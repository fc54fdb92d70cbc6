/**
 * The answers to queries, in a ring buffer that a worker shares with the main thread. The worker writes each answer as soon as it
 * has it. So the main thread can take that answer even if the next query blocks the worker, or ends it.
 */

export interface Answer {
  readonly id: number;
  readonly isError: boolean;
  readonly bytes: Buffer;
}

/** A power of two, so that positions stay right when their counters overflow. */
const RING_BYTES = 512 * 1024;
/** A larger answer would leave little room for the others. */
export const RING_ANSWER_BYTES_MAX = RING_BYTES / 16;

/** The cells after the ring count the bytes that were written and read. */
const [WRITTEN, READ] = [RING_BYTES / 4, RING_BYTES / 4 + 1];
/** A record has two cells, and then the answer. Its size is a multiple of this, so that those cells never wrap around. */
const HEAD_BYTES = 8;

const sizeOf = (length: number): number => HEAD_BYTES * (1 + Math.ceil(length / HEAD_BYTES));
const offsetOf = (position: number): number => position & (RING_BYTES - 1);

export class AnswerRing {
  readonly memory: SharedArrayBuffer;
  readonly #bytes: Uint8Array;
  readonly #cells: Int32Array;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(RING_BYTES + 8)) {
    this.memory = memory;
    this.#bytes = new Uint8Array(memory, 0, RING_BYTES);
    this.#cells = new Int32Array(memory);
  }

  /** Only the worker calls this. Returns false if there is no room for the answer. */
  put({ id, isError, bytes }: Answer): boolean {
    const cells = this.#cells;
    const written = Atomics.load(cells, WRITTEN);
    const used = (written - Atomics.load(cells, READ)) | 0;
    if (bytes.length > RING_ANSWER_BYTES_MAX || used + sizeOf(bytes.length) > RING_BYTES) return false;
    const head = offsetOf(written) / 4;
    cells[head] = id;
    cells[head + 1] = 2 * bytes.length + Number(isError);
    const at = offsetOf(written + HEAD_BYTES);
    if (at + bytes.length <= RING_BYTES) this.#bytes.set(bytes, at);
    else {
      this.#bytes.set(bytes.subarray(0, RING_BYTES - at), at);
      this.#bytes.set(bytes.subarray(RING_BYTES - at));
    }
    Atomics.store(cells, WRITTEN, written + sizeOf(bytes.length));
    return true;
  }

  /** Only the main thread calls this. Returns the oldest answer, in memory of its own. */
  take(): Answer | undefined {
    const cells = this.#cells;
    const read = Atomics.load(cells, READ);
    if (read === Atomics.load(cells, WRITTEN)) return undefined;
    const head = offsetOf(read) / 4;
    const [id, length, isError] = [cells[head]!, cells[head + 1]! >> 1, (cells[head + 1]! & 1) === 1];
    const at = offsetOf(read + HEAD_BYTES);
    const bytes = Buffer.alloc(length);
    bytes.set(this.#bytes.subarray(at, at + length));
    if (at + length > RING_BYTES)
      bytes.set(this.#bytes.subarray(0, at + length - RING_BYTES), RING_BYTES - at);
    Atomics.store(cells, READ, read + sizeOf(length));
    return { id, isError, bytes };
  }
}
