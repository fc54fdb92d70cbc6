/** Tracks one call with the option `confirm`, which waits until a majority of the replicas has the same results. */

import type { GaiosError } from '@gaios/sm-base';

export class Confirmation {
  readonly agreed: Promise<void>;
  /** The log positions of the call's operations that this node has executed so far. */
  readonly places: string[] = [];
  /**
   * True if Gaios added the confirmation although the caller did not ask for it. A result that cannot be compared then
   * counts as confirmed.
   */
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
    // Prevent an unhandled rejection, since `agreed` may fail before the caller awaits it.
    this.agreed.catch(() => {});
  }

  confirmed(): void {
    if (--this.#left === 0) this.#resolve();
  }
}
