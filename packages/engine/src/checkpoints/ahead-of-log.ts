/**
 * Finds state machines that contain more than the log of this node. This cannot happen as long as the two stay together
 * (rule 6). Either the log was lost or set aside, or the state was left behind by another incarnation of the group, or
 * by another cluster. Nothing tells which. So the state cannot be used, since it lacks what the log has under the same
 * instances. It cannot be deleted either, since it may be the last copy.
 *
 * There are two exceptions. One is a state that was loaded with a checkpoint. A machine that goes on while its checkpoint is
 * copied is at a later instance there than the checkpoint itself, and a slow disk may not have written the end of the
 * log yet. The node is then ahead of its log until it has learned that log. This is known as long as the checkpoint is
 * on this disk. The other is the state of a machine without `removeGroup`, whose group has left this node and returns.
 * The node has noted the end of the log that it deleted.
 */

import { existsSync } from 'node:fs';
import { GaiosError, SnapshotStateMachine, StateMachine } from '@gaios/sm-base';
import type { StoredReplica } from '@gaios/core';
import type { StoredCheckpoint } from '@gaios/checkpoint';
import { wrongAnswer } from '@gaios/sm-base/internal';
import { checkpointInstanceOf } from '../api/machine-results.ts';
import { endOf } from '../recovery/bootstrap.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

type Machines = Pick<CheckpointedGroup, 'groupIdx' | 'machines' | 'executor'>;

/** What the disk had of a group at the start of its replica. */
export interface StoredGroup extends StoredReplica {
  /** An earlier replica of the same group had the log up to here, and its machines have kept their files. */
  readonly formerEnd?: number | undefined;
}

/** Whether the machine may keep files of a group that leaves its node, since it can neither delete nor move them. */
export const keepsFiles = (machine: StateMachine): boolean =>
  machine.removeGroup === undefined &&
  machine.setAsideGroup === undefined &&
  machine.getCheckpointInstanceId !== StateMachine.prototype.getCheckpointInstanceId &&
  machine.getCheckpointInstanceId !== SnapshotStateMachine.prototype.getCheckpointInstanceId;

/**
 * Refuses a machine that is added later and is ahead of the log, before anything else of the group knows it.
 *
 * @throws GaiosError MACHINE_AHEAD_OF_LOG, and what the machine throws
 */
export const checkAdded = (
  groupIdx: number,
  machine: StateMachine,
  end: number,
  checkpoints: readonly StoredCheckpoint[],
): void => {
  // Whether this is a valid machine is checked afterwards.
  if (typeof (machine as Partial<StateMachine> | undefined)?.getCheckpointInstanceId !== 'function') return;
  const instanceId = checkpointInstanceOf(machine, groupIdx);
  const loaded = checkpoints.flatMap(({ manifest }) => manifest.machines);
  const isLoaded = loaded.some((each) => each.smId === machine.smId && instanceId <= each.instanceId);
  if (instanceId > end && !isLoaded) throw aheadOfLog(groupIdx, machine.smId, instanceId);
};

const aheadOfLog = (groupIdx: number, smId: number, instanceId: number): GaiosError =>
  new GaiosError(
    'MACHINE_AHEAD_OF_LOG',
    `state machine ${smId} has executed instance ${instanceId} of group ${groupIdx}, which is not in this node's log. Restore the log, or move the machine's state elsewhere. Keep that state, since it may be the last copy`,
    { facts: { groupIdx, smId, instanceId } },
  );

/**
 * `checkpoints`: those of this disk and this incarnation of the group that the start can use.
 *
 * @throws GaiosError INVALID_ARGUMENT if a machine names no instance, and what the machine throws
 */
export const machinesAhead = (
  { groupIdx, machines }: Machines,
  stored: StoredGroup,
  checkpoints: readonly StoredCheckpoint[],
): StateMachine[] => {
  const end = Math.max(endOf(stored), stored.formerEnd ?? 0);
  const loaded = checkpoints.flatMap(({ manifest }) => manifest.machines);
  return machines.users().filter((machine) => {
    const instanceId = checkpointInstanceOf(machine, groupIdx);
    const isLoaded = loaded.some((each) => each.smId === machine.smId && instanceId <= each.instanceId);
    return instanceId > end && !isLoaded;
  });
};

/**
 * Lets the machines put their states away before anything is executed. They begin empty, and get everything from the
 * log or a checkpoint. Rejects with MACHINE_AHEAD_OF_LOG if a machine keeps its state, or with the machine's own error.
 * Nothing is lost in these cases.
 */
export const setAsideAhead = async (
  { groupIdx, executor }: Machines,
  ahead: readonly StateMachine[],
  { telemetry, setAside }: Pick<CheckpointShared, 'telemetry' | 'setAside'>,
): Promise<void> => {
  for (const machine of ahead) {
    const { smId } = machine;
    const instanceId = machine.getCheckpointInstanceId(groupIdx);
    const keptIn = (await machine.setAsideGroup?.(groupIdx)) ?? '';
    if (typeof keptIn !== 'string')
      throw wrongAnswer({ groupIdx, smId }, 'setAsideGroup', 'a path', typeof keptIn);
    const left = checkpointInstanceOf(machine, groupIdx);
    if (left !== 0) throw aheadOfLog(groupIdx, smId, left);
    executor.machineAdded(machine);
    if (keptIn !== '') setAside.set(`${groupIdx}/${smId}`, keptIn);
    telemetry.emit('machineSetAside', { groupIdx, smId, instanceId, keptIn });
  }
};

/**
 * Lets a machine put its state away before that of the majority replaces it. A replica that is outvoted again and again
 * would fill its disk, so it does that only if the last such state is gone.
 */
export const setAsideOutvoted = async (
  shared: CheckpointShared,
  group: Machines,
  machine: StateMachine,
): Promise<void> => {
  const isKept = existsSync(shared.setAside.get(`${group.groupIdx}/${machine.smId}`) ?? '');
  if (machine.setAsideGroup !== undefined && !isKept && checkpointInstanceOf(machine, group.groupIdx) > 0)
    await setAsideAhead(group, [machine], shared);
};
