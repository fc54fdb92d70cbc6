/** Bounds the memory that all sockets of clients hold together. */

import { BUFFERED_BYTES_MAX } from './limits.ts';

export interface Holder {
  readonly bufferedBytes: number;
  /** Closes the connection at once. */
  drop(): void;
}

/** Room is made for more than one frame, so that counting all sockets is rare. */
const KEPT_SHARE = 0.75;

export class Buffers {
  readonly #bytesMax: number;
  /** What each held when it was last counted. Sockets drain without telling, so the sum may be too high. */
  readonly #counted = new Map<Holder, number>();
  #total = 0;

  constructor(bytesMax: number = BUFFERED_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Call it when the holder may have grown. */
  count(holder: Holder): void {
    this.#set(holder, holder.bufferedBytes);
    if (this.#total <= this.#bytesMax) return;
    for (const each of this.#counted.keys()) this.#set(each, each.bufferedBytes);
    for (const [largest] of [...this.#counted].toSorted(([, a], [, b]) => b - a)) {
      if (this.#total <= this.#bytesMax * KEPT_SHARE) return;
      this.forget(largest);
      largest.drop();
    }
  }

  forget(holder: Holder): void {
    this.#set(holder, 0);
  }

  #set(holder: Holder, bytes: number): void {
    this.#total += bytes - (this.#counted.get(holder) ?? 0);
    if (bytes === 0) this.#counted.delete(holder);
    else this.#counted.set(holder, bytes);
  }
}
