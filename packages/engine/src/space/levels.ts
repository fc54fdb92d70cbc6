/**
 * Rates how short of space one volume is. Each limit counts only the data on that volume (docs/reference/limits.md,
 * "Disk space").
 */

import { INODES_MIN } from '@gaios/sm-base/internal';
import type { DiskStatus } from '../api/types.ts';
import { holds, type Volume } from './volumes.ts';

export type Level = DiskStatus['level'];

/** From best to worst. */
export const LEVELS: readonly Level[] = ['enough', 'short', 'low', 'full'];

/**
 * A full volume stays full until this extra share of the reserve is free, so that writes do not resume just for a
 * moment.
 */
const RESUME_SHARE = 1 / 4;
/**
 * The most room that is kept free for the next checkpoint. With more than this free, a cluster may serve for months
 * without a checkpoint.
 */
const CHECKPOINT_ROOM_MAX = 2 ** 30;
/**
 * A volume without the log keeps at most this share of its size in reserve, since the configured reserve is sized for
 * the log.
 */
const RESERVE_SHARE_MAX = 1 / 8;
/** With fewer free inodes than this, a volume counts as low. A checkpoint takes about ten. */
const LOW_INODES = 64;

export interface LevelFacts {
  readonly logBytes: number;
  /** The most room that the next checkpoint of a group may need. */
  readonly nextBytes: number;
  readonly reserveBytes: number;
  readonly wasFull: boolean;
}

/**
 * Returns the worse of a volume's levels for bytes and inodes. A volume that holds only checkpoints is never `full`, so
 * it never stops commands. Checkpoints fail there, and the log grows meanwhile.
 */
export const levelOf = (volume: Volume, facts: LevelFacts): Level => {
  if (facts.reserveBytes === 0) return 'enough';
  const levels = [levelOfBytes(volume, facts), levelOfInodes(volume)];
  const level = LEVELS.findLast((each) => levels.includes(each)) ?? 'enough';
  return level === 'full' && !holds(volume, 'log') && !holds(volume, 'machines') ? 'low' : level;
};

export const levelOfInodes = ({ freeInodes }: Volume): Level => {
  if (freeInodes < INODES_MIN) return 'full';
  return freeInodes < LOW_INODES ? 'low' : 'enough';
};

/**
 * Rates a volume by its free bytes. It already counts as full while the next checkpoint still fits, since both a backup
 * and the deletion of log need a checkpoint.
 */
const levelOfBytes = (volume: Volume, facts: LevelFacts): Level => {
  const { freeBytes, totalBytes, folders } = volume;
  const [hasLog, hasCheckpoints] = [holds(volume, 'log'), holds(volume, 'checkpoints')];
  const reserveBytes = Math.min(facts.reserveBytes, hasLog ? Infinity : RESERVE_SHARE_MAX * totalBytes);
  const nextBytes = hasCheckpoints ? facts.nextBytes : 0;
  // Keep more room than the checkpoint's size, since a checkpoint fails unless it leaves some room for the log.
  const checkpointBytes = Math.min(nextBytes + Math.min(nextBytes, reserveBytes), CHECKPOINT_ROOM_MAX);
  const fullBytes = reserveBytes + checkpointBytes;
  if (freeBytes < fullBytes + (facts.wasFull ? RESUME_SHARE * reserveBytes : 0)) return 'full';
  // Count either the checkpoints or the machines' folders, and not both, since the checkpoints include the state of all
  // machines.
  const counted = folders.filter((folder) => folder.holds === (hasCheckpoints ? 'checkpoints' : 'machines'));
  const stateBytes = counted.reduce((sum, folder) => sum + folder.stateBytes, 0);
  const lowBytes = fullBytes + reserveBytes + stateBytes + (hasLog ? facts.logBytes / 4 : 0);
  if (freeBytes < lowBytes) return 'low';
  return freeBytes < 2 * lowBytes + 4 * reserveBytes ? 'short' : 'enough';
};
