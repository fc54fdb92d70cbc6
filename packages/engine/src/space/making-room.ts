/**
 * Frees disk space while it is short, by making new checkpoints and deleting old ones. `GroupCleaning` deletes the log,
 * and reads the same level of shortage.
 */

import { internalsOf } from '@gaios/checkpoint/internal';
import type { Progress } from '../api/progress.ts';
import type { DiskStatus } from '../api/types.ts';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { GroupCheckpoints } from '../checkpoints/group-checkpoints.ts';
import { isSuspect } from '../execution/condition.ts';

/** On a full disk, a large group makes a checkpoint at most this often, in case its data was deleted. */
const LARGE_EVERY_MS = 60_000;
/**
 * How many bytes of disk space each byte of log may come to need. A state can grow by twice the size of its log, as
 * with indexes or stored events, and the checkpoint after the next has to fit, too.
 */
const GROWTH = 3;
/**
 * Once space is low, checkpoints are made this many times sooner, so that the node knows how much the state has grown.
 */
const SOONER = 4;

export interface CheckpointSizes {
  /** The total size of the newest checkpoints of all groups. */
  readonly stateBytes: number;
  /** The most room that the next checkpoint of a group may need: the size of its last one, and its growth. */
  readonly nextBytes: number;
  /** The space that is temporarily taken by checkpoints that are being written, received or installed. */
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
    // Count a checkpoint that is being installed twice, since the machines copy the received files before they delete
    // their old ones.
    if (transfer.state === 'installing') writtenBytes += 2 * bytes;
    const grown = bytes + GROWTH * (creation.uncovered?.bytes ?? 0);
    if (grown > nextBytes && creation.without.length === 0) nextBytes = grown;
  }
  return { stateBytes, nextBytes, writtenBytes };
};

/**
 * Has each group make a checkpoint if the log that it replaces is larger than the checkpoint itself. On a full disk any
 * checkpoint may help, since a few entries can keep a whole log segment from being deleted. `disk` is the volume that
 * holds the log. A gain below a group's equal share of `smallBytes` is not worth a checkpoint.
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

/**
 * Deletes all of a group's checkpoints but the newest, if that is safe. The older ones are only a fallback in case of
 * damage, and their space is needed for the next checkpoint.
 */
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
  // Ignore a failure, since the store retries a failed removal.
  store.removeBefore(newest).catch(() => {});
};
