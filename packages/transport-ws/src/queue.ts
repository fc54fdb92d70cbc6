/**
 * The payloads that wait for one peer on one channel, limited in bytes and number. When the queue is full, `consensus`
 * drops its oldest payloads and `bulk` refuses new ones.
 */

export interface QueueBounds {
  readonly bytesMax: number;
  readonly payloadsMax: number;
}

/** The array is compacted only once at least this many entries were removed from its front. */
const compactFrom = 64;

export class SendQueue {
  readonly #dropOldest: boolean;
  #bounds: QueueBounds;
  #items: Uint8Array[] = [];
  #head = 0;
  #bytes = 0;
  /** Number of payloads dropped because of the limits. */
  dropped = 0;

  constructor(dropOldest: boolean, bounds: QueueBounds) {
    this.#dropOldest = dropOldest;
    this.#bounds = bounds;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get length(): number {
    return this.#items.length - this.#head;
  }

  peek(): Uint8Array | undefined {
    return this.#items[this.#head];
  }

  /**
   * Appends a payload, and returns false if it was dropped. An empty queue accepts a payload of any size, so that large
   * payloads can be sent at all.
   */
  push(payload: Uint8Array): boolean {
    while (this.length > 0 && !this.#fits(payload)) {
      this.dropped++;
      if (!this.#dropOldest) return false;
      this.shift();
    }
    this.#items.push(payload);
    this.#bytes += payload.length;
    return true;
  }

  shift(): Uint8Array | undefined {
    const payload = this.#items[this.#head];
    if (payload === undefined) return undefined;
    // Frees the payload before the array is compacted.
    this.#items[this.#head++] = emptied;
    this.#bytes -= payload.length;
    if (this.#head >= compactFrom && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return payload;
  }

  /** Changes the limits. Drops what no longer fits, at the same end as `push`. */
  rebound(bounds: QueueBounds): void {
    this.#bounds = bounds;
    while (this.length > 0 && (this.#bytes > bounds.bytesMax || this.length > bounds.payloadsMax)) {
      this.dropped++;
      if (this.#dropOldest) this.shift();
      else this.#bytes -= this.#items.pop()!.length;
    }
  }

  #fits(payload: Uint8Array): boolean {
    return this.#bytes + payload.length <= this.#bounds.bytesMax && this.length < this.#bounds.payloadsMax;
  }
}

const emptied = new Uint8Array(0);
