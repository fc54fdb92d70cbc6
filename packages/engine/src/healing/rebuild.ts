/**
 * Rebuilds one machine from a checkpoint of this node and the log, up to the operation at which its group has stopped. The
 * framework's state and the other machines stay as they are, so the group goes on afterwards as if nothing had happened.
 */

import type { ReplayOperation } from '@gaios/checkpoint';
import { GaiosError, type Identity, type Slices, type StateMachine } from '@gaios/sm-base';
import { declarationOf } from '../execution/declarations.ts';
import { Feeder } from '../execution/feeder.ts';
import type { LocalCheckpoint } from '../execution/installation.ts';
import { ReplayState } from '../execution/replay-state.ts';
import { SecondState } from '../checkpoints/replay.ts';
import type { CheckpointedGroup } from '../checkpoints/types.ts';

/** How much log is read at a time. */
const PAGE_BYTES = 1024 * 1024;
/** The most operations that the machine gets at a time. */
const BATCH_MAX = 64;

export interface Rebuild {
  readonly self: Identity;
  readonly group: CheckpointedGroup;
  readonly machine: StateMachine;
  readonly slices: Slices;
  /** Called before each instance. It throws if the rebuild is no longer wanted. */
  readonly reached: (instanceId: number) => void;
  /** The last instance that the machine's own state contains. Default 0. */
  readonly containsUpTo?: number;
}

/**
 * Loads the machine from the checkpoint `from`, and executes the log after it. If `from` is undefined, it begins at the
 * start of the log. A second attempt may repeat operations, which is safe because the machine records its own position.
 * Rejects with what the machine throws, and with STORAGE_DAMAGED if the log lacks a value.
 */
export const rebuild = async (task: Rebuild, from: LocalCheckpoint | undefined): Promise<void> => {
  const { self, group, machine, slices, reached } = task;
  const { groupIdx, bootstrap, executor, logRepair } = group;
  const { smId } = machine;
  const state = new ReplayState(self, bootstrap);
  const second = new SecondState(state, groupIdx);
  let { containsUpTo = 0 } = task;
  if (from !== undefined) second.restore(from.state, from.base);
  if (from !== undefined && containsUpTo < from.base.instanceId) {
    const own = from.loads.find((each) => each.smId === smId);
    await own?.load?.(slices, { version: declarationOf(state.declarations, smId).version });
    containsUpTo = own?.instanceId ?? containsUpTo;
  }
  const end = executor.nextOperation;
  const to = end.batchIndex === 0 ? end.instanceId - 1 : end.instanceId;
  const isDue = (operation: ReplayOperation): boolean =>
    operation.smId === smId &&
    operation.instanceId > containsUpTo &&
    (operation.instanceId < end.instanceId || operation.batchIndex < end.batchIndex);
  const feeder = new Feeder(machine, groupIdx, executor.slice);
  const due: ReplayOperation[] = [];
  const executeDue = async (): Promise<void> => {
    while (due.length > 0) {
      due.splice(0, (await feeder.feed(due)).length);
      await slices.pause();
    }
  };
  for (let next = (from?.base.instanceId ?? 0) + 1; next <= to;) {
    const page = await logRepair.read({ from: next, to, bytesMax: PAGE_BYTES });
    if (page[0]?.instanceId !== next)
      throw new GaiosError('STORAGE_DAMAGED', `the log lacks instance ${next}`);
    for (const { instanceId, value } of page) {
      reached(instanceId);
      for (const operation of second.open(instanceId, value))
        if (isDue(operation) && due.push(operation) === BATCH_MAX) await executeDue();
      await slices.pause();
      next = instanceId + 1;
    }
  }
  await executeDue();
};
