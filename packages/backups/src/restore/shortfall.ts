/** Finds the archived logs that end before the wanted point, and says why. */

import { GaiosError } from '@gaios/sm-base';
import { lacksKey } from '../adapters/age.ts';
import { reachOf, type ArchiveReader, type FollowedLog } from '../archive/reader.ts';
import { groupsText } from '@gaios/sm-base/internal';
import { timeText } from '../util/time-text.ts';
import { untilOf, type Limits } from './point-in-log.ts';
import type { History, Start } from './start.ts';

export const indexesOf = (logs: readonly FollowedLog[]): number[] => logs.map(({ groupIdx }) => groupIdx);

/**
 * Whether a log ends before the wanted point. This can also happen to a group that was destroyed after that point,
 * since its log was deleted with it.
 */
export const isShort = (log: FollowedLog, reader: ArchiveReader, limits: Limits): boolean => {
  const { timeMs, instanceId } = untilOf(limits, log.groupIdx);
  if (instanceId !== undefined) return log.cursor.point.instanceId < instanceId;
  if (timeMs !== undefined) return reachOf([log]) < timeMs;
  return !log.hasEnded && (log.failure ?? reader.failure) !== undefined;
};

/** The error for logs that end too early. It names the cause, and the last time that can be restored. */
export const shortfall = (
  short: readonly FollowedLog[],
  reader: ArchiveReader,
  { backups }: History,
  { entry, nowMs }: Pick<Start, 'entry' | 'nowMs'>,
): GaiosError => {
  const restorableMs = reachOf(short);
  const shortest = short.find((log) => reachOf([log]) === restorableMs)!;
  const cause = shortest.failure ?? (shortest.hasEnded ? undefined : reader.failure);
  const why =
    cause?.message ??
    (shortest.hasEnded
      ? `group ${shortest.groupIdx} was destroyed before its log was copied up to that point`
      : `the archived log of ${groupsText(indexesOf(short))} ends before that point`);
  const last =
    restorableMs >= nowMs
      ? `The last time that can be restored is ${timeText(restorableMs)}`
      : `The last time that can be restored is ${timeText(nowMs)}, by naming the backup ${entry.location} and no time`;
  const next = backups.find(({ atMs }) => atMs > entry.atMs);
  const later = next === undefined ? '' : `. The next backup was begun at ${timeText(next.atMs)}`;
  const idle =
    cause === undefined && !shortest.hasEnded
      ? '. If the cluster has been idle since then, that time has the same data'
      : '';
  const facts = { ...(lacksKey(cause) && cause.facts), restorableMs: Math.max(restorableMs, nowMs) };
  return new GaiosError(cause?.code ?? 'CHECKPOINT_INCOMPLETE', `${why}. ${last}${idle}${later}`, {
    facts,
    cause,
  });
};
