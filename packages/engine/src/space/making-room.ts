/** What the groups do while the room on the disk is short. Their log is cut by `GroupCleaning`, which reads the same level. */

import { internalsOf } from '@gaios/checkpoint/internal';
import type { Progress } from '../api/progress.ts';
import type { DiskStatus } from '../api/types.ts';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { GroupCheckpoints } from '../checkpoints/group-checkpoints.ts';
import { isSuspect } from '../execution/condition.ts';

/** On a full disk, a large group makes a checkpoint at most this often, in case its data was deleted. */
const LARGE_EVERY_MS = 60_000;
/**
 * How much room a byte of log may come to need. A state can grow by twice its log, as with indexes or stored events, and the
 * checkpoint after the next has to fit, too.
 */
const GROWTH = 3;
/** Once the room is low, checkpoints come this much sooner, so that the growth is known. */
const SOONER = 4;

export interface CheckpointSizes {
  /** The newest checkpoints of all groups. */
  readonly stateBytes: number;
  /** The most room that the next checkpoint of a group may need: the size of its last one, and its growth. */
  readonly nextBytes: number;
  /** The room that the checkpoints under way take for a moment. */
  readonly writtenBytes: number;
}

const sizeOf = ({ store }: CheckpointManager, { group }: GroupCheckpoints): number =>
  store.newest(group.groupIdx)?.manifest.bytesTotal ?? 0;

export const checkpointSizes = (
  manager: CheckpointManager,
  underWay: readonly Progress[],
): CheckpointSizes => {
  let [stateBytes, nextBytes, writtenBytes] = [0, 0, 0];
  for (const { kind, done } of underWay)
    if (kind === 'checkpoint' || kind === 'receive') writtenBytes += done;
  for (const each of manager.all) {
    const { creation, transfer } = each;
    const bytes = sizeOf(manager, each);
    stateBytes += bytes;
    // The machines make a copy of what was received, before their old files go.
    if (transfer.state === 'installing') writtenBytes += 2 * bytes;
    const grown = bytes + GROWTH * (creation.uncovered?.bytes ?? 0);
    if (grown > nextBytes && creation.without.length === 0) nextBytes = grown;
  }
  return { stateBytes, nextBytes, writtenBytes };
};

/**
 * Has the groups make the checkpoints that free more than they take. On a full disk any checkpoint may help, since a few
 * entries can keep a whole segment. `disk` holds the log. A gain below a group's equal share of `smallBytes` is not worth a checkpoint.
 */
export const makeRoom = (
  manager: CheckpointManager,
  disk: DiskStatus,
  levelOfCheckpoints: DiskStatus['level'],
  smallBytes: number,
): void => {
  manager.shortage = disk.level === 'enough' ? undefined : disk;
  if (levelOfCheckpoints === 'low' || levelOfCheckpoints === 'full')
    for (const each of manager.all) keepOneCheckpoint(manager, each);
  if (manager.shortage === undefined) return;
  const { all, time } = manager;
  const [isFull, isLow] = [disk.level === 'full', disk.level !== 'short'];
  const shareBytes = smallBytes / all.length;
  for (const each of all) {
    const { creation, cleaning } = each;
    const { uncovered } = creation;
    const bytes = sizeOf(manager, each);
    if (uncovered !== undefined && !creation.isUnderWay) {
      const mayHelp = isFull && (bytes <= shareBytes || time.nowMs() > uncovered.sinceMs + LARGE_EVERY_MS);
      if (mayHelp || uncovered.bytes * (isLow ? SOONER : 1) > Math.max(bytes, shareBytes)) creation.owe(0);
    }
    cleaning.review();
  }
};

/** The older checkpoints are a reserve against damage. Their room lets the next one be made. */
const keepOneCheckpoint = (
  { store }: CheckpointManager,
  { group, checks, transfer }: GroupCheckpoints,
): void => {
  const { groupIdx, condition, executor } = group;
  const newest = store.newest(groupIdx);
  if (newest === undefined || store.list(groupIdx).length === 1 || transfer.state !== 'idle') return;
  if (isSuspect(condition.now) || newest.manifest.instanceId > executor.executedUpTo) return;
  if (!checks.mayPassOn(newest)) return checks.begin(newest);
  const { taken } = internalsOf(store).holds(groupIdx);
  if (taken.some(({ checkpoint = newest.id }) => checkpoint !== newest.id)) return;
  // The store repeats a removal that has failed.
  store.removeBefore(newest).catch(() => {});
};
