/** Long work of a state machine, such as a snapshot or a hash, in slices between which the event loop goes on. */

/**
 * Lets long work, such as a snapshot or a hash, run in slices between which the event loop goes on.
 *
 * ```ts
 * override async stateHash(_groupIdx: number, slices?: Slices): Promise<Uint8Array> {
 *   const hash = createHash('sha256');
 *   for (const page of this.#pages) {
 *     hash.update(page);
 *     await slices?.pause();
 *   }
 *   return hash.digest();
 * }
 * ```
 */
export interface Slices {
  /**
   * Call this after each step of about a millisecond. If it returns a promise, wait for that before the next step. It
   * also tells the node that the work goes on, so that the group does not count as stalled.
   * @throws GaiosError ABORTED if the work is no longer wanted
   */
  pause(): Promise<void> | undefined;
  /**
   * Keeps the state as it is: the group runs no operation and no query until the returned function is called. Only
   * `beginSnapshot` needs this, since the group waits for `stateHash` and `loadSnapshot` anyway.
   */
  hold(): () => void;
}

/**
 * Runs an iterator to its end, calling `slices.pause()` between its steps, and returns its result. It returns a promise
 * only if it had to pause, which never happens without `slices`.
 */
export const inSlices = <T>(steps: Iterator<unknown, T>, slices: Slices | undefined): T | Promise<T> => {
  const slice = (): T | Promise<T> => {
    try {
      for (;;) {
        const step = steps.next();
        if (step.done === true) return step.value;
        const paused = slices?.pause();
        if (paused !== undefined) return paused.then(slice);
      }
    } catch (error) {
      steps.return?.();
      throw error;
    }
  };
  return slice();
};
