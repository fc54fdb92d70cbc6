/**
 * The floor's bytes. A frame holds all that was proposed in one turn of the event loop, with a batch for each group.
 * The same frame is the message to the followers and the record in every journal. Numbers are little-endian.
 */

import { crc32 } from 'node:zlib';

/** The offsets in the head of a frame, whose fields have 32 bits. The batches follow it. */
export const FRAME = { checksum: 0, length: 4, chosenUpTo: 8, number: 12, batches: 16 } as const;
/** The offsets in the head of a batch. `nowMs` is a double. Each of the values that follow begins with its length. */
export const BATCH = { groupIdx: 0, count: 4, firstSeq: 8, nowMs: 12, values: 20 } as const;
export const LENGTH_BYTES = 4;

const FIRST_CAPACITY = 4096;

/** Collects copies of one group's values, until a frame takes them. */
export class BatchWriter {
  readonly #groupIdx: number;
  #bytes = Buffer.allocUnsafeSlow(FIRST_CAPACITY);
  #view = new DataView(this.#bytes.buffer);
  #size = 0;
  #count = 0;
  #firstSeq = 1;

  constructor(groupIdx: number) {
    this.#groupIdx = groupIdx;
  }

  get byteLength(): number {
    return BATCH.values + this.#size;
  }

  append(value: Uint8Array): void {
    const end = this.#size + LENGTH_BYTES + value.length;
    if (end > this.#bytes.length) this.#grow(2 * end);
    this.#view.setUint32(this.#size, value.length, true);
    this.#bytes.set(value, this.#size + LENGTH_BYTES);
    this.#size = end;
    this.#count++;
  }

  /** Writes the batch into the frame, and begins the next batch. Returns the offset behind what it wrote. */
  moveTo(frame: Buffer, at: number): number {
    frame.writeUInt32LE(this.#groupIdx, at + BATCH.groupIdx);
    frame.writeUInt32LE(this.#count, at + BATCH.count);
    frame.writeUInt32LE(this.#firstSeq, at + BATCH.firstSeq);
    frame.writeDoubleLE(Date.now(), at + BATCH.nowMs);
    const copied = this.#bytes.copy(frame, at + BATCH.values, 0, this.#size);
    this.#firstSeq += this.#count;
    this.#size = this.#count = 0;
    return at + BATCH.values + copied;
  }

  #grow(capacity: number): void {
    const larger = Buffer.allocUnsafeSlow(capacity);
    larger.set(this.#bytes);
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }
}

const checksumOf = (frame: Buffer): number => crc32(frame.subarray(FRAME.length));

export const numberOf = (frame: Buffer): number => frame.readUInt32LE(FRAME.number);

/** The number of the last frame that the leader knew to be chosen when it sent this one. */
export const chosenUpToOf = (frame: Buffer): number => frame.readUInt32LE(FRAME.chosenUpTo);

/** Empties the writers into a new frame. */
export const frameOf = (
  writers: readonly BatchWriter[],
  head: { number: number; chosenUpTo: number },
): Buffer => {
  let length: number = FRAME.batches;
  for (const writer of writers) length += writer.byteLength;
  const frame = Buffer.allocUnsafe(length);
  let at: number = FRAME.batches;
  for (const writer of writers) at = writer.moveTo(frame, at);
  frame.writeUInt32LE(length, FRAME.length);
  frame.writeUInt32LE(head.chosenUpTo, FRAME.chosenUpTo);
  frame.writeUInt32LE(head.number, FRAME.number);
  frame.writeUInt32LE(checksumOf(frame), FRAME.checksum);
  return frame;
};

/** Returns the frame that begins at this offset of a message. Throws if its checksum is wrong. */
export const frameAt = (message: Buffer, at: number): Buffer => {
  const frame = message.subarray(at, at + message.readUInt32LE(at + FRAME.length));
  if (checksumOf(frame) !== frame.readUInt32LE(FRAME.checksum)) throw new Error('a frame is damaged');
  return frame;
};

/** A vote is the number of a frame. It also covers all earlier frames. */
export const voteFor = (frame: Buffer): Buffer => frame.subarray(FRAME.number, FRAME.batches);

export const votedUpToOf = (vote: Buffer): number => vote.readUInt32LE(0);
