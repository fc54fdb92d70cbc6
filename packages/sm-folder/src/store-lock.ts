/** A readers-writer lock. Operations and queries share a store; whatever closes or copies it has it alone. */

import { isThenable } from '@gaios/sm-base/internal';

export class StoreLock {
  readonly #shared = new Set<PromiseLike<unknown>>();
  #exclusive: Promise<void> | undefined;

  /** Runs `work` at once, and without a promise, unless somebody has the store alone or waits for that. */
  shared<T>(work: () => T | Promise<T>): T | Promise<T> {
    if (this.#exclusive !== undefined) return this.#exclusive.then(() => this.shared(work));
    const result = work();
    if (!isThenable(result)) return result;
    const ended = (): void => void this.#shared.delete(result);
    this.#shared.add(result);
    result.then(ended, ended);
    return result;
  }

  exclusive<T>(work: () => Promise<T>): Promise<T> {
    const done = Promise.allSettled([this.#exclusive, ...this.#shared]).then(work);
    const ended = (): void => {
      if (this.#exclusive === exclusive) this.#exclusive = undefined;
    };
    const exclusive = done.then(ended, ended);
    this.#exclusive = exclusive;
    return done;
  }
}
