/** How short the room on one volume is. Each limit counts only what lies on that volume (docs/reference/limits.md, "Disk space"). */

import { INODES_MIN } from '@gaios/sm-base/internal';
import type { DiskStatus } from '../api/types.ts';
import { holds, type Volume } from './volumes.ts';

export type Level = DiskStatus['level'];

/** From best to worst. */
export const LEVELS: readonly Level[] = ['enough', 'short', 'low', 'full'];

/** A full volume needs this share of the reserve on top, so that writes do not resume for a moment. */
const RESUME_SHARE = 1 / 4;
/** The most room that is kept for a checkpoint. With more than this free, a cluster may serve for months without one. */
const CHECKPOINT_ROOM_MAX = 2 ** 30;
/** The reserve is sized for the log. Any other volume keeps at most this share of its size. */
const RESERVE_SHARE_MAX = 1 / 8;
/** A checkpoint takes about ten inodes. */
const LOW_INODES = 64;

export interface LevelFacts {
  readonly logBytes: number;
  /** The most room that the next checkpoint of a group may need. */
  readonly nextBytes: number;
  readonly reserveBytes: number;
  readonly wasFull: boolean;
}

/** A volume with nothing but checkpoints never stops commands. Checkpoints fail there, and the log grows meanwhile. */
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

/** A volume counts as full while the next checkpoint still fits, since backups and the freeing of the log need one. */
const levelOfBytes = (volume: Volume, facts: LevelFacts): Level => {
  const { freeBytes, totalBytes, folders } = volume;
  const [hasLog, hasCheckpoints] = [holds(volume, 'log'), holds(volume, 'checkpoints')];
  const reserveBytes = Math.min(facts.reserveBytes, hasLog ? Infinity : RESERVE_SHARE_MAX * totalBytes);
  const nextBytes = hasCheckpoints ? facts.nextBytes : 0;
  // A checkpoint fails unless it leaves some room for the log.
  const checkpointBytes = Math.min(nextBytes + Math.min(nextBytes, reserveBytes), CHECKPOINT_ROOM_MAX);
  const fullBytes = reserveBytes + checkpointBytes;
  if (freeBytes < fullBytes + (facts.wasFull ? RESUME_SHARE * reserveBytes : 0)) return 'full';
  // The checkpoints include the state of all machines.
  const counted = folders.filter((folder) => folder.holds === (hasCheckpoints ? 'checkpoints' : 'machines'));
  const stateBytes = counted.reduce((sum, folder) => sum + folder.stateBytes, 0);
  const lowBytes = fullBytes + reserveBytes + stateBytes + (hasLog ? facts.logBytes / 4 : 0);
  if (freeBytes < lowBytes) return 'low';
  return freeBytes < 2 * lowBytes + 4 * reserveBytes ? 'short' : 'enough';
};
