/**
 * A journal buffer holds in memory everything the journal takes before it turns to its other file. Frames are encoded
 * in this memory, written from it, and read from it until their contents are in a segment and the index. Then the
 * memory is used again, so that commits leave no garbage and find their memory in the processor's cache.
 */

/** A contiguous piece of a buffer: frames one after another, as in the file. */
export interface BufferSlice {
  readonly bytes: Buffer;
  /** View of `bytes`. Reading and writing numbers is several times as fast with it as with the methods of Buffer. */
  readonly view: DataView;
  /** Where the slice begins: in `bytes`, in the buffer, and in the file, which may have a gap before it. */
  readonly at: number;
  readonly bufferAt: number;
  readonly fileAt: number;
  length: number;
}

/** The frames that one flush moves out of the journal. */
export interface Frames {
  readonly slices: readonly BufferSlice[];
  /** Total size of the slices, bytes. */
  readonly length: number;
}

/** A position in the segments. */
export interface SegmentLocation {
  readonly segment: number;
  /** Position of the first byte in the segment. */
  readonly position: number;
}

export const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, length);

export class JournalBuffer implements Frames {
  readonly slices: BufferSlice[] = [];
  /** Size of the pieces of memory in which frames are encoded, bytes. A larger frame gets a piece of its own. */
  readonly #memoryBytes: number;
  readonly #spare: Buffer[] = [];
  #stays = false;

  constructor(memoryBytes: number) {
    this.#memoryBytes = memoryBytes;
  }

  get length(): number {
    const last = this.slices.at(-1);
    return last === undefined ? 0 : last.bufferAt + last.length;
  }

  /** The end of the last frame in the file. */
  get fileLength(): number {
    const last = this.slices.at(-1);
    return last === undefined ? 0 : last.fileAt + last.length;
  }

  /** Returns the slice at whose end a frame of up to `bytesMax` bytes can be encoded. */
  reserve(bytesMax: number): BufferSlice {
    const last = this.slices.at(-1);
    if (last !== undefined && last.at + last.length + bytesMax <= last.bytes.length) return last;
    const spare = bytesMax > this.#memoryBytes ? undefined : this.#spare.pop();
    const bytes = spare ?? Buffer.allocUnsafeSlow(Math.max(bytesMax, this.#memoryBytes));
    return this.#begin(bytes, viewOf(bytes), 0, this.fileLength);
  }

  /** Makes the next frame begin at a multiple of `bytes` in the file. */
  align(bytes: number): void {
    const last = this.slices.at(-1);
    const fileAt = Math.ceil(this.fileLength / bytes) * bytes;
    if (last !== undefined && fileAt > this.fileLength)
      this.#begin(last.bytes, last.view, last.at + last.length, fileAt);
  }

  /**
   * Empties the buffer for reuse. `stays`: the next buffer is not copied to another file, so gaps in its file count.
   */
  restart(stays: boolean): void {
    this.#stays = stays;
    const used = new Set(this.slices.map(({ bytes }) => bytes));
    // Keeps no more spare pieces than the last buffer needed, so that memory for a large buffer is given back.
    this.#spare.length = Math.min(this.#spare.length, used.size);
    for (const bytes of used) if (bytes.length === this.#memoryBytes) this.#spare.push(bytes);
    this.slices.length = 0;
  }

  #begin(bytes: Buffer, view: DataView, at: number, fileAt: number): BufferSlice {
    const slice = { bytes, view, at, bufferAt: this.#stays ? fileAt : this.length, fileAt, length: 0 };
    this.slices.push(slice);
    return slice;
  }
}
