/**
 * Restores to a point in time. It executes each group's log up to that point on the user's machines, makes a checkpoint
 * there, and puts these together as a new backup. So the import is the same as ever, and the new cluster has nothing of
 * what came later.
 */

import { systemClock } from '@gaios/engine/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import { backUpTo } from '../backups/destination.ts';
import { directoryOf, groupsNamedBy } from '../backups/old-group.ts';
import type { BackupSource } from '../backups/ports.ts';
import { findGroup, type Found, type FoundCheckpoint } from '../replay/find.ts';
import type { GroupLog } from '../replay/group-log.ts';
import type { LogFolder } from '../replay/log-folder.ts';
import type { ReplayModule } from '../replay/module.ts';
import { infoOf, openFound } from '../replay/open.ts';
import { readGroup } from '../replay/read.ts';
import { withReplay, type ReplayOptions } from '../replay/replay.ts';
import { endOf } from '../replay/source.ts';
import { ranges } from '@gaios/sm-base/internal';
import { ReplayError, usageError } from '../util/replay-error.ts';
import { differenceHandler } from './differences.ts';
import { isUpTo, pointIn, untilOf, type Limits } from './point-in-log.ts';
import type { Context } from './start.ts';

interface PointOptions extends Limits {
  readonly partial?: true;
  readonly acceptDifferences?: true;
}

type ReplaysOptions = PointOptions & Pick<Context, 'warn' | 'progress'>;

/** Where the restore of a group has stopped. */
export interface Point {
  readonly groupIdx: number;
  readonly instanceId: number;
  /** The agreed time of that instance, ms since 1970. */
  readonly nowMs: number;
  /** Whether the restore has used this log to its end. A node may have had more. */
  readonly isEndOfLog: boolean;
}

export interface Restored {
  /** The folder of the backup to import. */
  readonly folder: string;
  /** Where each group has stopped. Absent if no log was executed. */
  readonly points?: readonly Point[];
  /** The time at which the groups have stopped, if there is one for all. */
  readonly untilMs?: number | undefined;
}

interface Replayed {
  readonly folders: readonly LogFolder[];
  readonly backup: Found;
  readonly module: ReplayModule;
}

export const replayToPoint = async (
  replayed: Replayed,
  options: PointOptions,
  { scratch, signal, warn, progress }: Context,
): Promise<Restored> => {
  const { partial, untilInstance, untilTime } = options;
  const replays = new Replays(replayed, { ...options, warn, progress });
  const [sources, to] = [{ sources: [await replays.source()], absent: noLog }, scratch()];
  await backUpTo({ to }, () => Promise.resolve(sources), {
    partial,
    signal,
    nowMs: systemClock.wallMs(),
  }).catch(reword);
  return { folder: to, points: replays.points, untilMs: untilInstance ? undefined : untilTime };
};

/** Rewords an error that speaks of a backup. The replay makes one, but the user has asked for a restore. */
const reword = (error: unknown): never => {
  if (!(error instanceof GaiosError) || !('groups' in error.facts)) throw error;
  const problem = error.message.replace('cannot be backed up', 'cannot be restored to that point');
  throw new GaiosError(error.code, `${problem}. To restore the other groups, add --partial`, {
    facts: error.facts,
  });
};

const noLog = (): GaiosError =>
  new GaiosError(
    'CHECKPOINT_INCOMPLETE',
    'no folder has its log: use --log to add the data folder of a node that ran the group',
  );

class Replays {
  readonly points: Point[] = [];
  readonly #backup: Found;
  readonly #folders: readonly LogFolder[];
  readonly #module: ReplayModule;
  readonly #options: ReplaysOptions;
  /** The checkpoints that were offered to the new backup, by `groupIdx/id`. */
  readonly #offered = new Map<string, FoundCheckpoint>();

  constructor({ backup, folders, module }: Replayed, options: ReplaysOptions) {
    this.#backup = backup;
    this.#folders = folders;
    this.#module = module;
    this.#options = options;
  }

