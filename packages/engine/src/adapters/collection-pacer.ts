/**
 * Keeps V8 from running a full garbage collection for every few megabytes of values.
 *
 * The memory of a buffer is outside V8's heap. A minor collection frees it, but only allocations on the heap cause such
 * a collection, one for about 30 MB. Meanwhile V8 counts new buffers against its old generation, where a small process
 * has as little as 8 MB to spare. A busy node makes many buffers and few objects. So it would run several full
 * collections a second and hardly a minor one, which costs a third of its rate (docs/internals/speed.md).
 *
 * When full collections follow each other that closely, the pacer allocates short-lived arrays in proportion to the
 * values, so that the minor collections come first. In a process without that problem, it only counts bytes.
 */

import { constants, PerformanceObserver, type NodeGCPerformanceDetail } from 'node:perf_hooks';

/**
 * A full collection is too early if the values since the previous one have a size in this range, bytes. After fewer
 * bytes, the values cannot be its cause.
 */
const EARLY_BYTES = { min: 2 ** 18, max: 2 ** 23 };
/** The bytes of garbage for each byte of a value. Each early collection raises the factor by `STEP`, within these bounds. */
const FACTOR = { min: 4, max: 32 };
const STEP = 1.5;
/** The factor goes down by one step each time that this many bytes have passed without an early collection. */
const CALM_BYTES = 2 ** 29;
/** Larger values are not counted. They often outlive minor collections, so that only a full collection frees them. */
const VALUE_BYTES_MAX = 2 ** 19;
/** The length of each array of garbage. An item takes 8 bytes. */
const ARRAY_LENGTH = 2048;
const ARRAY_BYTES = 8 * ARRAY_LENGTH;

export interface CollectionPacerParts {
  /** Calls `collected` after each full collection from now on. */
  readonly observe: (collected: () => void) => void;
  /** Allocates `ARRAY_BYTES` of garbage. */
  readonly allocate: () => void;
}

export class CollectionPacer {
  readonly #parts: CollectionPacerParts;
  #isObserving = false;
  #factor = 0;
  /** The bytes of values since the last full collection, and since the last change of the factor. */
  #sinceCollection = 0;
  #sinceChange = 0;
  #owedBytes = 0;

  constructor(parts: CollectionPacerParts) {
    this.#parts = parts;
  }

  /** Counts a value of the log. A node allocates two to five buffers of that size for it. */
  passed(bytes: number): void {
    if (bytes > VALUE_BYTES_MAX) return;
    this.#sinceCollection += bytes;
    if (this.#factor > 0) this.#allocate(bytes);
    else if (!this.#isObserving && this.#sinceCollection > EARLY_BYTES.max) this.#observe();
  }

  #observe(): void {
    this.#isObserving = true;
    this.#parts.observe(() => {
      const bytes = this.#sinceCollection;
      this.#sinceCollection = 0;
      if (bytes < EARLY_BYTES.min || bytes > EARLY_BYTES.max) return;
      this.#factor = Math.min(Math.max(STEP * this.#factor, FACTOR.min), FACTOR.max);
      this.#sinceChange = 0;
    });
  }

  #allocate(bytes: number): void {
    this.#owedBytes += this.#factor * bytes;
    for (; this.#owedBytes >= ARRAY_BYTES; this.#owedBytes -= ARRAY_BYTES) this.#parts.allocate();
    this.#sinceChange += bytes;
    if (this.#sinceChange < CALM_BYTES) return;
    this.#sinceChange = 0;
    this.#factor = this.#factor > FACTOR.min ? this.#factor / STEP : 0;
  }
}

/** Holds the latest garbage, so that the compiler cannot leave out the allocation. */
const latest: { garbage?: unknown } = {};

/** The pacer of this thread's heap, which all nodes of the thread share. */
export const collectionPacer: CollectionPacer = new CollectionPacer({
  observe: (collected) =>
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) {
        const { kind } = (entry as unknown as { readonly detail: NodeGCPerformanceDetail }).detail;
        if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) collected();
      }
    }).observe({ type: 'gc' }),
  // oxlint-disable-next-line unicorn/no-new-array -- it is the length
  allocate: () => void (latest.garbage = new Array<never>(ARRAY_LENGTH)),
});
