/**
 * Writes that bypass the kernel's page cache (`O_DIRECT`, Linux). A segment is hardly ever read again, but an ordinary
 * write takes new pages of memory for all of it. For 126 KB with their sync, that is half of the time and of the CPU.
 *
 * Such a write waits for the disk, and is still durable only after a sync of the file. Where the system or the file
 * system does not allow it, `write` says so, and the caller writes as usual.
 */

import { closeSync, constants, openSync } from 'node:fs';
import { pageBytes, writeFully } from '../folder/files.ts';
import type { Piece } from '../folder/files.ts';
import { isShortage } from '../base/shortage.ts';

/** Larger pieces are left to the kernel, which gives the disk many parts of them at once. */
export const directIoBytesMax = 2 ** 20;

/** Memory from `malloc` begins at a multiple of this. */
const allocationBytes = 8;

/** Writes to one file at a time, which stays open until `close` or until another file is written. */
export class DirectWriter {
  readonly #fileBytesMax: number;
  /** Aligned as the disk needs it. */
  #memory: Buffer | undefined;
  #file: { readonly path: string; readonly descriptor: number } | undefined;
  #isRefused = !('O_DIRECT' in constants);

  /** `fileBytesMax`: see `writeFully`. */
  constructor(fileBytesMax = Infinity) {
    this.#fileBytesMax = fileBytesMax;
  }

  /**
   * Writes the piece to an existing file, and zeros up to the end of its last page. `position` is the beginning of a
   * page. Returns false if the piece must be written in the ordinary way. Throws if the disk fails.
   */
  write(path: string, piece: Piece, position: number): boolean {
    if (this.#isRefused || piece.length > directIoBytesMax) return false;
    const descriptor = this.#open(path);
    if (descriptor === undefined) return false;
    this.#isRefused = !this.#writePadded(descriptor, piece, position);
    return !this.#isRefused;
  }

  close(): void {
    const file = this.#file;
    this.#file = undefined;
    if (file !== undefined) closeSync(file.descriptor);
  }

  /** Undefined after any failure: if it concerns the disk, the ordinary write meets it too. */
  #open(path: string): number | undefined {
    if (this.#file?.path !== path) this.close();
    try {
      this.#file ??= { path, descriptor: openSync(path, constants.O_WRONLY | constants.O_DIRECT) };
      return this.#file.descriptor;
    } catch (error) {
      this.#isRefused = !isShortage(error);
      return undefined;
    }
  }

  #writePadded(descriptor: number, { bytes, at, length }: Piece, position: number): boolean {
    const memory = (this.#memory ??= this.#findMemory(descriptor, position));
    if (memory === undefined) return false;
    const padded = Math.ceil(length / pageBytes) * pageBytes;
    memory.set(bytes.subarray(at, at + length));
    memory.fill(0, length, padded);
    return this.#attempt(descriptor, { bytes: memory, at: 0, length: padded }, position);
  }

  /**
   * JavaScript does not tell where its memory is. So this writes zeros, where the first piece is about to go, from one
   * address after the other until the kernel takes them. (`WebAssembly.Memory` is aligned, but reserves 10 GB of
   * addresses, which under `ulimit -v` the rest of the process then lacks.)
   */
  #findMemory(descriptor: number, position: number): Buffer | undefined {
    const bytes = Buffer.alloc(directIoBytesMax + pageBytes);
    for (let at = 0; at < pageBytes; at += allocationBytes) {
      if (this.#attempt(descriptor, { bytes, at, length: pageBytes }, position)) return bytes.subarray(at);
    }
    return undefined;
  }

  /** Returns false if the memory or the position is not aligned well enough, or the file system refuses only now. */
  #attempt(descriptor: number, piece: Piece, position: number): boolean {
    try {
      writeFully(descriptor, piece, position, this.#fileBytesMax);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EINVAL') return false;
      throw error;
    }
  }
}
