/** A backup and the log archive after it as a source of logs. It refuses a point that the archive does not lead to. */

import { join } from 'node:path';
import { GaiosError, printable } from '@gaios/sm-base';
import { ProgressBar } from '../checkpoint/bar.ts';
import type { FetchFlags } from '../checkpoint/fetch.ts';
import type { CliIo } from '../io.ts';
import { timeText } from '../log/decode.ts';
import { LogFolder, readDirectory } from '../log/folder.ts';
import { GroupLog } from '../log/group-log.ts';
import { Spool } from '../log/spool.ts';
import { groupsText } from '../table.ts';
import { ArchivedLogs, type ArchivedLog } from './archived-logs.ts';
import { startFor, type History, type Start } from './destination.ts';
import { pointIn, untilOf, type Limits } from './point-in-log.ts';

/**
 * How far beyond the wanted time the archive is read. An entry gets its time before it is chosen, so it may be in a
 * later piece than its time suggests.
 */
const IN_FLIGHT_MS = 10_000;
/**
 * The most that a restore drops from the archive's end in order to stop all groups at the same time, which keeps the
 * messages between them consistent.
 */
const UNEVEN_MS = 1_000;

export interface Wanted extends Limits {
  /** If set, only this group and group 0 are read. */
  readonly group?: number | undefined;
  /**
   * The time from which a dump shows entries. The logs begin before it, if possible. A dump gets all that can be read
   * before an error is thrown.
   */
  readonly sinceMs?: number;
  /** A group whose log ends too early does not fail the restore. */
  readonly partial?: true;
}

export interface Context {
  readonly flags: FetchFlags;
  readonly io: CliIo;
  readonly scratch: () => string;
}

/**
 * Fetches a backup and the archived log after it, and calls `act` with them as a source of logs. `act` also gets the
 * time at which all groups are to stop, or undefined if each stops at the end of its log.
 * @throws GaiosError CHECKPOINT_NOT_FOUND with `earliestMs`; CHECKPOINT_INCOMPLETE, CHECKPOINT_DAMAGED with
 * `restorableMs`
 */
export const withArchive = async <T>(
  history: History,
  wanted: Wanted,
  context: Context,
  act: (source: LogFolder, untilTime: number | undefined) => Promise<T>,
): Promise<T> => {
  const [{ flags, io, scratch }, { sinceMs }] = [context, wanted];
  const { signal } = io;
  const isDump = sinceMs !== undefined;
  const start = await startFor(
    history,
    { ...(isDump ? { untilTime: sinceMs } : wanted), orOldest: isDump },
    context,
  );
  const say = (text: string): void => io.err(`${printable(text)}\n`);
  if (!flags.json && !isDump) say(`Continuing from the backup ${start.entry.location}`);
  const spool = new Spool(join(scratch(), 'log.db'));
  try {
    const logs = new ArchivedLogs(spool, wanted.group);
    const untilMs =
      wanted.untilInstance === undefined ? (wanted.untilTime ?? Infinity) + IN_FLIGHT_MS : Infinity;
    const seconds = Math.max(
      0,
      Math.ceil((Math.min(untilMs, history.newest.atMs) - start.entry.atMs) / 1000),
    );
    const bar = flags.json ? undefined : new ProgressBar(io, 'reading the log', seconds, 'seconds');
    await logs.read(history, start, untilMs, { bar, signal }).finally(() => bar?.end());

    const untilTime = wanted.untilTime ?? (isDump ? undefined : evenEnd(logs, start));
    const zero = logs.all.find(({ base }) => base.groupIdx === 0);
    if (zero === undefined)
      throw new GaiosError('CHECKPOINT_INCOMPLETE', `${start.entry.location} has no checkpoint of group 0`);
    const ofGroup0 = new GroupLog(logs.groupOf(zero), signal);
    const point = isDump ? undefined : await pointIn(ofGroup0, untilOf({ ...wanted, untilTime }, 0));
    const directory = await readDirectory(ofGroup0, point);
    const groupIdxs = new Set(directory.groups(zero.base.initialGroups ?? 1));
    const live = logs.all.filter(
      ({ base }) => groupIdxs.has(base.groupIdx) && base.life === directory.lifeOf(base.groupIdx),
    );

    const short = live.filter((log) => isShort(log, logs.failure, wanted));
    const failure = short.length > 0 ? shortfall(short, logs.failure, history, start) : undefined;
    const isBroken = (logs.failure ?? short.find((log) => log.failure)) !== undefined;
    if (failure && !isDump && !(wanted.partial && logs.failure === undefined)) throw failure;
    const isUneven =
      (untilTime === undefined && logs.latestMs > start.nowMs) ||
      (wanted.untilTime === undefined && live.some(({ hasEnded }) => hasEnded));
    if (failure && !isDump)
      say(`warning: ${groupsText(indexesOf(short))} cannot go that far: ${failure.message}`);
    else if (isUneven && !isDump) say(unevenText(live));
    const groups = live.map((log) => logs.groupOf(log));
    const source = new LogFolder(start.found, groups, { kind: 'archive', signal, scratch, directory });
    const result = await act(source, untilTime);
    if (failure && isDump && isBroken) throw failure;
    const endMs = Math.max(completeMsOf(live), start.nowMs);
    if (isDump && !flags.json && endMs < (untilTime ?? Infinity))
      say(`The archived log is complete up to ${timeText(endMs)}.`);
    return result;
  } finally {
    spool.close();
  }
};

