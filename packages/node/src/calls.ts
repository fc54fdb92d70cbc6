/** The calls of `Node` for checkpoints (docs/checkpoints.md). */

import { GaiosError } from '@gaios/sm-base';
import type { CallOptions, ProposeResult } from './api/types.ts';
import type { Group } from './group/group.ts';
import { GroupCalls } from './group-calls.ts';
import type { CheckpointInfo, CheckpointsApi } from './api/checkpoint-types.ts';
import type { GroupCheckpoints } from './checkpoints/group-checkpoints.ts';
import type { CheckpointManager } from './checkpoints/manager.ts';
import { markerOf } from './checkpoints/marker.ts';
import { infoOf } from './checkpoints/types.ts';

export abstract class CheckpointCalls extends GroupCalls implements CheckpointsApi {
  protected abstract get checkpoints(): CheckpointManager;
  /** @throws GaiosError UNKNOWN_GROUP */
  protected abstract groupOf(groupIdx: number): Group;

  /**
   * All replicas of the group make a checkpoint at the same instance, and compare them (event `checkpointDivergence`).
   * Resolves with the checkpoint of this node when it is durable. Others may still be writing theirs. If you call this
   * again before the first checkpoint is done, the later one replaces it, and serves both calls.
   *
   * Rejects with UNKNOWN_GROUP, CHECKPOINT_NOT_OFFERED (`facts.smIds`: the machines that offer none; absent if this
   * node keeps none), CHECKPOINT_FAILED, errors of the disk, CHECKPOINT_NOT_FOUND (this node has skipped that
   * instance), TIMEOUT, and as `propose` does. After a TIMEOUT, the checkpoint is still made.
   */
  async checkpoint(groupIdx: number, options: CallOptions = {}): Promise<CheckpointInfo> {
    const group = this.groupOf(groupIdx);
    const checkpoints = this.#of(groupIdx);
    const { without: smIds } = checkpoints.making;
    if (smIds.length > 0) {
      throw new GaiosError('CHECKPOINT_NOT_OFFERED', undefined, { facts: { groupIdx, smIds } });
    }
    const refusal = group.refusal(true);
    if (refusal !== undefined) throw refusal;
    const checked = this.checkedCall(options);
    const call = {
      requests: markerOf({ kind: 'take' }),
      contexts: [undefined],
      single: true,
      options: { ...checked, waitForRoom: true },
    };
    const { timeoutMs = 0, signal } = checked;
    const untilMs = group.nowMs() + timeoutMs;
    const { instanceId } = (await group.proposals.start(call)) as ProposeResult;
    const leftMs = Math.max(0, untilMs - group.nowMs());
    const facts = { groupIdx, instanceId };
    const made = checkpoints.making.at(instanceId);
    return infoOf(await this.checkpoints.limited(made, { timeoutMs: leftMs, signal, facts }));
  }

  /** The checkpoints of a group on this node's disk, oldest first. @throws GaiosError UNKNOWN_GROUP */
  listCheckpoints(groupIdx: number): readonly CheckpointInfo[] {
    this.groupOf(groupIdx);
    return this.checkpoints.isOn ? this.checkpoints.store.list(groupIdx).map(infoOf) : [];
  }

  /**
   * Reads a whole checkpoint and compares it with its hashes. Rejects with CHECKPOINT_NOT_FOUND, CHECKPOINT_DAMAGED
   * (`facts: { smId, path }`) and STORAGE_IO.
   */
  async verifyCheckpoint(groupIdx: number, id: string): Promise<void> {
    const { store } = this.checkpoints;
    const pin = store.pin(groupIdx, id);
    try {
      await store.verify(pin.checkpoint);
    } finally {
      pin.release();
    }
  }

  /**
   * Pauses the replay that drives `executeForCheckpoint`, for one group or for all (phxpaxos: PauseCheckpointReplayer).
   */
  pauseCheckpointReplayer(groupIdx?: number): void {
    for (const { replay } of this.#each(groupIdx)) replay.replayer?.pause();
  }

  continueCheckpointReplayer(groupIdx?: number): void {
    for (const { replay } of this.#each(groupIdx)) replay.replayer?.continue();
  }

  /** Pauses the deletion of log, for one group or for all (phxpaxos: PausePaxosLogCleaner). */
  pauseLogCleaner(groupIdx?: number): void {
    for (const { cleaning } of this.#each(groupIdx)) cleaning.pause();
  }

  continueLogCleaner(groupIdx?: number): void {
    for (const { cleaning } of this.#each(groupIdx)) cleaning.continue();
  }

  /**
   * Sets how many instances before the checkpoint stay in the log. A small number does no harm, not even 0.
   *
   * @throws GaiosError INVALID_ARGUMENT, UNKNOWN_GROUP, CLOSED
   */
  setHoldLogCount(groupIdx: number, count: number): void {
    this.groupOf(groupIdx);
    this.#of(groupIdx).cleaning.setHoldLogCount(count);
  }

  #each(groupIdx: number | undefined): readonly GroupCheckpoints[] {
    if (groupIdx === undefined) return this.checkpoints.all;
    this.groupOf(groupIdx);
    return [this.#of(groupIdx)];
  }

  #of(groupIdx: number): GroupCheckpoints {
    const found = this.checkpoints.at(groupIdx);
    if (found !== undefined) return found;
    const facts = { groupIdx };
    // A node that is closing ends its checkpoints before its groups.
    if (this.checkpoints.isOn) throw new GaiosError('CLOSED', undefined, { facts });
    throw new GaiosError('CHECKPOINT_NOT_OFFERED', 'this node keeps no checkpoints', { facts });
  }
}
