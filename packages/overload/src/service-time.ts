/**
 * Tells slow calls from calls that wait in a queue. A delay alone cannot, but two things show that it was no queueing: a later
 * call has overtaken the slow one, or the stage has got fewer calls and has become no quicker.
 */

/** The way of one call through a stage. */
export interface Passage {
  readonly enteredMs: number;
  /** How many calls the stage had with this one. */
  readonly count: number;
}

/** With this share of the calls, a queue would be clearly shorter. */
const FEWER = 0.8;

export class ServiceTime {
  /** What slow calls are known to take by themselves. */
  ms = 0;
  /** Of the answered calls, the one that has entered last. */
  readonly #newest = { enteredMs: -Infinity, count: 0, delayMs: 0 };
  /** Of the late calls since the last timely one, the one that met the fullest stage. */
  #fullest: { readonly count: number; readonly delayMs: number } | undefined;

  /** `isLate`: the delay would lower the limit of the stage. */
  answered({ enteredMs, count }: Passage, delayMs: number, isLate: boolean): void {
    const newest = this.#newest;
    if ((enteredMs - newest.enteredMs || count - newest.count) < 0) {
      this.ms = Math.max(this.ms, delayMs - newest.delayMs);
      return;
    }
    newest.enteredMs = enteredMs;
    newest.count = count;
    newest.delayMs = delayMs;
    this.ms = Math.min(this.ms, delayMs);
    const fullest = this.#fullest;
    if (!isLate) this.#fullest = undefined;
    else if (fullest === undefined || count > fullest.count) this.#fullest = { count, delayMs };
    else if (count <= FEWER * fullest.count && delayMs >= fullest.delayMs) this.ms = delayMs;
  }
}