const indexesOf = (logs: readonly ArchivedLog[]): number[] => logs.map(({ base }) => base.groupIdx);

const completeMsOf = (logs: readonly ArchivedLog[]): number =>
  logs.reduce((least, log) => Math.min(least, log.cursor.completeMs), Infinity);

/**
 * The latest time that the logs of all groups have reached. Undefined if a group lags, or a clock was ahead, since
 * stopping at a common time would then drop much that the archive has.
 */
const evenEnd = (logs: ArchivedLogs, { nowMs }: Start): number | undefined => {
  const endMs = completeMsOf(logs.all.filter(({ failure, hasEnded }) => failure === undefined && !hasEnded));
  return endMs >= nowMs && endMs < Infinity && endMs >= logs.latestMs - UNEVEN_MS ? endMs : undefined;
};

const unevenText = (live: readonly ArchivedLog[]): string => {
  const endMs = completeMsOf(live);
  const last = indexesOf(live.filter(({ cursor }) => cursor.completeMs === endMs));
  return (
    `warning: the log of ${groupsText(last)} is ${endMs > 0 ? `complete only up to ${timeText(endMs)}` : 'incomplete'}. ` +
    'Each group is restored as far as its log goes, so check `gaios machine messages` afterwards'
  );
};

/**
 * Whether a log ends before the wanted point. This can also happen to a group that was destroyed after that point,
 * since its log was deleted with it.
 */
const isShort = (log: ArchivedLog, ofPieces: GaiosError | undefined, limits: Limits): boolean => {
  const { timeMs, instanceId } = untilOf(limits, log.base.groupIdx);
  if (instanceId !== undefined) return log.cursor.point.instanceId < instanceId;
  if (timeMs !== undefined) return log.cursor.completeMs < timeMs;
  return !log.hasEnded && (log.failure ?? ofPieces) !== undefined;
};

/** The error for logs that end too early. It names the cause, and the last time that can be restored. */
const shortfall = (
  short: readonly ArchivedLog[],
  ofPieces: GaiosError | undefined,
  { backups }: History,
  { entry, nowMs }: Start,
): GaiosError => {
  const restorableMs = completeMsOf(short);
  const shortest = short.find(({ cursor }) => cursor.completeMs === restorableMs)!;
  const cause = shortest.failure ?? (shortest.hasEnded ? undefined : ofPieces);
  const why =
    cause?.message ??
    (shortest.hasEnded
      ? `group ${shortest.base.groupIdx} was destroyed before its log was copied up to that point`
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
  const facts = { restorableMs: Math.max(restorableMs, nowMs) };
  return new GaiosError(cause?.code ?? 'CHECKPOINT_INCOMPLETE', `${why}. ${last}${idle}${later}`, {
    facts,
    cause,
  });
};
