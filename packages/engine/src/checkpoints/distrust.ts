/**
 * Gives the comparison of replicas (audits/) access to a group's checkpoints. If this replica differs from the others,
 * this class records that on disk, so that the next start knows it too. It stores the instance below which the
 * checkpoints are suspect, and a note on how the replicas differ.
 */

import { existsSync } from 'node:fs';
import { join, machineFolder, type ForkNote, type StoredCheckpoint } from '@gaios/checkpoint';
import { withPin } from '@gaios/checkpoint/internal';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import type { AuditedCheckpoints } from '../audits/types.ts';
import type { CheckpointCreation } from './creation.ts';
import { setAsideCheckpoint } from './startup.ts';
import type { CheckpointTransfer } from './transfer.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

interface DistrustParts {
  readonly creation: CheckpointCreation;
  readonly transfer: CheckpointTransfer;
  /** Restores the machines' state from this node's own checkpoint and log. */
  readonly load: () => Promise<void>;
  readonly replaceLog: (instanceId: number) => void;
}

export class GroupDistrust implements AuditedCheckpoints {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #parts: DistrustParts;
  #noting: Promise<void> | undefined;
  #stopped = false;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, parts: DistrustParts) {
    this.#shared = shared;
    this.#group = group;
    this.#parts = parts;
    group.condition.onStop = (instanceId, distrusts) => this.#replicaStopped(instanceId, distrusts);
  }

  get areOffered(): boolean {
    return this.#parts.creation.without.length === 0;
  }

  get hasMade(): boolean {
    return this.#parts.creation.hasMade;
  }

  get newestBytes(): number {
    return this.#parts.creation.newestBytes ?? 0;
  }

  get isReceiving(): boolean {
    return ['receiving', 'installing'].includes(this.#parts.transfer.state);
  }

  get hasSetAside(): boolean {
    const { aside, setAside } = this.#shared;
    const { groupIdx, machines } = this.#group;
    const hasFolder = ({ smId }: StateMachine): boolean =>
      existsSync(setAside.get(`${groupIdx}/${smId}`) ?? '');
    return aside.hasOutvoted(groupIdx) || machines.users().some(hasFolder);
  }

  get note(): ForkNote | undefined {
    return this.#shared.store.forkNote(this.#group.groupIdx);
  }

  writeNote(note: ForkNote | undefined): void {
    if (this.#stopped) return;
    if (note?.isSuspect === true) this.#parts.transfer.withdraw();
    this.#noting = this.#shared.store.setForkNote(this.#group.groupIdx, note).catch(this.#failed);
  }

  async trust(): Promise<void> {
    this.#record(0);
    if (this.#group.condition.now.disk === 'unloaded') await this.#parts.load();
  }

  replaceLog(instanceId: number): void {
    this.#parts.replaceLog(instanceId);
  }

  request(): void {
    this.#parts.creation.request();
  }

  async settled(instanceId: number): Promise<void> {
    await this.#parts.creation.at(instanceId).catch(() => {});
  }

  async saveStopped(): Promise<void> {
    const { executedUpTo } = this.#group.executor;
    if (!this.#keepsCheckpoints) return;
    this.#parts.creation.marked(executedUpTo);
    await this.settled(executedUpTo);
  }

  /**
   * Whether the checkpoints of an outvoted replica must be kept. That is so if a machine cannot set its own state
   * aside, because the checkpoints are then the only copy of that state.
   */
  get #keepsCheckpoints(): boolean {
    return this.#group.machines.users().some((each) => each.setAsideGroup === undefined);
  }

  async withFolder<T>(instanceId: number, smId: number, use: (directory: string) => Promise<T>): Promise<T> {
    const { creation } = this.#parts;
    const made = await creation.at(instanceId);
    const upTo = made.manifest.machines.find((each) => each.smId === smId)?.instanceId;
    if (!creation.isExact(smId, upTo, instanceId))
      throw new GaiosError('CHECKPOINT_AHEAD', 'the checkpoint has the state of a later instance');
    return withPin(this.#shared.store, made, ({ folder }) => use(join(folder, machineFolder(smId))));
  }

  /**
   * Call when the machines have loaded this checkpoint, which came from the node `from`, or from this disk if `from` is
   * 0. Takes the older, suspect checkpoints out of use, and clears the record of the difference.
   */
  replacedBy(checkpoint: StoredCheckpoint, from = 0): void {
    const { store, aside } = this.#shared;
    const { groupIdx, audit } = this.#group;
    const differsAt = store.differsAt(groupIdx);
    if (checkpoint.manifest.instanceId < differsAt) return;
    const suspect = (): StoredCheckpoint[] =>
      store.list(groupIdx).filter(({ manifest }) => manifest.instanceId < differsAt);
    if (this.#keepsCheckpoints) aside.keepOutvoted(suspect());
    const rest = suspect();
    for (const each of rest)
      void setAsideCheckpoint(this.#shared, each, new Error('this replica differed from the others'));
    if (rest.length > 0) store.removeDamaged(checkpoint).catch(() => {});
    this.#record(0);
    if (differsAt > 0 || from > 0) audit.replaced();
  }

  /**
   * Stops writing the note, and returns the promise of its last write. The caller waits for it, so that the next start
   * does not find a note that is still being removed.
   */
  stop(): Promise<void> | undefined {
    this.#stopped = true;
    return this.#noting;
  }

  #replicaStopped(instanceId: number, distrusts: boolean): void {
    const { groupIdx, condition } = this.#group;
    const { kind } = condition.now;
    if (distrusts) this.#parts.transfer.withdraw();
    if (distrusts || kind === 'damaged') this.#parts.creation.abort();
    // Record nothing if the group has no checkpoints. Then only executing the log from its beginning can restore the
    // state.
    if (!this.areOffered) return;
    if (distrusts) this.#record(instanceId);
    if (kind === 'loading') this.#shared.needs(groupIdx);
  }

  #record(differsAt: number): void {
    this.#shared.store.setDiffersAt(this.#group.groupIdx, differsAt).catch(this.#failed);
  }

  readonly #failed = (error: unknown): void => {
    const detail = 'could not record for the next start whether this replica differs';
    this.#shared.telemetry.log('warn', detail, { groupIdx: this.#group.groupIdx, error });
  };
}
