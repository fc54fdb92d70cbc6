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

  /** Returns whether no other query is under way. */
  begin(): boolean {
    return this.#underWay++ === 0;
  }

  /** `othersWait`: more queries wait for room in the window. */
  end(tookMs: number, wasAlone: boolean, othersWait: boolean): void {
    this.#underWay--;
    if (wasAlone) this.#aloneMs = tookMs;
    if (othersWait && tookMs <= this.#sliceMs + 2 * this.#aloneMs) this.#size++;
    // What quick queries have earned is not kept for later ones, which may be slow.
    else if (this.#size > (othersWait ? SIZE_MIN : SIZE_FIRST)) this.#size--;
  }
}
