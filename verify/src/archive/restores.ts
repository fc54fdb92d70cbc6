/** Restores to a time with the reader of the `gaios` command, from an archive that misleads it (rule N6). */

import {
  ArchiveReader,
  backupNameOf,
  LogArchive,
  Pieces,
  reachOf,
  type ArchiveStore,
  type Piece,
  type PieceName,
} from '@gaios/backups/internal';
import type { SeededRandom } from '@gaios/testkit-base';
import { violated, type World } from '@gaios/testkit-base/internal';
import type { KeptBackup } from './destination.ts';

const AHEAD_MS = 2 * 3_600_000;
const CHANCES = { cutListing: 0.15, cutPiece: 0.01 };

/** One piece promises a time two hours ahead, as after a wrong clock that no other clock could outvote. */
class MisleadingArchive extends LogArchive {
  wrongSequence = 0;

  override async read(name: PieceName): Promise<Piece> {
    const piece = await super.read(name);
    if (name.sequence !== this.wrongSequence) return piece;
    return {
      ...piece,
      positions: piece.positions.map((each) => ({ ...each, completeMs: name.atMs + AHEAD_MS })),
    };
  }
}

export interface Restore {
  readonly world: World;
  readonly random: SeededRandom;
  readonly count: (what: string) => void;
  readonly store: ArchiveStore;
  readonly backup: KeptBackup;
  /** The last instance of each group that the archive has after that backup. */
  readonly archived: readonly number[];
  /** The last instance of a group that was certainly executed before a time. */
  readonly executedBefore: (groupIdx: number, atMs: number) => number;
}

/**
 * A restore may refuse only if the archive breaks off or ends too early. Otherwise it must have every archived operation
 * whose agreed time is early enough. Where the archive breaks off, it may lack one that was still under way at that time.
 */
export const checkRestore = async ({
  world,
  random,
  count,
  store,
  backup,
  archived,
  executedBefore,
}: Restore): Promise<void> => {
  const { logs, operations } = world.watcher;
  let isMisleading = false;
  const cut = <T extends { readonly length: number; slice(from: number, to: number): T }>(
    whole: T,
    chance: number,
  ): T =>
    isMisleading && random.chance(chance)
      ? whole.slice(0, Math.floor(random.between(0, whole.length)))
      : whole;
  const inPart: ArchiveStore = {
    ...store,
    list: async (folder) => cut((await store.list(folder)).toSorted(), CHANCES.cutListing),
    async *read(path) {
      for await (const bytes of store.read(path)) yield cut(bytes, CHANCES.cutPiece);
    },
  };
  const archive = new MisleadingArchive(inPart, logs[0]!.historyId);
  const pieces = await Pieces.of(archive);
  const candidates = backup.checkpoints.flatMap(({ groupIdx, instanceId }) =>
    operations.history(groupIdx).filter((each) => each.instanceId > instanceId),
  );
  if (pieces === undefined || candidates.length === 0) return;
  const first = pieces.starts.get(backupNameOf(backup.entry)) ?? 0;
  archive.wrongSequence = Math.floor(random.between(first, Math.max(first, pieces.newest.sequence)));
  isMisleading = true;
  // Without a time, the restore goes to the end.
  const timeMs = random.chance(0.3) ? Infinity : random.pick(candidates).nowMs;
  const starts = backup.checkpoints.map(({ groupIdx, instanceId }) => ({
    groupIdx,
    life: 0,
    instanceId,
    checksum: logs[groupIdx]!.checksumAt(instanceId),
  }));
  const reader = new ArchiveReader(pieces, { starts, isWanted: () => true, untilMs: () => timeMs });
  await reader.read(first);
  for (const log of reader.logs) {
    const { groupIdx, cursor } = log;
    const breaksOff = (log.failure ?? reader.failure) !== undefined;
    const isRefused = timeMs === Infinity ? breaksOff : reachOf([log]) < timeMs;
    count(isRefused ? 'refused restore' : 'restore');
    const start = starts.find((each) => each.groupIdx === groupIdx)?.instanceId ?? 0;
    const times = operations
      .history(groupIdx)
      .flatMap(({ instanceId, nowMs }) =>
        instanceId > start && instanceId <= archived[groupIdx]! ? nowMs : [],
      );
    if (isRefused && !breaksOff && times[0]! <= timeMs && timeMs < times.at(-1)!)
      violated('archive', `a restore of group ${groupIdx} refuses the time ${timeMs}, which the archive has`);
    const due = Math.min(archived[groupIdx]!, breaksOff ? executedBefore(groupIdx, timeMs) : Infinity);
    const lost = operations
      .history(groupIdx)
      .find(
        ({ instanceId, nowMs }) =>
          instanceId > cursor.point.instanceId && instanceId <= due && nowMs <= timeMs,
      );
    if (!isRefused && lost !== undefined)
      violated(
        'archive',
        `a restore to the time ${timeMs} lacks ${groupIdx}/${lost.instanceId}, of the time ${lost.nowMs}`,
      );
  }
};
