/**
 * Produces the chunks of a checkpoint in order, starting from a given position. For each chunk, it reads a part of a
 * file, leaves out the blocks that the receiver already has in an older checkpoint (the base), and compresses the rest
 * if that saves enough.
 */

import type { OpenFile } from '@gaios/sm-base';
import { differenceOf } from './block-hashes.ts';
import type { Compression } from '../base/compression.ts';
import { readExactly } from '../base/file-io.ts';
import { pageEnd } from './hash-pages.ts';
import type { ManifestFile } from '../store/manifest.ts';
import type { CheckpointMessageOf } from './messages.ts';
import { ReadBuffers, type ReadBuffer } from './read-buffers.ts';
import type { Position } from './staging.ts';
import type { CheckpointStore } from '../store/store.ts';
import type { StoredCheckpoint } from '../store/stored.ts';

export type ChunkBody = Pick<
  CheckpointMessageOf<'SendFile'>,
  'fileIdx' | 'offset' | 'length' | 'kept' | 'encoding' | 'data'
>;

/**
 * A part of a file that is ready to be sent. Call `free` when the body is no longer needed, so that its buffer can be
 * reused.
 */
export interface Chunk {
  readonly body: ChunkBody;
  readonly free: () => void;
}

export interface ChunkPorts {
  readonly store: CheckpointStore;
  /** Undefined to send everything uncompressed. */
  readonly compression: Compression | undefined;
}

/**
 * Compression must save at least an eighth. If it does not, it is skipped for the next chunks, and for twice as many
 * after each further failure.
 */
const WORTH = 7 / 8;
const TRY_AGAIN_AFTER = 16;
const TRY_AGAIN_AFTER_MAX = 256;
/** For shorter data, the overhead of a deflate stream exceeds the savings. */
const COMPRESS_BYTES_MIN = 128;

/** Several chunks are read at once, since a system call per chunk takes as long as the chunk itself. */
const READ_AHEAD_CHUNKS = 4;

const nothing = (): void => {};

export class Chunks {
  readonly #ports: ChunkPorts;
  readonly #checkpoint: StoredCheckpoint;
  readonly #chunkBytes: number;
  #fileIdx: number;
  #offset: number;
  #file: OpenFile | undefined;
  readonly #buffers: ReadBuffers;
  #ahead: ReadBuffer | undefined;
  #aheadFrom = 0;
  #aheadBytes = 0;
  #skipCompression = 0;
  #skipNext = TRY_AGAIN_AFTER;

  constructor(
    ports: ChunkPorts,
    checkpoint: StoredCheckpoint,
    from: Position & {
      readonly chunkBytes: number;
      /** The maximum size of all chunks that are not freed yet. Determines how many buffers are kept. */
      readonly windowBytes: number;
    },
  ) {
    this.#ports = ports;
    this.#checkpoint = checkpoint;
    this.#chunkBytes = from.chunkBytes;
    const aheadBytes = READ_AHEAD_CHUNKS * from.chunkBytes;
    this.#buffers = new ReadBuffers(aheadBytes, Math.ceil(from.windowBytes / aheadBytes) + 1);
    this.#fileIdx = from.fileIdx;
    this.#offset = from.offset;
    this.#skipWhole();
  }

  get position(): Position {
    return { fileIdx: this.#fileIdx, offset: this.#offset };
  }

  /**
   * Returns the next chunk, or undefined at the end. `baseHashes` are those of the base's blocks from `position` on.
   * Rejects with STORAGE_IO, CHECKPOINT_DAMAGED.
   */
  async next(baseHashes: Uint8Array): Promise<Chunk | undefined> {
    const file = this.#current;
    if (file === undefined) return undefined;
    const fileIdx = this.#fileIdx;
    const offset = this.#offset;
    const length = Math.min(this.#chunkBytes, file.size - offset, pageEnd(offset) - offset);
    const { bytes, buffer } = await this.#read(file, length);
    const { kept, data } = differenceOf(bytes, baseHashes);
    const packed = await this.#compressed(data);
    const isView = packed === undefined && data.buffer === bytes.buffer;
    if (isView) buffer.users++;
    await this.#advance(length, file);
    const encoding = packed === undefined ? 'plain' : 'deflate';
    const body: ChunkBody = { fileIdx, offset, length, kept, encoding, data: packed ?? data };
    return { body, free: isView ? () => this.#buffers.release(buffer) : nothing };
  }

  async close(): Promise<void> {
    this.#letGo();
    const file = this.#file;
    this.#file = undefined;
    await file?.close().catch(() => {});
  }

  /** Returns a view of the read-ahead buffer, which it fills first if necessary. */
  async #read(
    file: ManifestFile,
    length: number,
  ): Promise<{ readonly bytes: Uint8Array; readonly buffer: ReadBuffer }> {
    const ahead = this.#ahead;
    const at = this.#offset - this.#aheadFrom;
    if (ahead !== undefined && at >= 0 && at + length <= this.#aheadBytes) {
      return { bytes: ahead.bytes.subarray(at, at + length), buffer: ahead };
    }
    this.#letGo();
    this.#file ??= await this.#ports.store.open(this.#checkpoint, file);
    const buffer = this.#buffers.take();
    const from = this.#offset;
    const bytes = Math.min(buffer.bytes.length, file.size - from);
    await readExactly(this.#file, buffer.bytes.subarray(0, bytes), from);
    this.#ahead = buffer;
    this.#aheadFrom = from;
    this.#aheadBytes = bytes;
    return { bytes: buffer.bytes.subarray(0, length), buffer };
  }

  #letGo(): void {
    if (this.#ahead !== undefined) this.#buffers.release(this.#ahead);
    this.#ahead = undefined;
  }

  get #current(): ManifestFile | undefined {
    return this.#checkpoint.manifest.files[this.#fileIdx];
  }

  async #compressed(data: Uint8Array): Promise<Uint8Array | undefined> {
    const { compression } = this.#ports;
    if (compression === undefined || data.length < COMPRESS_BYTES_MIN) return undefined;
    if (this.#skipCompression > 0) {
      this.#skipCompression--;
      return undefined;
    }
    const packed = await compression.deflate(data);
    if (packed.length <= data.length * WORTH) {
      this.#skipNext = TRY_AGAIN_AFTER;
      return packed;
    }
    this.#skipCompression = this.#skipNext;
    this.#skipNext = Math.min(2 * this.#skipNext, TRY_AGAIN_AFTER_MAX);
    return undefined;
  }

  async #advance(length: number, file: ManifestFile): Promise<void> {
    this.#offset += length;
    if (this.#offset < file.size) return;
    await this.close();
    this.#skipWhole();
  }

  /** Skips the files of which nothing is left to send, including empty files. */
  #skipWhole(): void {
    for (let file = this.#current; file !== undefined && this.#offset >= file.size; file = this.#current) {
      this.#fileIdx++;
      this.#offset = 0;
    }
  }
}