  /**
   * The source of the new backup, which replays each group when its checkpoint is asked for. Group 0 is replayed first,
   * since it says which groups there were at that point.
   */
  async source(): Promise<BackupSource> {
    const ofGroup0 = await this.#replay(0, 0).catch((error: unknown) => {
      if (!(error instanceof GaiosError)) throw error;
      throw new GaiosError(error.code, `group 0: ${error.message}`, { facts: error.facts, cause: error });
    });
    const zero = await readGroup(ofGroup0);
    const [directory, groupIdxs] = [directoryOf(zero), groupsNamedBy(zero)];
    this.#checkNamed(groupIdxs);
    this.#warnOfLater(groupIdxs, directory);
    const incarnationOf = (groupIdx: number): number => directory.get(groupIdx)?.life ?? 0;
    const groups: BackupSource['groups'][number][] = [];
    for (const groupIdx of groupIdxs) {
      const stored = this.#options.partial ? await this.#older(groupIdx) : [];
      groups.push({
        groupIdx,
        gid: 0,
        state: 'running',
        kind: directory.get(groupIdx)?.kind ?? '',
        checkpoints: { stored },
      });
    }
    return {
      name: 'the replay',
      groups,
      checkpoint: async (groupIdx) =>
        this.#offer(groupIdx === 0 ? ofGroup0 : await this.#replay(groupIdx, incarnationOf(groupIdx))),
      open: (groupIdx, id) => Promise.resolve(openFound(this.#offered.get(`${groupIdx}/${id}`)!)),
    };
  }

  #checkNamed(groupIdxs: readonly number[]): void {
    for (const named of this.#options.untilInstance?.keys() ?? []) {
      if (named === undefined ? groupIdxs.length === 1 : groupIdxs.includes(named)) continue;
      const problem = `--until-instance must name one of the groups ${ranges(groupIdxs)}, as in 0=1200`;
      throw usageError(problem);
    }
  }

  #warnOfLater(groupIdxs: readonly number[], directory: ReturnType<typeof directoryOf>): void {
    const known = new Set([...groupIdxs, ...directory.keys()]);
    const later = this.#folders
      .flatMap((folder) => folder.groupIdxs.map((groupIdx) => folder.group(groupIdx)))
      .filter(({ groupIdx, life }) => !known.has(groupIdx) || life > (directory.get(groupIdx)?.life ?? 0))
      .map(({ groupIdx }) => groupIdx);
    if (later.length > 0)
      this.#options.warn(
        `group ${ranges(later)} was created after that point in the log of group 0, and is left out`,
      );
  }

  #offer(checkpoint: FoundCheckpoint): ReturnType<typeof infoOf> {
    this.#offered.set(`${checkpoint.groupIdx}/${checkpoint.id}`, checkpoint);
    return infoOf(checkpoint);
  }

  /**
   * The backup's own checkpoint of a group, which stands in if the log does not lead to the point. A checkpoint from
   * after the point is not offered, since it would include the command that the user wants to undo.
   */
  async #older(groupIdx: number): Promise<ReturnType<typeof infoOf>[]> {
    const checkpoint = this.#backup.checkpoints.findLast((each) => each.groupIdx === groupIdx);
    if (checkpoint === undefined) return [];
    const { state } = await readGroup(checkpoint);
    return isUpTo(state, untilOf(this.#options, groupIdx)) ? [this.#offer(checkpoint)] : [];
  }

  /**
   * Replays a group up to the point, and returns its checkpoint. It uses the longest log that a checkpoint leads into.
   * A shorter log than the longest will do only if it reaches the point.
   */
  async #replay(groupIdx: number, life: number): Promise<FoundCheckpoint> {
    const until = untilOf(this.#options, groupIdx);
    const logs = this.#folders
      .filter(({ groupIdxs }) => groupIdxs.includes(groupIdx))
      .map((folder) => ({ folder, log: folder.group(groupIdx) }))
      .filter(({ log }) => log.life === life && (log.gid !== 0 || log.meta.chosenUpTo > 0))
      .toSorted(
        (a, b) => b.log.gids.length - a.log.gids.length || b.log.meta.chosenUpTo - a.log.meta.chosenUpTo,
      );
    const [longest] = logs;
    if (longest === undefined) throw noLog();
    const { gid, meta } = longest.log;
    if ((until.instanceId ?? 0) > meta.chosenUpTo)
      throw new ReplayError(
        `--until-instance: the log of group ${groupIdx} is known only up to instance ${meta.chosenUpTo}`,
      );
    let failure: GaiosError | undefined;
    for (const { folder, log } of logs.filter((each) => each.log.gid === gid)) {
      try {
        const to = await pointIn(log, until);
        if (to !== undefined || log.meta.chosenUpTo === meta.chosenUpTo)
          return await this.#execute(folder, log, to);
      } catch (error) {
        if (!(error instanceof GaiosError)) throw error;
        failure ??= error;
      }
    }
    // The code is changed so that the backup does not ask again, as it would ask a running node.
    const code = failure?.code === 'CHECKPOINT_NOT_FOUND' ? 'CHECKPOINT_INCOMPLETE' : failure!.code;
    throw new GaiosError(code, failure!.message, { facts: failure!.facts, cause: failure });
  }

  async #execute(folder: LogFolder, log: GroupLog, point: number | undefined): Promise<FoundCheckpoint> {
    const { groupIdx, meta } = log;
    const to = await endOf(log, point, this.#options.warn);
    if (to === 0) throw new GaiosError('CHECKPOINT_INCOMPLETE', 'it was bootstrapped after that point');
    const warn = (text: string): void => this.#options.warn(`group ${groupIdx}: ${printable(text)}`);
    const root = folder.scratch();
    const progress: ReplayOptions['progress'] = (total) =>
      this.#options.progress?.(`replaying group ${groupIdx}`, total, 'instances');
    const onDifference = differenceHandler(this.#options, warn);
    await withReplay(
      { folder, log, from: to, to, machine: undefined, warn, progress, onDifference },
      this.#module,
      (replay) => replay.makeCheckpoint(root),
    );
    const [checkpoint] = (await findGroup(root, groupIdx)).checkpoints;
    const { nowMs } = (await readGroup(checkpoint!)).state;
    // An archive is known to be complete up to `untilTime`, so reaching its end leaves nothing in doubt.
    const isCut = folder.kind === 'archive' && this.#options.untilTime !== undefined;
    this.points.push({ groupIdx, instanceId: to, nowMs, isEndOfLog: to === meta.chosenUpTo && !isCut });
    return checkpoint!;
  }
}
