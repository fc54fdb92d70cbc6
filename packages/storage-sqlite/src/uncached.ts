/**
 * Writes that bypass the kernel's page cache (`O_DIRECT`, Linux). A segment is hardly ever read again, but an ordinary
 * write takes new pages of memory for all of it. For 126 KB with their sync, that is half of the time and of the CPU.
 *
 * Such a write waits for the disk, and is still durable only after a sync of the file. Where the system, the file system
 * or the runtime does not allow it, `write` says so, and the caller writes as usual.
 */

import { closeSync, constants, openSync } from 'node:fs';
import { pageBytes, writeFully } from './files.ts';
import type { Piece } from './files.ts';

/** Larger pieces are left to the kernel, which gives the disk many parts of them at once. */
export const uncachedBytesMax = 2 ** 20;

const wasmPageBytes = 2 ** 16;

declare const WebAssembly: {
  readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
};

/** The memory must begin at a page, and JavaScript has no other such memory. Throws under `--jitless` or `ulimit -v`. */
function alignedMemory(): Buffer {
  const pages = uncachedBytesMax / wasmPageBytes;
  return Buffer.from(new WebAssembly.Memory({ initial: pages, maximum: pages }).buffer);
}

/** Writes to one file at a time, which stays open until `close` or until another file is written. */
export class UncachedWriter {
  readonly #fileBytesMax: number;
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
  write(path: string, { bytes, at, length }: Piece, position: number): boolean {
    if (this.#isRefused || length > uncachedBytesMax) return false;
    const opened = this.#open(path);
    if (opened === undefined) return false;
    const { memory, descriptor } = opened;
    const padded = Math.ceil(length / pageBytes) * pageBytes;
    bytes.copy(memory, 0, at, at + length);
    memory.fill(0, length, padded);
    try {
      writeFully(descriptor, { bytes: memory, at: 0, length: padded }, position, this.#fileBytesMax);
      return true;
    } catch (error) {
      // The disk's blocks are larger than a page, or the file system refuses only now.
      if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
      this.#isRefused = true;
      return false;
    }
  }

  close(): void {
    const file = this.#file;
    this.#file = undefined;
    if (file !== undefined) closeSync(file.descriptor);
  }

  /** Any failure ends the attempts: if it concerns the disk, the ordinary write meets it too. */
  #open(path: string): { readonly memory: Buffer; readonly descriptor: number } | undefined {
    if (this.#file?.path !== path) this.close();
    try {
      this.#memory ??= alignedMemory();
      this.#file ??= { path, descriptor: openSync(path, constants.O_WRONLY | constants.O_DIRECT) };
      return { memory: this.#memory, descriptor: this.#file.descriptor };
    } catch {
      this.#isRefused = true;
      return undefined;
    }
  }
}
