/** The archived log of one group, for `gaios log dump`. A dump gets all that can be read before an error is thrown. */

import { decodeBatch } from '@gaios/sm-base';
import { ArchiveReader, isOfPiece, keyOf, reachOf, type FollowedLog } from '@gaios/backups/internal';
import {
  afterBackup,
  extentOf,
  firstPieceOf,
  groupAfter,
  GroupLog,
  isShort,
  LogFolder,
  shortfall,
  startFor,
  startsOf,
  withArchivedLogs,
  type History,
  type LogSource,
  type Origin,
  type Start,
} from '@gaios/backups/restore/internal';
import { timeText } from '../table.ts';
import type { CliContext } from './context.ts';

/** Up to this many pieces after a backup, a dump begins at the backup, which tells whether each command was executed. */
const NEAR_PIECES = 32;

export interface Dumped {
  readonly group: number;
  /** The log begins before this time, if possible. */
  readonly sinceMs: number;
  readonly untilTime: number | undefined;
  /** Whether the dump makes the group's machines, which takes a backup and the log of group 0. */
  readonly needsSource: boolean;
}

export const dumpArchive = async (
  history: History,
  wanted: Dumped,
  context: CliContext,
  dump: (log: GroupLog, source?: LogSource) => Promise<void>,
): Promise<void> => {
  const { flags, io, scratch } = context;
  const [{ group, sinceMs, untilTime }, { signal }] = [wanted, io];
  const conclude = (
    logs: readonly FollowedLog[],
    reader: ArchiveReader,
    start: Pick<Start, 'entry' | 'nowMs'>,
  ): void => {
    const short = logs.filter((log) => isShort(log, reader, wanted));
    if (short.some((log) => log.failure ?? reader.failure)) throw shortfall(short, reader, history, start);
    const endMs = Math.max(reachOf(logs), start.nowMs);
    if (!flags.json && endMs < (untilTime ?? Infinity))
      io.err(`The archived log is complete up to ${timeText(endMs)}.\n`);
  };
  const entry = history.backups.findLast(({ atMs }) => atMs <= sinceMs);
  const near =
    entry && !wanted.needsSource && (await originBefore(history, wanted, firstPieceOf(history, entry)));
  if (near)
    return withArchivedLogs(
      history,
      near,
      { ...extentOf(wanted), isWanted: isOf(near) },
      context,
      async (logs) => {
        await dump(new GroupLog(logs.groupOf(logs.reader.logs[0]!), signal));
        conclude(logs.reader.logs, logs.reader, { entry, nowMs: 0 });
      },
    );
  const start = await startFor(history, { untilTime: sinceMs, orOldest: true }, context);
  return withArchivedLogs(history, afterBackup(history, start), extentOf(wanted), context, async (logs) => {
    const { live, directory } = await logs.liveAt(signal);
    const groups = live.map((log) => logs.groupOf(log));
    const source = new LogFolder(start.found, groups, { kind: 'archive', signal, scratch, directory });
    await dump(source.group(group), source);
    conclude(live, logs.reader, start);
  });
};

const isOf =
  ({ groups }: Origin) =>
  (group: Parameters<typeof keyOf>[0]): boolean =>
    keyOf(group) === keyOf(groups[0]!);

/**
 * Finds a place in the group's log shortly before `sinceMs`, well after the piece `first`. The names of the pieces are
 * only a hint, since their times come from single clocks. The time of the next entry is the proof.
 */
const originBefore = async (
  { pieces }: History,
  wanted: Dumped,
  first: number,
): Promise<Origin | undefined> => {
  const { archive, newest } = pieces;
  const [{ group, sinceMs }, hint] = [
    wanted,
    await pieces.lastWhere(first, ({ atMs }) => atMs < wanted.sinceMs),
  ];
  try {
    const present = (await archive.readHeader(newest)).positions.find(({ groupIdx }) => groupIdx === group);
    if (present === undefined) return undefined;
    for (let back = 1; hint - back > first + NEAR_PIECES; back *= 2) {
      const name = (await pieces.at(hint - back)) ?? newest;
      const position = (await archive.readHeader(name)).positions.find(
        (each) => keyOf(each) === keyOf(present),
      );
      if (position === undefined) return undefined;
      const origin = { ...name, groups: [groupAfter(position, position)] };
      if ((await firstTimeAfter({ pieces }, origin)) < sinceMs) return origin;
    }
  } catch (error) {
    // The way from the backup reports the damage, if it matters.
    if (!isOfPiece(error)) throw error;
  }
  return undefined;
};

const firstTimeAfter = async ({ pieces }: Pick<History, 'pieces'>, origin: Origin): Promise<number> => {
  let firstMs = 0;
  const reader = new ArchiveReader(pieces, {
    starts: startsOf(origin),
    isWanted: isOf(origin),
    untilMs: () => 0,
    onEntries: (_, entries) => {
      // An entry that only fills a gap in the log has no time.
      for (const { value } of entries) firstMs ||= decodeBatch(value).timeMs;
    },
  });
  await reader.read(origin.sequence);
  return firstMs || Infinity;
};
