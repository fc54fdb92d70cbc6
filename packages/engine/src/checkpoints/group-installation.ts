/** Replaces the state of a running group by a checkpoint that it has received from another node. */

import type { StoredCheckpoint } from '@gaios/checkpoint';
import { internalsOf, mayDelete } from '@gaios/checkpoint/internal';
import { GaiosError } from '@gaios/sm-base';
import { waitUntil } from '../util/sleep.ts';
import { followLoads } from './load-progress.ts';
import type { GroupReplay } from './replay.ts';
import { localCheckpoint, setAsideCheckpoint } from './startup.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

interface InstallationParts {
  readonly replay: GroupReplay;
  /** Ends this node's transfers to others. */
  readonly withdraw: () => void;
  /** Whether the group needs a checkpoint although it has the log. */
  readonly isLost: () => boolean;
  /**
   * Called when the checkpoint is installed, and execution continues after it. `from` is its sender, or 0 if it was on
   * this disk.
   */
  readonly installed: (checkpoint: StoredCheckpoint, from: number) => void;
}

export class GroupInstallation {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #parts: InstallationParts;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, parts: InstallationParts) {
    this.#shared = shared;
    this.#group = group;
    this.#parts = parts;
  }

  /**
   * Installs a checkpoint that the node `from` has sent. Rejects with CHECKPOINT_DAMAGED if another checkpoint is
   * needed, and with CLOSED if the group has stopped.
   */
  async install(checkpoint: StoredCheckpoint, from: number): Promise<void> {
    const { installations, view, executor } = this.#group;
    const { replay, isLost } = this.#parts;
    const { instanceId } = checkpoint.manifest;
    const facts = { id: checkpoint.id };
    let damage: GaiosError | undefined;
    // Stop the replay before any machine loads. Otherwise an operation of the replay could change the loaded state.
    const ready = (): Promise<void> => replay.stop();
    await this.#group.audit.forks.saving;
    const local = {
      ...followLoads(
        this.#shared,
        checkpoint,
        await localCheckpoint(this.#shared, this.#group, checkpoint, ready),
      ),
      onDamaged: (error: GaiosError): void => this.giveUp(checkpoint, (damage = error)),
    };
    // Wait until no hold forbids replacing the log. The checkpoint counts as checked, because its sender has checked
    // it.
    const mayBegin = (): boolean => this.#group.isStopped || this.mayReplaceLog(checkpoint, true);
    if (!mayBegin()) await waitUntil(this.#shared.clock, mayBegin, Infinity);
    if (instanceId <= view.chosenUpTo) {
      if (!isLost()) return;
      // Only load the machines' state, and keep the log, which already reaches the checkpoint.
      await installations.begin(local);
    } else {
      // End this node's transfers to others. The installation deletes the log, so their receivers would find no log
      // after their checkpoint.
      this.#parts.withdraw();
      const verdict = await installations.install(local);
      if (verdict === 'stopped') throw new GaiosError('CLOSED');
      if (verdict === 'unfit') {
        await setAsideCheckpoint(this.#shared, checkpoint, new Error('it does not fit this log'));
        throw new GaiosError('CHECKPOINT_DAMAGED', 'it does not fit this log', { facts });
      }
      if (verdict === 'known') return;
    }
    if (damage !== undefined)
      throw new GaiosError('CHECKPOINT_DAMAGED', damage.message, { facts, cause: damage });
    if (executor.executedUpTo < instanceId) throw new GaiosError('CLOSED');
    replay.begin(local);
    this.ended(checkpoint, from);
  }

  /** Whether `mayDelete` permits installing this checkpoint, which deletes the whole log. */
  mayReplaceLog({ groupIdx, manifest: { instanceId } }: StoredCheckpoint, isChecked: boolean): boolean {
    const { all } = internalsOf(this.#shared.store).holds(groupIdx);
    return mayDelete(
      { kind: 'log', below: instanceId + 1 },
      { kind: 'successor', instanceId, isChecked },
      all,
      'installation',
    );
  }

  /**
   * Sets aside a checkpoint that a machine has found damaged, and stops the replica until it has another checkpoint.
   * The damaged one may have replaced the log already, so nothing else can restore the state.
   */
  giveUp(checkpoint: StoredCheckpoint, error: GaiosError): void {
    const { condition, executor, machines, groupIdx } = this.#group;
    // The state on disk counts as lost if the replica was outvoted, since a machine may have set its state aside to
    // load this checkpoint.
    const isLost =
      this.#shared.store.differsAt(groupIdx) > 0 &&
      machines.users().some((each) => each.setAsideGroup !== undefined);
    void setAsideCheckpoint(this.#shared, checkpoint, error);
    condition.stop(
      { kind: 'stop', next: 'loading', disk: isLost ? 'lost' : 'sound' },
      executor.executedUpTo + 1,
      error,
    );
  }

  /**
   * Call when an installation is over. Reports the checkpoint as installed only if its state was loaded, since the node
   * may have closed before that.
   */
  ended(checkpoint: StoredCheckpoint, from: number): void {
    if (this.#group.executor.executedUpTo >= checkpoint.manifest.instanceId)
      this.#parts.installed(checkpoint, from);
  }
}
