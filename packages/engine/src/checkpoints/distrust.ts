/**
 * What a group's disk records of a difference from the other replicas, so that the next start knows it, too: the instance
 * below which its checkpoints are suspect, and the note on its forks.
 */

import type { ForkNote, StoredCheckpoint } from '@gaios/checkpoint';
import { setAsideCheckpoint } from './startup.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

export class GroupDistrust {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  #noting: Promise<void> | undefined;

  constructor(shared: CheckpointShared, group: CheckpointedGroup) {
    this.#shared = shared;
    this.#group = group;
  }

  /** The instance below which checkpoints are suspect, so that no start may use them. 0 if none is suspect. */
  get differsAt(): number {
    return this.#shared.store.differsAt(this.#group.groupIdx);
  }

  /** The last write of the note. The next start must not find the note while it is being removed. */
  get noting(): Promise<void> | undefined {
    return this.#noting;
  }

  record(differsAt: number): void {
    this.#shared.store
      .setDiffersAt(this.#group.groupIdx, differsAt)
      .catch((error: unknown) => this.#failed(error));
  }

  writeNote(note: ForkNote | undefined): void {
    this.#noting = this.#shared.store
      .setForkNote(this.#group.groupIdx, note)
      .catch((error: unknown) => this.#failed(error));
  }

  /** The machines have the state of this checkpoint, from that node or (0) from this disk. Removes the suspect ones. */
  replacedBy(checkpoint: StoredCheckpoint, from = 0): void {
    const { manifest } = checkpoint;
    const { groupIdx, audit } = this.#group;
    const { differsAt } = this;
    if (manifest.instanceId < differsAt) return;
    const suspect = this.#shared.store.list(groupIdx).filter((each) => each.manifest.instanceId < differsAt);
    for (const each of suspect)
      void setAsideCheckpoint(this.#shared, each, new Error('this replica differed from the others'));
    if (suspect.length > 0) this.#shared.store.removeDamaged(checkpoint).catch(() => {});
    this.record(0);
    if (differsAt > 0 || from > 0) audit.replaced();
  }

  #failed(error: unknown): void {
    const facts = { groupIdx: this.#group.groupIdx, error };
    this.#shared.telemetry.log(
      'warn',
      'could not record for the next start whether this replica differs',
      facts,
    );
  }
}
