/**
 * Keeps one subject from taking all of something that the clients of a node share (docs/clients.md, "Quotas"). A fixed
 * quota would waste the rest where one service is the only client. So only the last tenth is rationed.
 */

const RESERVE_SHARE = 0.1;
/** What one subject may hold, and still take from the reserve. */
const SUBJECT_SHARE = 0.01;
/** A client with an urgent handle has two connections. */
const SUBJECT_MIN = 2;

export class Shares {
  readonly #max: number;
  readonly #unreserved: number;
  readonly #subjectMax: number;
  readonly #bySubject = new Map<string, number>();
  #total = 0;

  constructor(max: number) {
    this.#max = max;
    this.#unreserved = max - Math.floor(max * RESERVE_SHARE);
    this.#subjectMax = Math.max(SUBJECT_MIN, max * SUBJECT_SHARE);
  }

  /** False if there is no room for this subject. Clients without a subject have no quota. */
  take(subject: string | undefined, amount: number): boolean {
    const total = this.#total + amount;
    if (total > this.#max) return false;
    if (subject !== undefined) {
      const held = (this.#bySubject.get(subject) ?? 0) + amount;
      if (total > this.#unreserved && held > this.#subjectMax) return false;
      this.#bySubject.set(subject, held);
    }
    this.#total = total;
    return true;
  }

  release(subject: string | undefined, amount: number): void {
    this.#total -= amount;
    if (subject === undefined) return;
    const held = (this.#bySubject.get(subject) as number) - amount;
    if (held === 0) this.#bySubject.delete(subject);
    else this.#bySubject.set(subject, held);
  }
}
