/**
 * Installs checkpoints that replace the log of a group (docs/capacity.md): one at the start, if the log begins too
 * late, and any number while the process runs. The caller has verified the files and made them durable on this disk.
 * First the log records the checkpoint, and when that is durable, the machines load it.
 */

import { GaiosError, type SMFac } from '@gaios/sm-base';
import type { CheckpointBase, InstallVerdict } from '@gaios/core';
import { decodeFramework } from './framework-state.ts';
import { incomplete, type Restore } from './restore.ts';

/** A checkpoint whose files are on this disk. */
export type LocalCheckpoint = Omit<Restore, 'ready'>;

interface InstallingGroup {
  readonly groupIdx: number;
  readonly machines: SMFac;
  readonly replica: { install(base: CheckpointBase): InstallVerdict };
  readonly executor: { restore(restore: Restore | Promise<Restore | undefined>): Promise<void> };
}

export class Installations {
  readonly #group: InstallingGroup;
  #waiting: { readonly instanceId: number; readonly resolve: () => void }[] = [];
  #prepared: Promise<unknown> = Promise.resolve();
  #stopped = false;

  constructor(group: InstallingGroup) {
    this.#group = group;
  }

  /**
   * Loads the checkpoint with which the group starts. The log on disk continues after this checkpoint. If `checkpoint`
   * is a promise, nothing is executed until it resolves. A machine whose own state is already newer does not load the
   * checkpoint. The result resolves when execution continues, or when the group has stopped.
   */
  begin(checkpoint: LocalCheckpoint | Promise<LocalCheckpoint | undefined>): Promise<void> {
    this.#prepared = Promise.allSettled([this.#prepared, checkpoint]).then(() => undefined);
    return this.#group.executor.restore(checkpoint);
  }

  /**
   * Resolves when the promises that were passed to `begin` have settled. Until then, the search for a checkpoint may
   * still use the machines.
   */
  whenPrepared(): Promise<unknown> {
    return this.#prepared;
  }

  /**
   * Installs a checkpoint in a running group, whose replica goes on voting meanwhile. Resolves when execution continues
   * after the checkpoint. Nothing is changed if the verdict is not `installed`, or if the call rejects with
   * STORAGE_DAMAGED or STORAGE_NEWER_FORMAT.
   */
  async install(checkpoint: LocalCheckpoint): Promise<InstallVerdict> {
    const { verdict, finished } = this.start(checkpoint);
    await finished;
    return this.#stopped ? 'stopped' : verdict;
  }

  /**
   * The same as `install`, but returns the verdict at once.
   * @throws GaiosError STORAGE_DAMAGED, STORAGE_NEWER_FORMAT
   */
  start(checkpoint: LocalCheckpoint): { readonly verdict: InstallVerdict; readonly finished: Promise<void> } {
    const { base, state } = checkpoint;
    this.#check(checkpoint);
    decodeFramework(state, base);
    const verdict = this.#stopped ? 'stopped' : this.#group.replica.install(base);
    if (verdict !== 'installed') return { verdict, finished: Promise.resolve() };
    const ready = new Promise<void>((resolve) =>
      this.#waiting.push({ instanceId: base.instanceId, resolve }),
    );
    return { verdict, finished: this.#group.executor.restore({ ...checkpoint, ready }) };
  }

  /**
   * Lets the waiting installations up to this instance go on. Call it when the log on disk records that a checkpoint
   * covers everything up to the instance.
   */
  durable(instanceId: number): void {
    const due = this.#waiting.filter((each) => each.instanceId <= instanceId);
    this.#waiting = this.#waiting.filter((each) => each.instanceId > instanceId);
    for (const { resolve } of due) resolve();
  }

  /** Releases all installations that wait for `durable`, since the group has stopped and will write nothing more. */
  stop(): void {
    this.#stopped = true;
    for (const { resolve } of this.#waiting.splice(0)) resolve();
  }

  #check(checkpoint: LocalCheckpoint): void {
    const { groupIdx, machines } = this.#group;
    const { base, loads } = checkpoint;
    const loaded = new Set(loads.map(({ smId }) => smId));
    const missing = machines.users().filter(({ smId }) => !loaded.has(smId));
    if (missing.length > 0)
      throw incomplete(
        groupIdx,
        checkpoint,
        missing.map(({ smId }) => smId),
      );
    const short = loads.find(({ instanceId }) => instanceId < base.instanceId);
    if (short === undefined) return;
    const { smId, instanceId } = short;
    throw new GaiosError(
      'STORAGE_DAMAGED',
      `state machine ${smId} is at instance ${instanceId}, which is below the checkpoint`,
      {
        facts: { groupIdx, smId, instanceId, checkpoint: base.instanceId },
      },
    );
  }
}
