/**
 * The places of an extent's values. For each record, in the order of instances: the distance of its instance from the
 * first one, the position of its value in the segment, its length and its checksum; four little-endian numbers of 32
 * bits.
 */

export const placeBytes = 16;
/** Number of places in one extent, at most. They are always read and written together. */
export const placesMax = 1024;
/** Bytes that a record takes in a segment besides its value, at most: a frame of its own, and its group's meta. */
export const overheadBytes = 128;
/** Instances further apart go into separate extents. Otherwise reads between them would look into the extent. */
const distanceMax = placesMax;

/** The place of one value. */
export interface Place {
  readonly instanceId: number;
  /** Position in the segment. */
  readonly position: number;
  readonly length: number;
  readonly valueChecksum: number;
}

export class Places {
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
    return this.#length / placeBytes;
  }

  /** About how many bytes of the segment these records need. */
  get neededBytes(): number {
    return this.#neededBytes;
  }

  get lastInstanceId(): number {
    return this.instanceAt(this.size - 1);
  }

  /** The places as stored. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  instanceAt(index: number): number {
    return this.firstInstanceId + this.#number(index, 0);
  }

  at(index: number): Place {
    return {
      instanceId: this.instanceAt(index),
      position: this.#number(index, 1),
      length: this.#number(index, 2),
      valueChecksum: this.#number(index, 3),
    };
  }

  hasRoomFor(instanceId: number): boolean {
    return this.size === 0 || (this.size < placesMax && instanceId - this.lastInstanceId <= distanceMax);
  }

  /** Appends a place. Its instance must be above the last one. */
  add({ instanceId, position, length, valueChecksum }: Place): void {
    if (this.#length === this.#bytes.length) this.#grow();
    this.#view.setUint32(this.#length, instanceId - this.firstInstanceId, true);
    this.#view.setUint32(this.#length + 4, position, true);
    this.#view.setUint32(this.#length + 8, length, true);
    this.#view.setUint32(this.#length + 12, valueChecksum, true);
    this.#length += placeBytes;
    this.#neededBytes += overheadBytes + length;
  }

  /** The index of the first place whose instance is not below `instanceId`; `size` if there is none. */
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
  filter(isKept: (instanceId: number) => boolean): Places | undefined {
    let kept: Places | undefined;
    for (let index = 0; index < this.size; index++) {
      const place = this.at(index);
      if (!isKept(place.instanceId)) continue;
      kept ??= new Places(place.instanceId);
      kept.add(place);
    }
    return kept;
  }

  #number(index: number, column: number): number {
    return this.#view.getUint32(index * placeBytes + 4 * column, true);
  }

  #grow(): void {
    const grown = new Uint8Array(Math.min(Math.max(4, 4 * this.size), placesMax) * placeBytes);
    grown.set(this.#bytes);
    this.#bytes = grown;
    this.#view = viewOf(grown);
  }
}

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, length);
