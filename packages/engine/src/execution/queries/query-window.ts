/**
 * Limits the queries that a group has passed to its thread. A query that waits there cannot be taken back when its caller
 * leaves, and the next operation waits for it. So the thread gets only enough to stay busy.
 *
 * As in TCP Vegas, the window grows while answers take little longer than that of a query which had the thread to itself,
 * and shrinks otherwise. So queries that overlap, because they wait for a promise, may be many.
 *
 * Needed by the test "a thread gets no query whose caller has left" (queries.test.ts). The throttle of the reads cannot do this job,
 * since it lets a whole burst pass whose time is running out.
 */

const SIZE_MIN = 4;
const SIZE_FIRST = 16;

export class QueryWindow {
  readonly #sliceMs: number;
  #size = SIZE_FIRST;
  #underWay = 0;
  #aloneMs = 0;

  constructor(sliceMs: number) {
    this.#sliceMs = sliceMs;
  }

  get isFull(): boolean {
    return this.#underWay >= this.#size;
  }

  /** Counts a query that is passed to the thread. Returns true if no other query is under way. */
  begin(): boolean {
    return this.#underWay++ === 0;
  }

  /**
   * Counts the end of a query, and adjusts the size of the window. `othersWait` says that more queries wait for room in
   * the window.
   */
  end(tookMs: number, wasAlone: boolean, othersWait: boolean): void {
    this.#underWay--;
    if (wasAlone) this.#aloneMs = tookMs;
    if (othersWait && tookMs <= this.#sliceMs + 2 * this.#aloneMs) this.#size++;
    // Otherwise shrink the window, also when no query waits. A window that quick queries have enlarged would be too
    // large for later ones, which may be slow.
    else if (this.#size > (othersWait ? SIZE_MIN : SIZE_FIRST)) this.#size--;
  }
}
