/** Does to a replayed `SqliteStateMachine` what a deployment will do to its state. */

import type { StateMachine } from '@gaios/sm-base';
import { isTyped } from '@gaios/sm-base/internal';
import { isSqlite } from '@gaios/backups/restore/internal';
import type { ReplayPosition } from './types.ts';

const stepsOf = (machine: StateMachine): number | undefined =>
  isSqlite(machine) && !isTyped(machine) ? machine.migrations.length : undefined;

/** Whether both are a `SqliteStateMachine`, and `next` has other migrations than `old`. */
export const isMigrated = (old: StateMachine, next: StateMachine): boolean => {
  const [before, after] = [stepsOf(old), stepsOf(next)];
  return before !== undefined && after !== undefined && before !== after;
};

/** Has `empty` load a checkpoint of `old`, which migrates it. */
export const loadStateOf = async (
  old: StateMachine,
  empty: StateMachine,
  { groupIdx, instanceId }: ReplayPosition,
): Promise<void> => {
  await old.lockCheckpointState?.(groupIdx, instanceId);
  try {
    const { directory, files } = await old.getCheckpointState!(groupIdx);
    await empty.loadCheckpointState?.(groupIdx, directory, files, instanceId);
  } finally {
    old.unlockCheckpointState?.(groupIdx);
  }
};
