/**
 * Deletes partly received checkpoints that nobody needs any more, and retries the store's failed removals on a timer.
 * Each leftover folder may be as large as the whole state, and in an idle group nothing else would trigger a retry.
 */

import { Alarm, type Time } from '../base/time.ts';
import { TIMEOUTS } from '../base/timeouts.ts';
import { internalsOf, type CheckpointStore } from './store.ts';

export class CheckpointRemovals {
  readonly #store: ReturnType<typeof internalsOf>;
  readonly #mayContinue: (groupIdx: number) => boolean;
  readonly #again: Alarm;

  /** `mayContinue` returns whether a transfer may still resume the checkpoint that the group has partly received. */
  constructor(store: CheckpointStore, time: Time, mayContinue: (groupIdx: number) => boolean) {
    this.#store = internalsOf(store);
    this.#mayContinue = mayContinue;
    this.#again = new Alarm(time, () => this.#repeat());
    this.#store.onFailedRemoval(() => {
      if (!this.#again.isSet) this.#again.in(TIMEOUTS.retryMs);
    });
  }

  /**
   * Deletes the checkpoint that an earlier process has partly received. If a transfer may still resume it, deletes
   * nothing and returns false.
   */
  removePartial(groupIdx: number): boolean {
    if (this.#mayContinue(groupIdx)) return false;
    if (this.#store.partialAt(groupIdx) !== undefined) this.#store.removePartial(groupIdx).catch(() => {});
    return true;
  }

  /** Stops retrying. The next start of the node removes what is left. */
  stop(): void {
    this.#store.onFailedRemoval(() => {});
    this.#again.cancel();
  }

  #repeat(): void {
    for (const groupIdx of this.#store.groups()) {
      this.#store.finishMoves(groupIdx).catch(() => {});
      if (this.#store.partialAt(groupIdx) === 0) this.removePartial(groupIdx);
    }
  }
}
