/** Copies logs from the archive into a spool, from which a replay or a dump reads them. */

import { join } from 'node:path';
import { keyOf, type GroupIncarnation } from '../archive/piece.ts';
import { ArchiveReader, type FollowedLog, type ReaderOptions } from '../archive/reader.ts';
import { backupNameOf } from '../backups/series.ts';
import { GroupLog } from '../replay/group-log.ts';
import { backedUpGroup, readDirectory, type FolderGroup } from '../replay/log-folder.ts';
import type { Spool } from './ports.ts';
import type { Context, History, Listed, Start } from './start.ts';

/** Where the logs begin. */
export interface Origin {
  /** The number of the first piece to read. */
  readonly sequence: number;
  /** The time of that piece, roughly. */
  readonly atMs: number;
  readonly groups: readonly FolderGroup[];
}

export const firstPieceOf = ({ pieces }: History, backup: Listed): number =>
  pieces.starts.get(backupNameOf(backup)) ?? 0;

export const afterBackup = (history: History, { entry, found }: Start): Origin => ({
  sequence: firstPieceOf(history, entry),
  atMs: entry.atMs,
  groups: found.checkpoints.map(backedUpGroup),
});

export const startsOf = ({ groups }: Origin): ReaderOptions['starts'] =>
  groups.map(({ groupIdx, life, meta }) => ({
    groupIdx,
    life,
    instanceId: meta.chosenUpTo,
    checksum: meta.checksum,
  }));

/** A group without a checkpoint, whose log begins after this point. Its gid is 0 here, and comes from its first entry. */
export const groupAfter = (
  { groupIdx, life }: GroupIncarnation,
  { instanceId, checksum } = { instanceId: 0, checksum: 0 },
): FolderGroup => ({
  groupIdx,
  life,
  gid: 0,
  meta: { minChosen: instanceId + 1, chosenUpTo: instanceId, checksum },
  initialGroups: undefined,
  checkpoints: [],
  read: () => [],
});

/** Reads the archive from an origin on, and shows its progress in seconds of the log. */
export const readArchive = async (
  { pieces }: History,
  origin: Origin,
  options: Omit<ReaderOptions, 'starts' | 'onPiece'>,
  { signal, progress }: Context,
): Promise<ArchiveReader> => {
  const endMs = Math.min(options.untilMs?.(0) ?? Infinity, pieces.newest.atMs);
  const seconds = Math.max(0, Math.ceil((endMs - origin.atMs) / 1000));
  const bar = progress?.('reading the log', seconds, 'seconds');
  let shownMs = origin.atMs;
  const onPiece: ReaderOptions['onPiece'] = ({ atMs }) => {
    signal.throwIfAborted();
    bar?.add((Math.min(atMs, endMs) - shownMs) / 1000);
    shownMs = Math.min(atMs, endMs);
  };
  const reader = new ArchiveReader(pieces, { ...options, starts: startsOf(origin), onPiece });
  await reader.read(origin.sequence).finally(() => bar?.end());
  return reader;
};

export class ArchivedLogs {
  readonly reader: ArchiveReader;
  readonly #spool: Spool;
  readonly #bases: ReadonlyMap<string, FolderGroup>;

  constructor(reader: ArchiveReader, spool: Spool, { groups }: Origin) {
    this.reader = reader;
    this.#spool = spool;
    this.#bases = new Map(groups.map((each) => [keyOf(each), each]));
  }

  groupOf(log: FollowedLog): FolderGroup {
    const base = this.#bases.get(keyOf(log)) ?? groupAfter(log);
    const { instanceId: chosenUpTo, checksum } = log.cursor.point;
    const read: FolderGroup['read'] = (from, to) => this.#spool.read(keyOf(log), from, to);
    return { ...base, meta: { ...base.meta, chosenUpTo, checksum }, skips: this.reader.skips, read };
  }

  /** The logs of the groups that exist after an instance of group 0, which `pointOf` chooses. Default: its last. */
  async liveAt(
    signal: AbortSignal,
    pointOf?: (zero: GroupLog) => Promise<number | undefined>,
  ): Promise<{ live: FollowedLog[]; directory: Awaited<ReturnType<typeof readDirectory>> }> {
    const { logs } = this.reader;
    const zero = this.groupOf(logs.find(({ groupIdx }) => groupIdx === 0)!);
    const log = new GroupLog(zero, signal);
    const directory = await readDirectory(log, await pointOf?.(log));
    const groupIdxs = new Set(directory.groups(zero.initialGroups ?? 1));
    const live = logs.filter(
      ({ groupIdx, life }) => groupIdxs.has(groupIdx) && life === directory.incarnationOf(groupIdx),
    );
    return { live, directory };
  }
}

/** Calls `act` with the logs, which are valid until it ends. */
export const withArchivedLogs = async <T>(
  history: History,
  origin: Origin,
  options: Pick<ReaderOptions, 'isWanted' | 'untilMs' | 'onEntries'>,
  context: Context,
  act: (logs: ArchivedLogs) => Promise<T>,
): Promise<T> => {
  const spool = context.ports.openSpool(join(context.scratch(), 'log.db'));
  try {
    const onEntries: ReaderOptions['onEntries'] = (log, entries, piece) => {
      spool.add(keyOf(log), entries);
      options.onEntries?.(log, entries, piece);
    };
    const reader = await readArchive(history, origin, { ...options, onEntries }, context);
    return await act(new ArchivedLogs(reader, spool, origin));
  } finally {
    spool.close();
  }
};
