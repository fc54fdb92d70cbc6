/**
 * Measures whether the machines of one replica lag behind its log. It notes the last chosen instance, and counts the checks
 * until that instance is executed.
 *
 * A check counts only if execution has advanced since the one before. So a single long pause is no lag: a migration, a
 * checkpoint that blocks its group, or a process that did not run. A pause that does not end is a stall (execution/stalls.ts).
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
  /** What was available one check before the last. */
  recentUpTo = 0;
  #seen: ExecutionProgress;
  #target: number;
  #checks = 0;

  constructor(progress: ExecutionProgress) {
    this.#seen = copyOf(progress);
    this.#target = progress.availableUpTo;
  }

  /** A lag ends only when it is below half of the limit, so that a replica near the limit does not change back and forth. */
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
