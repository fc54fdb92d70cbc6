/** A backup and the log archive after it as a source of logs. It refuses a point that the archive does not lead to. */

import { reachOf, type FollowedLog, type ReaderOptions } from '../archive/reader.ts';
import { LogFolder } from '../replay/log-folder.ts';
import { groupsText } from '@gaios/sm-base/internal';
import { timeText } from '../util/time-text.ts';
import { afterBackup, withArchivedLogs } from './archived-logs.ts';
import { pointIn, untilOf, type Limits } from './point-in-log.ts';
import { indexesOf, isShort, shortfall } from './shortfall.ts';
import { startFor, type Context, type History, type Start } from './start.ts';
import { TimeAhead } from './time-ahead.ts';

/** How far beyond the wanted time a log is read, for the replicas' reports on their last comparison before it. */
const REPORTS_MS = 1_000;
/**
 * The most that a restore drops from the archive's end in order to stop all groups at the same time, which keeps the
 * messages between them consistent.
 */
const UNEVEN_MS = 1_000;

const ENDS_LOG = new Set(['CHECKPOINT_INCOMPLETE', 'CHECKPOINT_DAMAGED']);

export interface Wanted extends Limits {
  /** If set, only this group and group 0 are read. */
  readonly group?: number | undefined;
  /** A group whose log ends too early does not fail the restore. */
  readonly partial?: true;
  /** Like `partial`, also if a piece is missing or damaged. */
  readonly takesAnyEnd?: true;
}

/**
 * Fetches a backup and the archived log after it, and calls `act` with them as a source of logs. `act` also gets the
 * time at which all groups are to stop, or undefined if each stops at the end of its log, and the time up to which
 * all logs are whole.
 * @throws GaiosError CHECKPOINT_NOT_FOUND with `earliestMs`; CHECKPOINT_INCOMPLETE, CHECKPOINT_DAMAGED with
 * `restorableMs`
 */
export const withArchive = async <T>(
  history: History,
  wanted: Wanted,
  context: Context,
  act: (source: LogFolder, untilTime: number | undefined, completeMs: number) => Promise<T>,
): Promise<T> => {
  const { signal, scratch, warn, tell } = context;
  const start = await startFor(history, { ...wanted, orOldest: false }, context);
  tell?.(`Continuing from the backup ${start.entry.location}`);
  const ahead = new TimeAhead(wanted.untilTime ?? Infinity, start);
  const options = { ...extentOf(wanted), onEntries: ahead.onEntries };
  return withArchivedLogs(history, afterBackup(history, start), options, context, async (logs) => {
    const { reader } = logs;
    const untilTime = wanted.untilTime ?? evenEnd(reader.logs, start);
    const { live, directory } = await logs.liveAt(signal, (zero) =>
      pointIn(zero, untilOf({ ...wanted, untilTime }, 0)),
    );
    const short = live.filter((log) => isShort(log, reader, wanted));
    const isUneven =
      (untilTime === undefined && latestOf(reader.logs) > start.nowMs) ||
      (wanted.untilTime === undefined && live.some(({ hasEnded }) => hasEnded));
    if (short.length > 0) {
      const failure = shortfall(short, reader, history, start);
      const goesOn = wanted.takesAnyEnd
        ? ENDS_LOG.has(failure.code)
        : wanted.partial && reader.failure === undefined;
      if (!goesOn) throw failure;
      warn(`${groupsText(indexesOf(short))} cannot go that far: ${failure.message}`);
    } else if (isUneven) warn(unevenText(live));
    const timed = live.filter(({ groupIdx }) => untilOf(wanted, groupIdx).instanceId === undefined);
    await ahead.check(timed, history.pieces, warn);
    const groups = live.map((log) => logs.groupOf(log));
    return act(
      new LogFolder(start.found, groups, { kind: 'archive', signal, scratch, directory }),
      untilTime,
      short.length === 0 && untilTime !== undefined ? untilTime : reachOf(live),
    );
  });
};

/** What has to be read. Group 0 says which groups exist. */
export const extentOf = (wanted: Wanted): Pick<ReaderOptions, 'isWanted' | 'untilMs'> => ({
  isWanted: ({ groupIdx }) => groupIdx === 0 || groupIdx === (wanted.group ?? groupIdx),
  untilMs: (groupIdx) => {
    const { timeMs = Infinity, instanceId } = untilOf(wanted, groupIdx);
    return instanceId === undefined ? timeMs + REPORTS_MS : Infinity;
  },
});

const latestOf = (logs: readonly FollowedLog[]): number =>
  logs.reduce((most, { latestMs }) => Math.max(most, latestMs), 0);

/**
 * The latest time that the logs of all groups have reached. Undefined if a group lags, or a clock was ahead, since
 * stopping at a common time would then drop much that the archive has.
 */
const evenEnd = (logs: readonly FollowedLog[], { nowMs }: Start): number | undefined => {
  const reachMs = reachOf(logs.filter(({ failure, hasEnded }) => failure === undefined && !hasEnded));
  // The only group has no other to fit with.
  const endMs = logs.length === 1 ? Math.max(reachMs, latestOf(logs)) : reachMs;
  return endMs >= nowMs && endMs < Infinity && endMs >= latestOf(logs) - UNEVEN_MS ? endMs : undefined;
};

const unevenText = (live: readonly FollowedLog[]): string => {
  const endMs = reachOf(live);
  const last = indexesOf(live.filter((log) => reachOf([log]) === endMs));
  return (
    `the log of ${groupsText(last)} is ${endMs > 0 ? `complete only up to ${timeText(endMs)}` : 'incomplete'}. ` +
    'Each group is restored as far as its log goes, so check `gaios machine messages` afterwards'
  );
};
