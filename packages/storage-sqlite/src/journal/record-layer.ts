/**
 * The positions of a group's records in the journal, ordered by instance, which is nearly always the order of arrival.
 * Three parallel arrays take half the memory of a Map with one object per record. Such objects would live just long
 * enough for the garbage collector to promote them, and die right after.
 */

import type { BufferSlice } from './buffer.ts';

export class RecordLayer {
  readonly #ids: number[] = [];
  readonly #slices: BufferSlice[] = [];
  readonly #ats: number[] = [];

  get size(): number {
    return this.#ids.length;
  }

  /** Undefined if the index is past the end. */
  idAt(index: number): number | undefined {
    return this.#ids[index];
  }

  sliceAt(index: number): BufferSlice {
    return this.#slices[index]!;
  }

  /** Position of the record's head in the bytes of its slice. */
  offsetAt(index: number): number {
    return this.#ats[index]!;
  }

  has(id: number): boolean {
    const index = this.indexFrom(id);
    return index < this.#ids.length && this.#ids[index] === id;
  }

  /** The index of the first record whose instance is not below `id`; `size` if there is none. */
  indexFrom(id: number): number {
    const ids = this.#ids;
    let from = 0;
    let to = ids.length;
    if (to === 0 || id > ids[to - 1]!) return to;
    // The index if the instances have no gaps.
    const likely = id - ids[0]!;
    if (likely >= 0 && likely < to && ids[likely] === id) return likely;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (ids[middle]! < id) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  /** Replaces the record with this instance, if there is one. */
  put(id: number, slice: BufferSlice, at: number): void {
    const index = this.indexFrom(id);
    if (index === this.#ids.length) {
      this.#ids.push(id);
      this.#slices.push(slice);
      this.#ats.push(at);
      return;
    }
    const replaced = this.#ids[index] === id ? 1 : 0;
    this.#ids.splice(index, replaced, id);
    this.#slices.splice(index, replaced, slice);
    this.#ats.splice(index, replaced, at);
  }

  removeBelow(id: number): void {
    const count = this.indexFrom(id);
    if (count === 0) return;
    this.#ids.splice(0, count);
    this.#slices.splice(0, count);
    this.#ats.splice(0, count);
  }
}
