/**
 * Finds state machines whose own state contains instances that this node's log lacks. That cannot happen as long as the
 * state and the log stay together (rule 6). Either the log was lost or set aside, or the state was left behind by
 * another incarnation of the group, or by another cluster, and the node cannot tell which. The state must not be used,
 * since its instances may not be the ones that the log has under the same numbers. It must not be deleted either, since
 * it may be the last copy. So it is set aside.
 *
 * There are two exceptions. The first is a state that was loaded from a checkpoint. If a machine goes on executing
 * while its files are copied, these files are at a later instance than the checkpoint itself, and a slow disk may not
 * have written the end of the log yet. The machine is then ahead of the log until the node has learned those instances.
 * The node recognizes this case as long as the checkpoint is on its disk. The second exception is the state of a
 * machine without `removeGroup`, whose group has left this node and now returns. For this case, the node has recorded
 * the end of the log that it deleted.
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
  /**
   * Where the log of an earlier replica of the same group ended on this node. It is set if the machines of that replica
   * have kept their files.
   */
  readonly formerEnd?: number | undefined;
}

/**
 * Whether the machine may leave files behind when its group leaves the node. That is so if it stores its own state, and
 * has no method to delete or move it.
 */
export const keepsFiles = (machine: StateMachine): boolean =>
  machine.removeGroup === undefined &&
  machine.setAsideGroup === undefined &&
  machine.getCheckpointInstanceId !== StateMachine.prototype.getCheckpointInstanceId &&
  machine.getCheckpointInstanceId !== SnapshotStateMachine.prototype.getCheckpointInstanceId;

/**
 * Throws if a machine that is being added to a running group is ahead of the log. Call this before any other part of
 * the group learns of the machine.
 *
 * @throws GaiosError MACHINE_AHEAD_OF_LOG, and what the machine throws
 */
export const checkAdded = (
  groupIdx: number,
  machine: StateMachine,
  end: number,
  checkpoints: readonly StoredCheckpoint[],
): void => {
  // Skip a value that is not a state machine. A later check rejects it.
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
 * Returns the group's machines whose state is ahead of the log. `checkpoints` are the checkpoints on this disk that
 * belong to this incarnation of the group, and that the start can use.
 *
 * @throws GaiosError INVALID_ARGUMENT if a machine returns no valid instance, and what the machine throws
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
 * Has each of these machines move its state aside, before anything is executed. The machines then begin empty, and get
 * their state from the log or a checkpoint. Rejects with MACHINE_AHEAD_OF_LOG if a machine keeps its state, or with the
 * machine's own error. No data is lost in these cases.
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
 * Has a machine of an outvoted replica move its state aside, before the majority's state replaces it. This is skipped
 * while the folder from the last such case still exists, because a replica that is outvoted again and again would fill
 * its disk.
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
