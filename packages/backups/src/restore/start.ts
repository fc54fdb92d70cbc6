/** Chooses and fetches the backup from which a restore begins. */

import { rm } from 'node:fs/promises';
import type { DirectoryState } from '@gaios/config-sm';
import { GaiosError } from '@gaios/sm-base';
import type { Pieces } from '../archive/pieces.ts';
import { directoryOf } from '../backups/old-group.ts';
import type { SeriesEntry } from '../backups/series.ts';
import { findCheckpoints, type Found } from '../replay/find.ts';
import { readGroup } from '../replay/read.ts';
import type { Meter } from '../replay/replay.ts';
import { timeText } from '../util/time-text.ts';
import { isUpTo, untilOf, type Limits } from './point-in-log.ts';
import type { RestorePorts } from './ports.ts';

/** What a restore needs of the command or the node that runs it. */
export interface Context {
  readonly ports: RestorePorts;
  readonly signal: AbortSignal;
  /** Returns a new, private folder. */
  readonly scratch: () => string;
  /** Returns the folder of a plain backup. It asks `scratch` for one if the backup has to be unpacked. */
  readonly fetch: (location: string, scratch: () => string) => Promise<string>;
  readonly warn: (text: string) => void;
  readonly tell?: ((text: string) => void) | undefined;
  /** `unit`: what is counted, in the plural. */
  readonly progress?: ((what: string, total: number, unit: string) => Meter) | undefined;
}

export interface Listed extends SeriesEntry {
  readonly location: string;
}

/** The log archive and the backups that a destination has of one cluster. */
export interface History {
  readonly pieces: Pieces;
  /** The complete backups, oldest first. A command always has one. Without any, the log is read from its beginning. */
  readonly backups: readonly Listed[];
}

/** The backup from which a restore begins. */
export interface Start {
  readonly entry: Listed;
  readonly found: Found;
  /** The latest agreed time of its checkpoints. */
  readonly nowMs: number;
  /** Where the checkpoint of each group is. */
  readonly states: readonly {
    readonly groupIdx: number;
    readonly instanceId: number;
    readonly nowMs: number;
  }[];
  readonly directory: DirectoryState['entries'];
}

/** @throws GaiosError CHECKPOINT_DAMAGED, CHECKPOINT_INCOMPLETE */
export const startOf = async (entry: Listed, found: Found, advice = ''): Promise<Start> => {
  const [damaged] = found.unusable;
  if (damaged !== undefined)
    throw new GaiosError(
      'CHECKPOINT_DAMAGED',
      `${entry.location}, group ${damaged.groupIdx}: ${damaged.why}${advice}`,
    );
  const states: Start['states'][number][] = [];
  let directory: Start['directory'] | undefined;
  for (const checkpoint of found.checkpoints) {
    const [{ groupIdx }, group] = [checkpoint, await readGroup(checkpoint)];
    states.push({ groupIdx, instanceId: group.state.instanceId, nowMs: group.state.nowMs });
    if (groupIdx === 0) directory = directoryOf(group);
  }
  if (directory === undefined)
    throw new GaiosError('CHECKPOINT_INCOMPLETE', `${entry.location} has no checkpoint of group 0`);
  // The backup lacks these groups, so it leads to no point at which one of them still existed.
  for (const { instanceId, nowMs } of found.contents?.destroyed ?? [])
    states.push({ groupIdx: 0, instanceId, nowMs });
  return {
    entry,
    found,
    states,
    directory,
    nowMs: states.reduce((most, { nowMs }) => Math.max(most, nowMs), 0),
  };
};

export const fetchStart = async (entry: Listed, { fetch, scratch }: Context, advice = ''): Promise<Start> =>
  startOf(entry, await findCheckpoints(await fetch(entry.location, scratch)), advice);

/** Fetches the newest backup that has nothing from after the point. If there is none, `orOldest` takes the oldest. */
export const startFor = async (
  { backups, pieces }: History,
  limits: Limits & { readonly orOldest: boolean },
  context: Context,
): Promise<Start> => {
  if (backups.length === 0) return beginningOf(pieces.archive.gid);
  for (let at = backups.length - 1; ; at--) {
    const [entry, earlier] = [backups[at]!, backups[at - 1]];
    if (earlier !== undefined && entry.atMs > (limits.untilTime ?? Infinity)) continue;
    const folder = context.scratch();
    const advice = earlier && `. To start from the backup before it, name ${earlier.location} and a time`;
    const start = await fetchStart(entry, { ...context, scratch: () => folder }, advice);
    const isEarly = start.states.every((state) => isUpTo(state, untilOf(limits, state.groupIdx)));
    if (isEarly || (earlier === undefined && limits.orOldest)) return start;
    if (earlier === undefined) {
      const detail = `no backup is that old. The earliest time that can be restored is ${timeText(start.nowMs)}`;
      throw new GaiosError('CHECKPOINT_NOT_FOUND', detail, { facts: { earliestMs: start.nowMs } });
    }
    await rm(folder, { recursive: true });
  }
};

const beginningOf = (gid: number): Start => ({
  entry: { atMs: 0, gid, nodeId: 0, isPartial: false, location: `log-gid${gid}` },
  found: { root: '', isDataFolder: false, groups: [], contents: undefined, checkpoints: [], unusable: [] },
  nowMs: 0,
  states: [],
  directory: new Map(),
});
