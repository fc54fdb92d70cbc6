/**
 * Caches a clock reading for the requests that are handled together at the end of a turn. The reading is used to check
 * leases and the age of a read index. It is cached because reading the computer's uptime takes one to three system
 * calls, and many groups need it in the same turn.
 *
 * A reading must be taken after the request has arrived, and no later than the read index is asked for. So one reading
 * serves all requests that arrived before it, and none that arrived later.
 */

/**
 * A reading of the monotonic clock and of the uptime. If the uptime has gained on the monotonic clock, the computer was
 * asleep.
 */
export interface Moment {
  readonly nowMs: number;
  readonly uptimeMs: number;
}

export class LeaseClock {
  readonly #read: () => number;
  readonly #peek: () => Moment;
  #readingMs: number | undefined;
  #moment: Moment | undefined;

  /** `read` takes a fresh reading and checks whether the machine was asleep. `peek` only reads both clocks. */
  constructor(read: () => number, peek: () => Moment) {
    this.#read = read;
    this.#peek = peek;
  }

  /**
   * Discards the cached readings. Call this when a request may have arrived, since an earlier reading is too old for
   * that request.
   */
  arrived(): void {
    this.#readingMs = undefined;
    this.#moment = undefined;
  }

  reading(): number {
    this.#readingMs ??= this.#read();
    return this.#readingMs;
  }

  /**
   * Returns the time from which bounded reads count the age of a read index. Taking a new moment discards the cached
   * lease reading. The lease that vouches for the index must be checked after this moment, because the process may have
   * paused since an earlier reading.
   */
  moment(): Moment {
    if (this.#moment === undefined) {
      this.#moment = this.#peek();
      this.#readingMs = undefined;
    }
    return this.#moment;
  }
}
