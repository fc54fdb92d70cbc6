/**
 * The files to which the frames of a buffer are written: one of the journal's own two files, which are overwritten in
 * turn, or a segment, where the frames stay. A sync is faster where the file was written before, so small commits go to
 * the journal's files and are copied later. For large commits, a second copy would cost more than the slower sync.
 */

import { closeSync, ftruncateSync, openSync, writeFileSync } from 'node:fs';
import { releaseDescriptor } from '../folder/descriptors.ts';
import { openAll, pageBytes, writeFully } from '../folder/files.ts';
import type { Frame } from './frame.ts';
import type { DirectWriter } from './direct-io.ts';
import { FILE_MODE } from '../folder/privacy.ts';

/** Zeros are written ahead of the frames. If a commit changed the size of the file, its sync would take two writes. */
const growthBytesMax = 2 ** 20;
const growthBytesMin = 2 ** 16;
/** Written page by page: after larger writes, the kernel would cache the file and count writes in larger units. */
const zeros = Buffer.alloc(pageBytes);

export interface FileOptions {
  /** How many descriptors to open: one for each commit in flight, since the kernel reports an error once for each. */
  readonly descriptors: number;
  /** The file may not grow beyond this, bytes. For tests of a full disk. */
  readonly fileBytesMax: number;
}

/** An existing file that is written from some position on: a segment. */
export class FrameFile {
  readonly descriptors: readonly number[];
  protected readonly fileBytesMax: number;
  readonly #path: string;
  readonly #position: number;

  constructor(path: string, position: number, { descriptors, fileBytesMax }: FileOptions) {
    const openers = Array.from({ length: descriptors }, () => () => openSync(path, 'r+'));
    this.descriptors = openAll<number[]>(openers, closeSync);
    this.fileBytesMax = fileBytesMax;
    this.#path = path;
    this.#position = position;
  }

  /** With `directWriter`, the frame must begin at a page. */
  append({ slice, at, length }: Frame, directWriter?: DirectWriter): void {
    const position = this.#position + slice.fileAt + at - slice.at;
    const piece = { bytes: slice.bytes, at, length };
    if (directWriter?.write(this.#path, piece, position) === true) return;
    writeFully(this.descriptors[0]!, piece, position, this.fileBytesMax);
  }

  close(): void {
    for (const descriptor of this.descriptors) releaseDescriptor(descriptor);
  }
}

/** One of the journal's own two files. */
export class JournalFile extends FrameFile {
  /** How far the file has been written, zeros included. */
  #size = 0;

  /** Empties the file. */
  constructor(path: string, options: FileOptions) {
    writeFileSync(path, '', { mode: FILE_MODE });
    super(path, 0, options);
  }

  override append(frame: Frame): void {
    const { slice, at, length } = frame;
    const end = slice.fileAt + at - slice.at + length;
    if (end > this.#size) this.#grow(end);
    super.append(frame);
  }

  /** Gives back the space of exceptionally large commits. */
  restart(bytesMax: number): void {
    if (this.#size > 2 * bytesMax + growthBytesMax) this.empty();
  }

  empty(): void {
    ftruncateSync(this.descriptors[0]!, 0);
    this.#size = 0;
  }

  #grow(needed: number): void {
    const wanted = Math.min(this.#size, growthBytesMax) + this.#size;
    const size = Math.ceil(Math.max(needed, wanted) / growthBytesMin) * growthBytesMin;
    for (let at = this.#size; at < Math.min(size, this.fileBytesMax); at += zeros.length) {
      writeFully(this.descriptors[0]!, { bytes: zeros, at: 0, length: zeros.length }, at);
    }
    this.#size = size;
  }
}

/** The part of a file in which frames may stand, as read at an opening. */
export interface JournalBytes {
  readonly path: string;
  /** The segment's number, if the file is a segment. */
  readonly segment?: number;
  /** Where `bytes` begin in the file. */
  readonly position: number;
  readonly bytes: Buffer;
}
