/** The engine's part of a purge in one group. A new checkpoint replaces all older checkpoints and the old log. */

import type { StoredCheckpoint } from '@gaios/checkpoint';
import { GaiosError } from '@gaios/sm-base';
import { isSuspect } from '../execution/condition.ts';
import { sleep } from '../util/sleep.ts';
import type { CheckpointChecks } from './checks.ts';
import type { GroupCleaning } from './cleaning.ts';
import type { CheckpointCreation } from './creation.ts';
import { timeFrom } from './log-sizes.ts';
import type { CheckpointTransfer } from './transfer.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

interface PurgeParts {
  readonly creation: CheckpointCreation;
  readonly checks: CheckpointChecks;
  readonly cleaning: GroupCleaning;
  readonly transfer: CheckpointTransfer;
}

/**
 * Deletes a group's old checkpoints and log for a purge. Each method rejects with UNAVAILABLE while something still
 * needs what it is to delete.
 */
export class GroupPurge {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #parts: PurgeParts;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, parts: PurgeParts) {
    this.#shared = shared;
    this.#group = group;
    this.#parts = parts;
  }

  /** Makes and checks a checkpoint of the present state. Also rejects with any error of the checkpoint or its check. */
  async checkpoint(): Promise<StoredCheckpoint> {
    const { creation, checks } = this.#parts;
    const { groupIdx, condition, requestIds } = this.#group;
    creation.checkOffered();
    // Finish erasing old results of requests in small steps. The checkpoint would otherwise do all of that work in one
    // turn of the event loop.
    while (requestIds.eraseMore()) await sleep(this.#shared.clock, 0);
    // Refuse to purge a replica whose state is suspect. The log and the older checkpoints may be the only way to repair
    // it.
    if (isSuspect(condition.now) || this.#shared.store.differsAt(groupIdx) > 0)
      throw new GaiosError('REPLICA_DIFFERS', undefined, { facts: { groupIdx } });
    const made = await creation.now();
    await checks.check(made);
    return made;
  }

  /** Removes all checkpoints that are older than this one, and any checkpoint that was only partly received. */
  async removeBefore(checkpoint: StoredCheckpoint): Promise<void> {
    const { state } = this.#parts.transfer;
    if (state !== 'idle' && state !== 'catching-up') throw busy('a checkpoint is being received');
    if (!(await this.#shared.store.removeBefore(checkpoint)))
      throw busy('an old checkpoint is being sent to another node or to a backup');
  }

  /** Deletes the log up to this instance, except for what was proposed after `beforeMs`. Resolves with its new start. */
  async cutLog(upTo: number, beforeMs: number): Promise<number> {
    const { cleaning } = this.#parts;
    if (cleaning.isPaused)
      throw new GaiosError('INVALID_ARGUMENT', 'the cleaner of the log is paused: call continueLogCleaner');
    const below = await this.firstAfter(beforeMs, upTo);
    if (!cleaning.cut(below))
      throw busy('the log is still needed, for example by a node that is catching up');
    return below;
  }

  /**
   * Returns the first instance of the log that was proposed after this time, by a binary search. If there is none up to
   * `upTo`, it returns a later instance.
   */
  async firstAfter(timeMs: number, upTo: number): Promise<number> {
    if (timeMs === Infinity) return upTo + 1;
    let [from, to] = [this.#group.view.minChosen, upTo + 1];
    while (from < to) {
      const middle = Math.floor((from + to) / 2);
      if ((await timeFrom(this.#group.logRepair, middle, to - 1)) > timeMs) to = middle;
      else from = middle + 1;
    }
    return from;
  }
}

const busy = (detail: string): GaiosError => new GaiosError('UNAVAILABLE', detail);
