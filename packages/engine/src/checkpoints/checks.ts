/**
 * Checks a group's checkpoints before anything relies on them. The hashes in a manifest only show that the files have
 * not changed since they were copied, but the machine's own files may have been damaged before that. A checkpoint
 * passes the check if another replica has made the same files, which costs nothing. Otherwise each machine's `Examiner`
 * inspects the files. Machines without an `Examiner` have nothing to check.
 */

import { join, machineFolder, sleep, type Pin, type StoredCheckpoint } from '@gaios/checkpoint';
import { pinFor, TIMEOUTS } from '@gaios/checkpoint/internal';
import { GaiosError } from '@gaios/sm-base';
import { examinerOf, type Examiner } from '@gaios/sm-base/internal';
import { reasonOf } from '../util/errors.ts';
import { waitUntil } from '../util/sleep.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

export interface ChecksListener {
  checked(checkpoint: StoredCheckpoint): void;
  damaged(checkpoint: StoredCheckpoint, smId: number, error: GaiosError): Promise<void>;
}

export class CheckpointChecks {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #listener: ChecksListener;
  readonly #begun = new WeakMap<StoredCheckpoint, Promise<void>>();
  readonly #checked = new WeakSet<StoredCheckpoint>();
  /**
   * A pin on the checkpoint from which a damaged machine would be rebuilt, so that newer unchecked checkpoints cannot
   * displace it.
   */
  #fallback: Pin | undefined;
  #examining: Promise<unknown> | undefined;
  #stopped = false;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, listener: ChecksListener) {
    this.#shared = shared;
    this.#group = group;
    this.#listener = listener;
  }

  /**
   * Whether the checkpoint has passed its check, or needs none. Results are not stored, so after a restart a checkpoint
   * is checked again when it is first needed.
   */
  isChecked(checkpoint: StoredCheckpoint): boolean {
    return this.#checked.has(checkpoint) || this.#examiners(checkpoint).length === 0;
  }

  /**
   * Whether the checkpoint may be given to a peer or a backup. It must have passed its check, must not have a state
   * that differed from the other replicas, and must not await a comparison that may yet show a difference.
   */
  mayPassOn(checkpoint: StoredCheckpoint): boolean {
    const isOfSuspectState =
      checkpoint.manifest.instanceId < this.#shared.store.differsAt(checkpoint.groupIdx);
    return !isOfSuspectState && this.isChecked(checkpoint) && !this.#awaits('state', checkpoint);
  }

  /** Resolves when `mayPassOn` no longer waits for a check or a comparison. Rejects as `check` does. */
  async settled(checkpoint: StoredCheckpoint): Promise<void> {
    await this.check(checkpoint);
    await this.#waitFor('state', checkpoint);
  }

  /** Starts the check of a checkpoint, and does not wait for its result. */
  begin(checkpoint: StoredCheckpoint): void {
    this.check(checkpoint).catch(() => {});
  }

  /**
   * Checks a checkpoint, or joins the check that has already begun. Rejects with CHECKPOINT_DAMAGED,
   * CHECKPOINT_NOT_FOUND, CLOSED, or the error that kept the files from being read.
   */
  check(checkpoint: StoredCheckpoint): Promise<void> {
    const begun = this.#begun.get(checkpoint) ?? this.#check(checkpoint);
    this.#begun.set(checkpoint, begun);
    return begun;
  }

  /** Keeps this checkpoint until a later one is checked. */
  relyOn(checkpoint: StoredCheckpoint): void {
    const { store } = this.#shared;
    const { groupIdx, id } = checkpoint;
    const before = this.#fallback;
    if (this.#examiners(checkpoint).length === 0 || store.get(groupIdx, id) === undefined) return;
    if (before !== undefined && before.checkpoint.manifest.instanceId > checkpoint.manifest.instanceId)
      return;
    this.#fallback = pinFor(store, checkpoint, { holder: 'check' });
    before?.release();
  }

  /** Stops checking. Resolves when no examiner has a checkpoint open any more. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#examining?.catch(() => {});
  }

  async #check(checkpoint: StoredCheckpoint): Promise<void> {
    const { checkpointRounds } = this.#group.audit.comparison;
    for (const [smId, examiner] of this.#examiners(checkpoint)) {
      await this.#waitFor('files', checkpoint);
      if (checkpointRounds.hasEqualFiles(checkpoint.manifest.instanceId, smId)) continue;
      const damage = await this.#shared.examiners.take(
        () => (this.#examining = this.#examine(checkpoint, smId, examiner)),
      );
      if (this.#stopped) throw new GaiosError('CLOSED');
      if (damage === undefined) continue;
      const { groupIdx, id } = checkpoint;
      const detail = `the files of machine ${smId} in checkpoint ${id} are damaged: ${damage}`;
      const error = new GaiosError('CHECKPOINT_DAMAGED', detail, { facts: { groupIdx, smId, id } });
      await this.#listener.damaged(checkpoint, smId, error);
      throw error;
    }
    this.#checked.add(checkpoint);
    this.relyOn(checkpoint);
    this.#listener.checked(checkpoint);
  }

  async #examine(
    checkpoint: StoredCheckpoint,
    smId: number,
    examiner: Examiner,
  ): Promise<string | undefined> {
    const { store, telemetry, time } = this.#shared;
    const { groupIdx, id, folder, manifest } = checkpoint;
    if (this.#stopped) throw new GaiosError('CLOSED');
    const pin = store.pin(groupIdx, id);
    try {
      // Check first that all files exist, so that a missing file counts as damage, and not as an error that is retried.
      await store.checkSizes(checkpoint);
      const { instanceId } = manifest.machines.find((each) => each.smId === smId) ?? manifest;
      return await examiner.examineCheckpoint(join(folder, machineFolder(smId)), instanceId);
    } catch (error) {
      if (error instanceof GaiosError && error.code.startsWith('CHECKPOINT_')) return reasonOf(error);
      if (!this.#stopped)
        telemetry.log('warn', 'a checkpoint could not be examined', { groupIdx, id, error });
      void sleep(time, TIMEOUTS.retryMs).then(() => this.#begun.delete(checkpoint));
      throw error;
    } finally {
      pin.release();
    }
  }

  #waitFor(what: 'files' | 'state', checkpoint: StoredCheckpoint): Promise<void> {
    return waitUntil(this.#shared.clock, () => this.#stopped || !this.#awaits(what, checkpoint), Infinity);
  }

  #awaits(what: 'files' | 'state', checkpoint: StoredCheckpoint): boolean {
    const { checkpointRounds } = this.#group.audit.comparison;
    const { instanceId } = checkpoint.manifest;
    return this.#examiners(checkpoint).some(([smId]) => checkpointRounds.awaits(what, instanceId, smId));
  }

  #examiners({ groupIdx, manifest }: StoredCheckpoint): (readonly [smId: number, Examiner])[] {
    return manifest.machines.flatMap(({ smId }) => {
      const machine = this.#group.machines.get(smId);
      const examiner = machine && examinerOf(machine, groupIdx);
      return examiner === undefined ? [] : [[smId, examiner] as const];
    });
  }
}
