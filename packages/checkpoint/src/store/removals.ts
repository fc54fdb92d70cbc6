/**
 * Deletes partial checkpoints that nobody needs any more, and repeats the store's removals that have failed. Each may be
 * as large as the state, and a quiet group does nothing that would lead to another attempt.
 */

import { Alarm, type Time } from '../base/time.ts';
import { TIMEOUTS } from '../base/timeouts.ts';
import { internalsOf, type CheckpointStore } from './store.ts';

export class CheckpointRemovals {
  readonly #store: ReturnType<typeof internalsOf>;
  readonly #mayContinue: (groupIdx: number) => boolean;
  readonly #again: Alarm;

  /** `mayContinue`: whether a transfer may continue the checkpoint that the group has received in part. */
  constructor(store: CheckpointStore, time: Time, mayContinue: (groupIdx: number) => boolean) {
    this.#store = internalsOf(store);
    this.#mayContinue = mayContinue;
    this.#again = new Alarm(time, () => this.#repeat());
    this.#store.onFailedRemoval(() => {
      if (!this.#again.isSet) this.#again.in(TIMEOUTS.retryMs);
    });
  }

  /** Deletes the checkpoint that an earlier process has received in part. Returns false if a transfer may continue it. */
  removePartial(groupIdx: number): boolean {
    if (this.#mayContinue(groupIdx)) return false;
    if (this.#store.partialAt(groupIdx) !== undefined) this.#store.removePartial(groupIdx).catch(() => {});
    return true;
  }

  /** The next start removes what is left. */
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
