/**
 * Checks the replay of one typed machine for the entries after the last round that confirmed its state, for which the
 * log has no hashes. Such entries exist when a process was killed and so made no last round. The next process may have
 * an edited class.
 */

import { GaiosError } from '@gaios/sm-base';
import { ALL, entryKeyOf, type EntryOutcome, type OutcomeFile } from './outcome-file.ts';

interface CheckParts {
  readonly file: OutcomeFile;
  readonly groupIdx: number;
  readonly smId: number;
  readonly name: string;
  /** Entries up to this instance are replayed, and so are checked but not recorded. */
  readonly replayTo: number;
  /**
   * Whether the replica has a fork. Its outcomes are then not recorded, since the code that fixes the fork must not be
   * held to them.
   */
  readonly isForked: () => boolean;
}

export class OutcomeCheck {
  readonly #parts: CheckParts;
  #earlier: Map<string, EntryOutcome> | undefined;
  /** The file may have records of the machine up to this instance, and has none beyond it. */
  #recordedUpTo = 0;

  constructor(parts: CheckParts) {
    this.#parts = parts;
  }

  /**
   * Compares an entry's outcome with the one that an earlier process recorded, or records it if it is new. Call it
   * before the entry takes effect. `hash` must not be 0.
   * @throws GaiosError REPLICA_DIFFERS, which stalls the replica
   */
  executed(outcome: EntryOutcome): void {
    const { file, groupIdx, smId, name, replayTo, isForked } = this.#parts;
    const { instanceId } = outcome;
    const earlier = this.#outcomes.size === 0 ? undefined : this.#outcomes.get(entryKeyOf(outcome));
    if (earlier !== undefined && earlier.hash !== outcome.hash)
      throw new GaiosError('REPLICA_DIFFERS', changedPast(name, instanceId), {
        facts: { groupIdx, smId, instanceId },
      });
    if (earlier !== undefined || instanceId <= replayTo || isForked()) return;
    this.#recordedUpTo = Math.max(this.#recordedUpTo, instanceId);
    file.add(groupIdx, smId, outcome);
  }

  /**
   * Drops the records up to this instance, since their entries need no check any more. By default, it drops all
   * records.
   */
  drop(upTo = ALL): void {
    const { file, groupIdx, smId } = this.#parts;
    const earlier = this.#outcomes;
    if (this.#recordedUpTo === 0) return;
    file.drop(groupIdx, smId, upTo);
    if (upTo < this.#recordedUpTo) return;
    this.#recordedUpTo = 0;
    earlier.clear();
  }

  get #outcomes(): Map<string, EntryOutcome> {
    if (this.#earlier !== undefined) return this.#earlier;
    const { file, groupIdx, smId } = this.#parts;
    this.#earlier = file.take(groupIdx, smId);
    for (const { instanceId } of this.#earlier.values())
      this.#recordedUpTo = Math.max(this.#recordedUpTo, instanceId);
    return this.#earlier;
  }
}

const changedPast = (name: string, instanceId: number): string =>
  `${name} now gives the entry of instance ${instanceId} another outcome than before the restart. Nothing is lost. ` +
  'Restart the node with the previous code, and put the change into a new version of the class, even if it only writes the same state in another way. ' +
  'If the code is unchanged, it is not deterministic (docs/typed/without-releases.md, "A class that differs")';
