/**
 * The order in which a change of membership is made in all groups of a node. A node has to be in group 0 as long as it
 * is in any other group, because it cannot start groups with an empty disk otherwise. So a new node joins group 0
 * first, and a node that leaves leaves group 0 last.
 */

import type { MembershipOperation } from '@gaios/config-sm';
import type { ChangedMembership, ChangeOptions, GroupChange, MembershipApi } from '../api/types.ts';

/** How many groups to change at the same time. Each change asks all members of its group. */
const GROUPS_AT_A_TIME = 16;

/** The stages, which run one after the other. The groups of one stage may be changed at the same time. */
export const rolloutStages = (
  { kind }: MembershipOperation,
  groupIdxs: readonly number[],
): (readonly number[])[] => {
  const others = groupIdxs.filter((groupIdx) => groupIdx !== 0);
  const directory = groupIdxs.filter((groupIdx) => groupIdx === 0);
  const stages: (readonly number[])[] = [];
  for (let from = 0; from < others.length; from += GROUPS_AT_A_TIME)
    stages.push(others.slice(from, from + GROUPS_AT_A_TIME));
  return kind === 'removeMember' || kind === 'changeMember' ? [...stages, directory] : [directory, ...stages];
};

/**
 * If a node replaces another one in all groups, makes it a learner of group 0 first. The old node stays in group 0
 * until the end, because it may be the only one that can tell the directory about the new member.
 */
export const introduce = async (
  api: Pick<MembershipApi, 'showMembership' | 'addLearner'>,
  operation: MembershipOperation,
  groupIdxs: readonly number[],
  options: ChangeOptions,
): Promise<void> => {
  if (operation.kind !== 'changeMember' || groupIdxs.length === 1 || !groupIdxs.includes(0)) return;
  const { from, to } = operation;
  const has = (id: number): boolean => api.showMembership(0).members.some(({ nodeId }) => nodeId === id);
  if (!has(from) || has(to?.nodeId)) return;
  // If the operation is invalid, each group rejects it itself.
  await api.addLearner(0, to?.nodeId, to?.address, options).catch(() => {});
};

/** Changes the groups stage by stage. Returns the result or the error of each, ordered by index. */
export const changeInStages = async (
  operation: MembershipOperation,
  groupIdxs: readonly number[],
  change: (groupIdx: number) => Promise<ChangedMembership>,
): Promise<readonly GroupChange[]> => {
  const outcomes: GroupChange[] = [];
  for (const groups of rolloutStages(operation, groupIdxs)) {
    const some = groups.map(async (groupIdx): Promise<GroupChange> => {
      try {
        return { groupIdx, changed: await change(groupIdx) };
      } catch (error) {
        return { groupIdx, error };
      }
    });
    outcomes.push(...(await Promise.all(some)));
  }
  return outcomes.toSorted((a, b) => a.groupIdx - b.groupIdx);
};
