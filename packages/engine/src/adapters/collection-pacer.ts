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
 * A full collection is early if it comes within `EARLY_MS` of the previous one, and the values in between have a size in
 * the range `EARLY_BYTES`. After fewer bytes, the values cannot be its cause.
 */
const EARLY_MS = 5_000;
const EARLY_BYTES = { min: 2 ** 18, max: 2 ** 23 };
/** The bytes of garbage for each byte of a value. Each early collection moves on to the next factor. */
const FACTORS = [0, 4, 6, 9, 14, 21, 32];
/**
 * The garbage is useless, and ends, if even the highest factor does not put off `FUTILE_MAX` collections in a row. A
 * collection is put off if it comes after `GAIN_MIN` times as many bytes as it did without garbage.
 */
const FUTILE_MAX = 6;
const GAIN_MIN = 1.5;
/** After this many bytes without an early collection, the factor goes down a step. Useless garbage ends for as long. */
const CALM_BYTES = 2 ** 29;
/** A larger value counts only this much towards the garbage, which is then enough for a minor collection. */
const VALUE_BYTES_MAX = 2 ** 20;
/** The length of each array of garbage. An item takes 8 bytes. */
const ARRAY_LENGTH = 2048;
const ARRAY_BYTES = 8 * ARRAY_LENGTH;

export interface CollectionPacerParts {
  /** Calls `collected` with the time of each full collection, until the returned function is called. */
  readonly observe: (collected: (atMs: number) => void) => () => void;
  /** Allocates `ARRAY_BYTES` of garbage. */
  readonly allocate: () => void;
}

export class CollectionPacer {
  readonly #parts: CollectionPacerParts;
  #stopObserving: (() => void) | undefined;
  /** The index in `FACTORS`. */
  #step = 0;
  #futile = 0;
  /** The bytes of values between the last two collections without garbage. */
  #unpacedBytes = 0;
  #collectedMs = -Infinity;
  /** The bytes of values since the last full collection, and since the last change of the step. */
  #sinceCollection = 0;
  #sinceStep = 0;
  #owedBytes = 0;

  constructor(parts: CollectionPacerParts) {
    this.#parts = parts;
  }

  /** Counts a value of the log. A node allocates two to five buffers of that size for it. */
  passed(bytes: number): void {
    this.#sinceCollection += bytes;
    if (this.#step > 0) this.#allocate(bytes);
    else if (this.#sinceCollection > EARLY_BYTES.max)
      this.#stopObserving ??= this.#parts.observe((atMs) => this.#collected(atMs));
  }

  #collected(atMs: number): void {
    const bytes = this.#sinceCollection;
    const isSoon = atMs - this.#collectedMs < EARLY_MS;
    this.#sinceCollection = 0;
    this.#collectedMs = atMs;
    // Stop if the load is over, so that no observer stays behind in a process whose nodes have closed.
    if (!isSoon && bytes < EARLY_BYTES.min) return this.#stop(0);
    if (!isSoon || bytes < EARLY_BYTES.min || bytes > EARLY_BYTES.max) return void (this.#futile = 0);
    this.#sinceStep = 0;
    if (this.#step === 0) this.#unpacedBytes = bytes;
    if (this.#step < FACTORS.length - 1) this.#step++;
    else if (bytes >= GAIN_MIN * this.#unpacedBytes) this.#futile = 0;
    else if (++this.#futile === FUTILE_MAX) this.#stop(CALM_BYTES);
  }

  /** Ends the garbage and the observation. The observation begins again `pauseBytes` later than in a new pacer. */
  #stop(pauseBytes: number): void {
    this.#stopObserving?.();
    this.#stopObserving = undefined;
    this.#step = this.#futile = 0;
    this.#sinceCollection = -pauseBytes;
  }

  #allocate(bytes: number): void {
    this.#owedBytes += FACTORS[this.#step]! * Math.min(bytes, VALUE_BYTES_MAX);
    for (; this.#owedBytes >= ARRAY_BYTES; this.#owedBytes -= ARRAY_BYTES) this.#parts.allocate();
    this.#sinceStep += bytes;
    if (this.#sinceStep < CALM_BYTES) return;
    this.#sinceStep = 0;
    this.#step--;
  }
}

const observeFullCollections: CollectionPacerParts['observe'] = (collected) => {
  const observer = new PerformanceObserver((list) => {
    const fullCollections = list.getEntries().filter((entry) => {
      const { kind } = (entry as unknown as { readonly detail: NodeGCPerformanceDetail }).detail;
      return kind === constants.NODE_PERFORMANCE_GC_MAJOR;
    });
    // Report only the last of the collections that Node.js delivers together. No value has passed between their reports.
    if (fullCollections.length > 0) collected(fullCollections.at(-1)!.startTime);
  });
  observer.observe({ type: 'gc' });
  return () => observer.disconnect();
};

/** Holds the latest garbage, so that the compiler cannot leave out the allocation. */
const latest: { garbage?: unknown } = {};

/** The pacer of this thread's heap, which all nodes of the thread share. */
export const collectionPacer: CollectionPacer = new CollectionPacer({
  observe: observeFullCollections,
  // oxlint-disable-next-line unicorn/no-new-array -- it is the length
  allocate: () => void (latest.garbage = new Array<never>(ARRAY_LENGTH)),
});
