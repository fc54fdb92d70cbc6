/**
 * Bounds the memory of one run of a schema. A library makes an issue for each wrong field of each element, so an argument of
 * 1 MiB can cost gigabytes, and V8 ends a process whose heap is full. Standard Schema has no way to stop at the first issue,
 * and nothing can interrupt a run. So the heap is measured while the parts of zod or valibot run (`countPart`), and while any
 * other schema reads its argument (`observeReads`).
 */

import { runInThisContext } from 'node:vm';
import { heapLimitBytes, oldHeapBytes } from './heap.ts';
import { ITEMS_PER_READ } from './observed-reads.ts';

const MiB = 2 ** 20;
/** A valid argument takes about as much as its decoded value: 64 MiB for a million objects. */
const BYTES_MAX = 128 * MiB;
const BYTES_MIN = 32 * MiB;
/** A library may need twice as much again to write out its issues. */
const SHARE_OF_ROOM = 1 / 6;

/** The real one, since an application's test may fake the global. */
const nextTick = runInThisContext('process.nextTick') as (callback: () => void) => void;

/** The run whose synchronous part is on the stack. The parts of a schema are shared, so they cannot know it otherwise. */
let current: SchemaMemory | undefined;

/** Called whenever a part of a schema runs. @throws as `SchemaMemory.measure` does */
export const countPart = (): void => current?.countPart();

export class SchemaMemory {
  /** Set once the schema has taken too much. Its result is void then, since it may have caught this error. */
  excess: Error | undefined;
  #parts = 0;
  #takenBytes = 0;
  #bytesMax: number | undefined;
  /** Undefined after the synchronous part, and once the event loop has gone on, since other work has then used the heap. */
  #lastBytes: number | undefined;
  #isOver = false;

  run<T>(body: () => T): T {
    const outer = current;
    // oxlint-disable-next-line typescript/no-this-alias -- see `current`
    current = this;
    try {
      return body();
    } finally {
      current = outer;
      this.#lastBytes = undefined;
    }
  }

  /** The output may hold parts of the argument, which are read again. */
  end(): void {
    this.#isOver = true;
  }

  countPart(): void {
    if (++this.#parts % ITEMS_PER_READ === 0 || this.excess !== undefined) this.measure();
  }

  /** Only the old generation counts, so what a union tries and drops at once costs nothing. @throws `excess` */
  measure(): void {
    if (this.#isOver) return;
    if (this.excess !== undefined) throw this.excess;
    const bytes = oldHeapBytes();
    if (this.#lastBytes === undefined) nextTick(() => (this.#lastBytes = undefined));
    this.#takenBytes += Math.max(0, bytes - (this.#lastBytes ?? bytes));
    this.#lastBytes = bytes;
    if (this.#takenBytes <= BYTES_MIN) return;
    this.#bytesMax ??= Math.min(BYTES_MAX, BYTES_MIN + Math.max(0, heapLimitBytes() - bytes) * SHARE_OF_ROOM);
    if (this.#takenBytes <= this.#bytesMax) return;
    const needs = `its check needs more than ${Math.floor(this.#bytesMax / MiB)} MiB of memory`;
    this.excess = new Error(
      `${needs}, probably because very many of its items are wrong; send fewer items in one call`,
    );
    // Until the stack is a text, its frames keep all that the schema has made.
    void this.excess.stack;
    throw this.excess;
  }
}
