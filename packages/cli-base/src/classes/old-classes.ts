/** Whether the old classes of a machine can be deleted. A wrong yes would stall a replica, so each doubt is a no. */

import type { GroupStatus, NodeStatus } from 'gaios/engine';
import type { MachineStatus } from '@gaios/handles/internal';
import type { MachineSummary } from '@gaios/operations/internal';
import { distinct, runs } from '@gaios/operations/client/internal';

export type LogKept = 'no-checkpoints' | 'cleaner-paused' | 'checkpoint-due' | 'in-use';

export interface OldClasses {
  /** With `canGo`, those that no replica needs. Otherwise, all that are in force nowhere. */
  readonly versions: readonly number[];
  readonly canGo: boolean;
  /** The groups in which some replica needs the oldest of them to replay its log. */
  readonly neededBy: readonly number[];
  /** Why the first of these replicas still has that log. */
  readonly logKept?: { readonly nodeId: number; readonly groupIdx: number; readonly because: LogKept };
  /** The groups in which the machine has no version yet. While a voter is down, it would begin with the oldest. */
  readonly neverCalled: readonly number[];
  /** The members that have not answered, or whose replica of some group does not serve. */
  readonly unheard: readonly number[];
}

export const oldClassesOf = (
  { smId, groups }: MachineSummary,
  statuses: readonly NodeStatus[],
): OldClasses | undefined => {
  const own = new Set(groups);
  const all = statuses.flatMap((status) => status.groups);
  // Groups of one kind have the same machines, even if nodes with older code call them by another name.
  const kinds = new Set(all.filter(({ groupIdx }) => own.has(groupIdx)).map(({ kind }) => kind));
  const replicas = all
    .filter(({ kind }) => kinds.has(kind))
    .flatMap(({ groupIdx, machines = [] }) =>
      machines
        .filter((each) => each.smId === smId)
        .map(
          ({
            version = 1,
            versions = [],
            oldestVersionNeeded: needed = version,
          }: Partial<MachineStatus>) => ({
            groupIdx,
            version,
            versions,
            needed,
            isNew: version === 0,
          }),
        ),
    );
  const known = distinct(replicas.flatMap(({ versions }) => versions));
  const below = (bounds: readonly number[]): number[] =>
    known.filter((each) => bounds.every((bound) => each < bound));
  const begun = replicas.filter(({ isNew }) => !isNew);
  const old = begun.length === 0 ? [] : below(distinct(begun.map(({ version }) => version)));
  if (old[0] === undefined) return undefined;
  const [oldest] = old;
  const doubts = {
    neededBy: distinct(begun.filter(({ needed }) => needed <= oldest).map(({ groupIdx }) => groupIdx)),
    neverCalled: distinct(replicas.filter(({ isNew }) => isNew).map(({ groupIdx }) => groupIdx)),
    unheard: unheardOf(statuses),
  };
  const canGo =
    all.some(({ groupIdx }) => groupIdx === 0) && Object.values(doubts).every(({ length }) => length === 0);
  const versions = canGo ? below(distinct(replicas.map(({ needed }) => needed))) : old;
  const logKept = logKeptIn(doubts.neededBy, smId, statuses);
  return { versions, canGo, ...doubts, ...(logKept && { logKept }) };
};

const logKeptIn = (
  groupIdxs: readonly number[],
  smId: number,
  statuses: readonly NodeStatus[],
): OldClasses['logKept'] =>
  statuses.flatMap(({ nodeId, groups }) =>
    groups.flatMap(({ groupIdx, machines, checkpoints }) => {
      const upTo = machines?.find((each) => each.smId === smId)?.oldestVersionNeededUpTo;
      if (upTo === undefined || !groupIdxs.includes(groupIdx)) return [];
      return { nodeId, groupIdx, because: whyKept(upTo, checkpoints) };
    }),
  )[0];

const whyKept = (upTo: number, checkpoints: GroupStatus['checkpoints']): LogKept => {
  if (checkpoints === undefined || checkpoints.notOfferedBy.length > 0) return 'no-checkpoints';
  if (checkpoints.cleanerPaused) return 'cleaner-paused';
  return checkpoints.stored.some(({ instanceId }) => instanceId >= upTo) ? 'in-use' : 'checkpoint-due';
};

/** Every group has a voter in group 0. So if all members of the known groups have answered, all groups are known. */
const unheardOf = (statuses: readonly NodeStatus[]): number[] => {
  const serving = new Set(
    statuses.flatMap(({ nodeId, groups }) =>
      groups.filter(runs).map(({ groupIdx }) => `${nodeId}/${groupIdx}`),
    ),
  );
  return distinct(
    statuses.flatMap(({ nodeId, groups }) =>
      groups.flatMap(({ groupIdx, members }) =>
        [nodeId, ...members.map((member) => member.nodeId)].filter(
          (each) => !serving.has(`${each}/${groupIdx}`),
        ),
      ),
    ),
  );
};
