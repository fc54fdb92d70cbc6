/** Finds byte views of a state that share bytes. After decoding, a write to one would no longer show in the other. */

import { LargeMap } from './large-map.ts';
import type { Pinned } from './lazy.ts';

export class Overlaps {
  /** For each block of memory: its only view, or, once it has several, one bit for each byte that a view covers. */
  private readonly blocks: LargeMap<ArrayBufferLike, Uint8Array | Int32Array>;

  constructor(pinned?: Pinned) {
    this.blocks = new LargeMap(pinned);
  }

  /** Returns whether the view shares a byte with an earlier one. */
  add(view: Uint8Array): boolean {
    if (view.length === 0) return false;
    const { buffer } = view;
    const known = this.blocks.get(buffer);
    if (known instanceof Int32Array) return cover(known, view);
    if (known === undefined) {
      this.blocks.add(buffer, view);
      return false;
    }
    const bits = new Int32Array(Math.ceil(buffer.byteLength / 32));
    this.blocks.replace(buffer, bits);
    return cover(bits, known) || cover(bits, view);
  }
}

/** Sets the bits of a view, and returns whether one was set before. */
const cover = (bits: Int32Array, { byteOffset, length }: Uint8Array): boolean => {
  const end = byteOffset + length;
  for (let at = byteOffset; at < end;) {
    const word = Math.floor(at / 32);
    const count = Math.min(32 - (at % 32), end - at);
    const mask = (-1 >>> (32 - count)) << (at % 32);
    if ((bits[word]! & mask) !== 0) return true;
    bits[word]! |= mask;
    at += count;
  }
  return false;
};
