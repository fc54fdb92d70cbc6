/**
 * Measures whether the state machines of one replica lag behind its log. It notes the last chosen instance, and counts
 * the periodic checks until that instance is executed.
 *
 * A check counts only if execution has advanced since the previous check. So a single long pause is not a lag, whether
 * it comes from a migration, a checkpoint that blocks its group, or a process that did not run. A pause that does not
 * end is a stall (execution/stalls.ts).
 */

export interface ExecutionProgress {
  /** The last instance that is chosen and on this node's disk. */
  readonly availableUpTo: number;
  readonly executedUpTo: number;
  /** How many operations of the next instance are executed. */
  readonly executedOfNext: number;
}

/** The number of checks within `executeLagMs`. */
export const CHECKS = 4;

export class Backlog {
  lags = false;
  /** The value that `availableUpTo` had at the check before the last one. */
  recentUpTo = 0;
  #seen: ExecutionProgress;
  #target: number;
  #checks = 0;

  constructor(progress: ExecutionProgress) {
    this.#seen = copyOf(progress);
    this.#target = progress.availableUpTo;
  }

  /**
   * Updates `lags`. A lag ends only when the delay has fallen below half of the limit, so that a replica near the limit
   * does not flip back and forth.
   */
  check(progress: ExecutionProgress): void {
    const [before, now] = [this.#seen, copyOf(progress)];
    this.#seen = now;
    this.recentUpTo = before.availableUpTo;
    if (now.executedUpTo >= this.#target) {
      if (this.#checks < CHECKS / 2 || now.executedUpTo >= this.recentUpTo) this.lags = false;
      this.#target = now.availableUpTo;
      this.#checks = 0;
    } else if (now.executedUpTo > before.executedUpTo || now.executedOfNext > before.executedOfNext) {
      if (++this.#checks >= CHECKS) this.lags = true;
    }
  }
}

const copyOf = ({ availableUpTo, executedUpTo, executedOfNext }: ExecutionProgress): ExecutionProgress => ({
  availableUpTo,
  executedUpTo,
  executedOfNext,
});
