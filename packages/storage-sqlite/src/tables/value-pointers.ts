/**
 * The pointers to an extent's values (the column `places`). For each record, in the order of instances: the distance of
 * its instance from the first one, the position of its value in the segment, its length and its checksum; four
 * little-endian numbers of 32 bits.
 */

import { viewOf } from '../journal/buffer.ts';

export const pointerBytes = 16;
/** Number of pointers in one extent, at most. They are always read and written together. */
export const pointersMax = 1024;
/** Bytes that a record takes in a segment besides its value, at most: a frame of its own, and its group's meta. */
export const overheadBytes = 128;
/** Instances further apart go into separate extents. Otherwise reads between them would look into the extent. */
const distanceMax = pointersMax;

/** Where one value is stored. */
export interface ValuePointer {
  readonly instanceId: number;
  /** Position in the segment. */
  readonly position: number;
  readonly length: number;
  readonly valueChecksum: number;
}

export class ValuePointers {
  readonly firstInstanceId: number;
  #bytes: Uint8Array;
  #view: DataView;
  #length: number;
  #neededBytes = 0;

  constructor(firstInstanceId: number, stored: Uint8Array = new Uint8Array(0)) {
    this.firstInstanceId = firstInstanceId;
    this.#bytes = stored;
    this.#view = viewOf(stored);
    this.#length = stored.length;
    for (let index = 0; index < this.size; index++) {
      this.#neededBytes += overheadBytes + this.#number(index, 2);
    }
  }

  get size(): number {
    return this.#length / pointerBytes;
  }

  /** About how many bytes of the segment these records need. */
  get neededBytes(): number {
    return this.#neededBytes;
  }

  get lastInstanceId(): number {
    return this.instanceAt(this.size - 1);
  }

  /** The pointers as stored. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  instanceAt(index: number): number {
    return this.firstInstanceId + this.#number(index, 0);
  }

  at(index: number): ValuePointer {
    return {
      instanceId: this.instanceAt(index),
      position: this.#number(index, 1),
      length: this.#number(index, 2),
      valueChecksum: this.#number(index, 3),
    };
  }

  hasRoomFor(instanceId: number): boolean {
    return this.size === 0 || (this.size < pointersMax && instanceId - this.lastInstanceId <= distanceMax);
  }

  /** Appends a pointer. Its instance must be above the last one. */
  add({ instanceId, position, length, valueChecksum }: ValuePointer): void {
    if (this.#length === this.#bytes.length) this.#grow();
    this.#view.setUint32(this.#length, instanceId - this.firstInstanceId, true);
    this.#view.setUint32(this.#length + 4, position, true);
    this.#view.setUint32(this.#length + 8, length, true);
    this.#view.setUint32(this.#length + 12, valueChecksum, true);
    this.#length += pointerBytes;
    this.#neededBytes += overheadBytes + length;
  }

  /** The index of the first pointer whose instance is not below `instanceId`; `size` if there is none. */
  indexFrom(instanceId: number): number {
    let [from, to] = [0, this.size];
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (this.instanceAt(middle) < instanceId) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  /** Undefined if nothing is kept. */
  filter(isKept: (instanceId: number) => boolean): ValuePointers | undefined {
    let kept: ValuePointers | undefined;
    for (let index = 0; index < this.size; index++) {
      const pointer = this.at(index);
      if (!isKept(pointer.instanceId)) continue;
      kept ??= new ValuePointers(pointer.instanceId);
      kept.add(pointer);
    }
    return kept;
  }

  #number(index: number, column: number): number {
    return this.#view.getUint32(index * pointerBytes + 4 * column, true);
  }

  #grow(): void {
    const grown = new Uint8Array(Math.min(Math.max(4, 4 * this.size), pointersMax) * pointerBytes);
    grown.set(this.#bytes);
    this.#bytes = grown;
    this.#view = viewOf(grown);
  }
}
