/** The floor's journal: one file that is written in a circle, over blocks that exist already. That is the cheapest sync. */

import { fdatasyncSync, openSync, writeSync } from 'node:fs';

const FILE_BYTES = 8 * 2 ** 20;
const PAGE_BYTES = 4096;

/** The file stays open until the process ends. */
export class Journal {
  readonly #descriptor: number;
  readonly #syncs: boolean;
  #at = 0;

  constructor(file: string, syncs = true) {
    this.#descriptor = openSync(file, 'w');
    this.#syncs = syncs;
    // Write single pages. Otherwise the kernel would count later writes in larger units.
    const page = Buffer.alloc(PAGE_BYTES);
    for (let at = 0; at < FILE_BYTES; at += PAGE_BYTES) writeSync(this.#descriptor, page, 0, PAGE_BYTES, at);
    fdatasyncSync(this.#descriptor);
  }

  /** Writes the bytes and syncs them. */
  commit(bytes: Buffer): void {
    if (this.#at + bytes.length > FILE_BYTES) this.#at = 0;
    this.#at += writeSync(this.#descriptor, bytes, 0, bytes.length, this.#at);
    if (this.#syncs) fdatasyncSync(this.#descriptor);
  }
}
