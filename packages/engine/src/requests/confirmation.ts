/** One call with `confirm`, which waits until a majority has the same results. */

import type { GaiosError } from '@gaios/sm-base';

export class Confirmation {
  readonly agreed: Promise<void>;
  /** The places in the log of its operations that this node has executed. */
  readonly places: string[] = [];
  /** The caller has not asked for it. So a result that cannot be compared counts as confirmed. */
  readonly isLenient: boolean;
  fail!: (error: GaiosError) => void;
  #left: number;
  #resolve!: () => void;

  constructor(operations: number, isLenient = false) {
    this.isLenient = isLenient;
    this.#left = operations;
    this.agreed = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.fail = reject;
    });
    // It may fail before the caller awaits it.
    this.agreed.catch(() => {});
  }

  confirmed(): void {
    if (--this.#left === 0) this.#resolve();
  }
}
