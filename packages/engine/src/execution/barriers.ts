/** Callers that want to inspect a group's state exactly between two instances. */

import { GaiosError } from '@gaios/sm-base';
import { appended, NONE } from '@gaios/core';

interface Barrier {
  /** The inspection happens when exactly this instance is executed; 0: at the next opportunity. */
  readonly at: number;
  readonly take: () => void;
  readonly fail: (error: GaiosError) => void;
}

export class ExecutionBarriers {
  #waiting: readonly Barrier[] = NONE;
  #stopped = false;

  add<T>(take: () => T, at: number): Promise<T> {
    if (this.#stopped) return Promise.reject(new GaiosError('CLOSED'));
    return new Promise((resolve, reject) => {
      const run = (): void => {
        try {
          resolve(take());
        } catch (error) {
          reject(error);
        }
      };
      this.#waiting = appended(this.#waiting, { at, take: run, fail: reject });
    });
  }

  /** Whether a caller waits for this instance, so that the next one must not begin. */
  isDue(upTo: number): boolean {
    return this.#waiting.length > 0 && this.#waiting.some(({ at }) => at <= upTo);
  }

  /** Called when everything up to `executedUpTo` is executed, and nothing beyond. */
  take(executedUpTo: number): void {
    if (!this.isDue(executedUpTo)) return;
    const due = this.#waiting.filter(({ at }) => at <= executedUpTo);
    this.#waiting = this.#waiting.filter(({ at }) => at > executedUpTo);
    for (const { take } of due) take();
  }

  /**
   * Called when execution has stalled. Rejects the callers that wait for the next opportunity. Those that named an
   * instance keep waiting.
   */
  giveUp(error: GaiosError): void {
    const over = this.#waiting.filter(({ at }) => at === 0);
    this.#waiting = this.#waiting.filter(({ at }) => at > 0);
    for (const { fail } of over) fail(error);
  }

  stop(): void {
    this.#stopped = true;
    const waiting = this.#waiting;
    this.#waiting = NONE;
    for (const { fail } of waiting) fail(new GaiosError('CLOSED'));
  }
}
