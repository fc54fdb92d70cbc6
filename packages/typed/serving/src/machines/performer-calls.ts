/** Tells the calls that performers make from all others. */

import { AsyncLocalStorage } from 'node:async_hooks';

export class PerformerCalls {
  readonly #storage = new AsyncLocalStorage<{ isRunning: boolean }>();
  #running = 0;

  readonly isPerforming = (): boolean => this.#running > 0 && this.#storage.getStore()?.isRunning === true;

  /**
   * Calls that `performer` makes count as a performer's until `end`. Node 20 tracks every promise of the process
   * meanwhile, so this is only for an outbox that was full.
   */
  track<T>(performer: () => T): { readonly run: () => T; readonly end: () => void } {
    const attempt = { isRunning: true };
    this.#running++;
    return {
      run: () => this.#storage.run(attempt, performer),
      end: () => {
        attempt.isRunning = false;
        if (--this.#running === 0) this.#storage.disable();
      },
    };
  }
}
