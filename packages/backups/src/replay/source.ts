/** Where `gaios log replay` finds logs and checkpoints: in a data folder, a backup or an archive, or on running nodes. */

import { GaiosError } from '@gaios/sm-base';
import { groupsText, ranges } from '@gaios/sm-base/internal';
import { ReplayError } from '../util/replay-error.ts';
import type { GroupLog } from './group-log.ts';

/** Instances are below 2^47. */
const INSTANCE_MAX = 2 ** 47 - 1;

export interface LogSource {
  readonly kind: 'folder' | 'backup' | 'archive' | 'nodes';
  /** The groups that it has, in order. */
  readonly groupIdxs: readonly number[];
  readonly signal: AbortSignal;
  /**
   * Opens the log of a group. Except for group 0, a log is valid only until the next one is opened.
   * @throws GaiosError UNKNOWN_GROUP
   */
  open(groupIdx: number): Promise<GroupLog>;
  /** The kind that was passed to `createGroup`. @throws GaiosError UNKNOWN_GROUP */
  kindOf(log: GroupLog): Promise<string>;
  /** How far running nodes say that they have executed a group. */
  executedUpTo?(groupIdx: number): number;
  /** The instance that no running node can execute, if a group is stalled on all of them. */
  stalledAt?(groupIdx: number): number | undefined;
  /** The groups that the cluster has, and this source lacks. */
  lacking(): Promise<number[]>;
  /** A new temporary folder. It is removed in the end. */
  scratch(): string;
}

const LACKS: Readonly<Record<LogSource['kind'], string>> = {
  folder: 'the folder has no log of',
  backup: 'the backup has no intact checkpoint of',
  archive: 'at that time, the cluster did not have',
  nodes: 'no node that answered can give the log of',
};

export const lackText = ({ kind }: Pick<LogSource, 'kind'>, groupIdxs: readonly number[]): string =>
  `${LACKS[kind]} ${groupsText(groupIdxs)}`;

export const unknownGroup = (source: Pick<LogSource, 'kind' | 'groupIdxs'>, groupIdx: number): GaiosError => {
  const detail = `${lackText(source, [groupIdx])}; its groups: ${ranges(source.groupIdxs) || 'none'}`;
  return new GaiosError('UNKNOWN_GROUP', detail, { facts: { groupIdx } });
};

/** Where a replay ends: at `to`, or else at the last chosen instance. `hasMore` is called if the log goes on after that. */
export const endOf = async (
  log: GroupLog,
  to: number | undefined,
  hasMore: (text: string) => void,
): Promise<number> => {
  const { chosenUpTo } = log.meta;
  const known = `the log of group ${log.groupIdx} is known to be chosen up to instance ${chosenUpTo}`;
  if (to !== undefined && to > chosenUpTo) throw new ReplayError(`--to ${to}: ${known}`);
  if (to !== undefined) return to;
  const { done } = await log
    .records(chosenUpTo + 1, INSTANCE_MAX)
    .next()
    .catch(() => ({ done: false }));
  if (done !== true) hasMore(`${known}; later instances are accepted, but are not executed here`);
  return chosenUpTo;
};
