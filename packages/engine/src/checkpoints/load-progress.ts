/** Reports how far a group is in verifying and loading a checkpoint, and in replaying its log. */

import type { StoredCheckpoint } from '@gaios/checkpoint';
import type { Slices } from '@gaios/sm-base';
import type { LocalCheckpoint } from '../execution/installation.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

/**
 * Runs `read`, and reports its progress: for the machine `smId`, or for all machines. `read` calls `step` for work other
 * than reading from the store.
 */
export const followReading = async <T>(
  { store, longOperations }: CheckpointShared,
  kind: 'verify' | 'load',
  checkpoint: StoredCheckpoint,
  read: (step: () => void) => T | Promise<T>,
  smId?: number,
): Promise<T> => {
  const { groupIdx, manifest } = checkpoint;
  const total = manifest.files.reduce(
    (sum, file) => sum + ((smId ?? file.smId) === file.smId ? file.size : 0),
    0,
  );
  const before = store.bytesRead(checkpoint);
  let steps = 0;
  const ended = longOperations.begin({ kind, groupIdx }, () => {
    // Count from zero again in the second pass, since a load may read the files twice, first to verify them.
    const bytes = store.bytesRead(checkpoint) - before;
    return { done: Math.min(total, bytes > total ? bytes - total : bytes), total, steps };
  });
  try {
    return await read(() => void steps++);
  } finally {
    ended();
  }
};

const counted = (slices: Slices, step: () => void): Slices => ({
  hold: () => slices.hold(),
  pause: () => {
    step();
    return slices.pause();
  },
});

export const followLoads = (
  shared: CheckpointShared,
  checkpoint: StoredCheckpoint,
  local: LocalCheckpoint,
): LocalCheckpoint => ({
  ...local,
  loads: local.loads.map(({ load, ...machine }) =>
    load === undefined
      ? machine
      : {
          ...machine,
          load: (slices, at) =>
            followReading(
              shared,
              'load',
              checkpoint,
              (step) => load(slices && counted(slices, step), at),
              machine.smId,
            ),
        },
  ),
});

export const followReplay = (
  { longOperations }: CheckpointShared,
  group: CheckpointedGroup,
  upTo: number,
): void => {
  const { groupIdx, executor } = group;
  const from = executor.executedUpTo;
  if (from >= upTo) return;
  longOperations.begin({ kind: 'replay', groupIdx }, () =>
    group.hasReplayed || group.isStopped
      ? undefined
      : { done: executor.executedUpTo - from, total: upTo - from },
  );
};
