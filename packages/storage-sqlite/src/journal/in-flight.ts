/**
 * Commits on their way to the disk. The disk may finish them in any order, but they are acknowledged in theirs: a
 * commit is durable only when all before it are, because an opening ignores everything after a gap (journal.ts).
 */

import type { GaiosError } from '@gaios/sm-base';
import type { Frame } from './frame.ts';

export type Done = (failure: GaiosError | undefined) => void;

interface InFlightCommit {
  readonly frame: Frame;
  readonly done: Done;
  isSynced: boolean;
}

export class InFlightCommits {
  readonly #commits: InFlightCommit[] = [];
  readonly #settle: (frame: Frame) => void;
  readonly #fail: (error: unknown) => GaiosError;

  /** `settle` is called for each durable commit before it is acknowledged, `fail` with the error of a failed one. */
  constructor(settle: (frame: Frame) => void, fail: (error: unknown) => GaiosError) {
    this.#settle = settle;
    this.#fail = fail;
  }

  /** The latest commit in flight. */
  get last(): Frame | undefined {
    return this.#commits.at(-1)?.frame;
  }

  /** Returns the function to call when the commit's sync has ended. */
  begin(frame: Frame, done: Done): (error: unknown) => void {
    const commit = { frame, done, isSynced: false };
    this.#commits.push(commit);
    return (error) => {
      if (error !== undefined) return this.#lose(commit, error);
      commit.isSynced = true;
      this.#acknowledge();
    };
  }

  #acknowledge(): void {
    for (let first = this.#commits[0]; first?.isSynced === true; first = this.#commits[0]) {
      try {
        this.#settle(first.frame);
      } catch (error) {
        return this.#lose(first, error);
      }
      this.#commits.shift();
      first.done(undefined);
    }
  }

  /** Fails the commit and all after it, even if those reach the disk. */
  #lose(commit: InFlightCommit, error: unknown): void {
    const at = this.#commits.indexOf(commit);
    if (at < 0) return;
    const failure = this.#fail(error);
    for (const { done } of this.#commits.splice(at)) done(failure);
  }
}
