/** What a node does for a backup that it or one of its peers is making: it makes checkpoints, and lets them be read. */

import { COPY_BYTES, readExactly, withFile, type CheckpointStore, type Time } from '@gaios/checkpoint';
import { internalsOf, TIMEOUTS, withPin } from '@gaios/checkpoint/internal';
import { GaiosError } from '@gaios/sm-base';
import { BY_PROGRESS, type CheckpointInfo, type CheckpointOptions } from '@gaios/engine/internal';
import type { BackupAnswer, BackupRequest, PauseMessages } from './requests.ts';
import type { NodeStatus } from '../api/node-types.ts';
import type { Examine } from './examination.ts';
import { sourceGroups } from './ports.ts';

export interface BackupResponderParts {
  readonly nodeId: number;
  readonly isUp: (nodeId: number) => boolean;
  readonly status: () => NodeStatus;
  readonly checkpoint: (groupIdx: number, options: CheckpointOptions) => Promise<CheckpointInfo>;
  readonly pauseMessages: PauseMessages;
  /** Examines the databases in a checkpoint. It is undefined if the checkpoints are not in real files. */
  readonly examine: Examine | undefined;
  /** `store` throws if this node keeps no checkpoints; `checkSound` rejects if its state differs. */
  readonly checkpoints: {
    readonly isOn: boolean;
    readonly store: CheckpointStore;
    readonly time: Time;
    isDamaged(groupIdx: number): boolean;
    checkSound(groupIdx: number, instanceId: number): Promise<void>;
  };
}

export class BackupResponder {
  readonly #parts: BackupResponderParts;
  readonly #isBackingUp: () => boolean;
  readonly #making = new Set<BackupRequest>();

  constructor(parts: BackupResponderParts, isBackingUp: () => boolean) {
    this.#parts = parts;
    this.#isBackingUp = isBackingUp;
  }

  async answer(request: BackupRequest, timeoutMs: number, signal?: AbortSignal): Promise<BackupAnswer> {
    const { status, checkpoints, pauseMessages } = this.#parts;
    const { groupIdx, step, by = 0, id = '', forMs = 0, file = 0, offset = 0 } = request;
    if (step === 'groups') {
      // A backup does not go on waiting for a replica that has turned out to be damaged.
      const making = Array.from(this.#making, (each) => each.groupIdx).filter(
        (each) => !checkpoints.isDamaged(each),
      );
      return { groups: sourceGroups(status()), isBackingUp: this.#isBackingUp(), making };
    }
    if ((step === 'make' || (step === 'pause' && forMs > 0)) && checkpoints.isDamaged(groupIdx)) {
      const detail = `its replica on node ${this.#parts.nodeId} is damaged or lacks its state: see \`gaios status\``;
      throw new GaiosError('CHECKPOINT_FAILED', detail, { facts: { groupIdx } });
    }
    if (step === 'pause') return { mark: await pauseMessages(groupIdx, { id, forMs }, { timeoutMs }) };
    if (step === 'make') return { made: await this.#make(request, timeoutMs, signal) };
    if (step === 'open') return this.#open(request, signal);
    if (step === 'close') this.#release(request);
    if (step === 'renew') this.#renew(by);
    if (step === 'close' || step === 'renew') return {};
    return withPin(checkpoints.store, { groupIdx, id }, async (stored) => {
      const wanted = stored.manifest.files[file];
      if (step !== 'read' || wanted === undefined || !(offset >= 0 && offset < wanted.size))
        throw new GaiosError('INVALID_ARGUMENT', 'the node does not understand the request for a backup');
      // A reader renews its hold by reading, so that a backup that hangs does not delay purges.
      this.#hold('reader', request);
      const bytes = new Uint8Array(Math.min(COPY_BYTES, wanted.size - offset));
      await withFile(checkpoints.store.open(stored, wanted), (open) => readExactly(open, bytes, offset));
      return { bytes };
    });
  }

  #open(request: BackupRequest, signal?: AbortSignal): Promise<BackupAnswer> {
    const { groupIdx, id = '', examine: examines = false } = request;
    const { checkpoints, examine } = this.#parts;
    // This pin has no time limit, since the checks may take long.
    return withPin(checkpoints.store, { groupIdx, id }, async ({ folder, manifest, sealed }) => {
      await checkpoints.checkSound(groupIdx, manifest.instanceId);
      const examined = examines ? await examine?.(folder, manifest, signal) : undefined;
      this.#hold('reader', request);
      return { bytes: sealed, examined: examined ?? {} };
    });
  }

  async #make(request: BackupRequest, timeoutMs: number, signal?: AbortSignal): Promise<CheckpointInfo> {
    const { groupIdx, idleMs } = request;
    const options = {
      timeoutMs: idleMs ?? Math.ceil(timeoutMs),
      signal,
      [BY_PROGRESS]: idleMs !== undefined,
    };
    this.#making.add(request);
    const made = await this.#parts.checkpoint(groupIdx, options).finally(() => this.#making.delete(request));
    // A backup makes all checkpoints before it copies the first, and a busy group makes newer ones meanwhile.
    this.#hold('backup', { ...request, id: made.id });
    return made;
  }

  /** Holds a checkpoint for the node `by` (0: it has not said). A node has one `backup` hold in a group, its latest. */
  #hold(holder: 'backup' | 'reader', { by = 0, groupIdx, id = '' }: Omit<BackupRequest, 'step'>): void {
    const { checkpoints, nodeId, isUp } = this.#parts;
    const key = holder === 'backup' ? `backup ${by}` : `reader ${by} ${id}`;
    const hold = { holder, checkpoint: id, ...(by !== 0 && { nodeId: by }) };
    const isDown = (): boolean => by !== 0 && by !== nodeId && !isUp(by);
    internalsOf(checkpoints.store)
      .holds(groupIdx)
      .lease(key, hold, checkpoints.time, TIMEOUTS.backupHoldMs, isDown);
  }

  #renew(by: number): void {
    const { checkpoints } = this.#parts;
    for (const groupIdx of checkpoints.isOn ? checkpoints.store.groups() : [])
      for (const { holder, nodeId, checkpoint: id = '' } of internalsOf(checkpoints.store).holds(groupIdx)
        .taken)
        if (holder === 'backup' && nodeId === by) this.#hold(holder, { by, groupIdx, id });
  }

  /** Ends what that node's backup holds of a checkpoint. */
  #release({ by = 0, groupIdx, id }: BackupRequest): void {
    const holds = internalsOf(this.#parts.checkpoints.store).holds(groupIdx);
    holds.release(`reader ${by} ${id}`);
    holds.end(
      ({ holder, nodeId = 0, checkpoint }) => holder === 'backup' && nodeId === by && checkpoint === id,
    );
  }
}
