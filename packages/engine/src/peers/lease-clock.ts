/**
 * The clock for requests that wait until the end of a turn. It is used to check leases and the age of a read index.
 * Reading the machine's uptime takes one to three system calls, and many groups need it in the same turn.
 *
 * A reading must be taken after the request has arrived, and no later than the read index is asked for. So one reading
 * serves all requests that arrived before it, and none that arrived later.
 */

/** Both clocks. If the uptime has gained on the monotonic clock, the machine was asleep. */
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

  /** A request has arrived, or may have. Earlier readings are too old for it. */
  arrived(): void {
    this.#readingMs = undefined;
    this.#moment = undefined;
  }

  reading(): number {
    this.#readingMs ??= this.#read();
    return this.#readingMs;
  }

  /**
   * The time from which bounded reads count the age of an index. The lease that vouches for the index must be checked
   * after it, because the process may have paused since an earlier reading.
   */
  moment(): Moment {
    if (this.#moment === undefined) {
      this.#moment = this.#peek();
      this.#readingMs = undefined;
    }
    return this.#moment;
  }
}
