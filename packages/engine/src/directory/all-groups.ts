/**
 * Applies a change of membership to all groups of a node, in a safe order. A node has to be in group 0 as long as it is
 * in any other group, because it cannot start groups on an empty disk otherwise. So a new node joins group 0 first, and
 * a departing node leaves group 0 last.
 */

import type { MembershipOperation } from '@gaios/config-sm';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import { GaiosError } from '@gaios/sm-base';
import type { ChangeOptions, EngineApi } from '../api/types.ts';
import { destroyAdvice } from '../util/advice.ts';
import type { CurrentGroup } from './members.ts';

type Groups = readonly CurrentGroup[];

interface Api {
  readonly source: Pick<EngineApi, 'addLearner' | 'readBarrier'>;
  readonly changes: { currentGroups(): Promise<Groups> };
}

export interface GroupFailure {
  readonly groupIdx: number;
  readonly error: unknown;
}

/**
 * How many groups are changed at the same time. The limit exists because each change polls all members of its group.
 */
const GROUPS_AT_A_TIME = 16;

/**
 * Splits the groups into stages, which run one after the other. The groups of one stage may be changed at the same
 * time.
 */
const stagesOf = (groupIdxs: readonly number[], isLeaving: boolean): (readonly number[])[] => {
  const others = groupIdxs.filter((groupIdx) => groupIdx !== 0);
  const directory = groupIdxs.filter((groupIdx) => groupIdx === 0);
  const stages: (readonly number[])[] = [];
  for (let from = 0; from < others.length; from += GROUPS_AT_A_TIME)
    stages.push(others.slice(from, from + GROUPS_AT_A_TIME));
  return isLeaving ? [...stages, directory] : [directory, ...stages];
};

/**
 * If nodes replace others in all groups, makes them learners of group 0 first. An old node stays in group 0 until the
 * end, because it may be the only one that can tell the directory about the new members.
 */
const introduce = async (
  { source }: Api,
  operation: MembershipOperation,
  groups: Groups,
  options: ChangeOptions,
): Promise<void> => {
  const { kind } = operation;
  for (const node of kind === 'changeMember'
    ? [operation.to]
    : kind === 'changeMembership'
      ? operation.target
      : []) {
    // Ignore errors here. If the operation is invalid, each group rejects it afterwards.
    if (inGroup0(groups, [node?.nodeId]).length === 0)
      await source.addLearner(0, node?.nodeId, node?.address, options).catch(() => {});
  }
};

/** Runs `work` stage by stage, in group 0 last if `isLeaving`. Returns the result or the error of each group, ordered by index. */
export const inStages = async <T extends { readonly groupIdx: number }>(
  groupIdxs: readonly number[],
  work: (groupIdx: number) => Promise<T>,
  isLeaving = false,
): Promise<(T | GroupFailure)[]> => {
  const ends: (T | GroupFailure)[] = [];
  for (const groups of stagesOf(groupIdxs, isLeaving)) {
    const some = groups.map((groupIdx) => work(groupIdx).catch((error: unknown) => ({ groupIdx, error })));
    ends.push(...(await Promise.all(some)));
  }
  return ends.toSorted((a, b) => a.groupIdx - b.groupIdx);
};

/**
 * Applies the change to `groupIdxs`, which are all groups of this node. An operator who removes a node from all groups
 * will delete its folder next. So the node leaves group 0 only when it has left the other groups. Each group in which
 * it stays is reported as a failure, even a group that does not run here.
 */
export const changeAllGroups = async <T extends { readonly groupIdx: number }>(
  api: Api,
  operation: MembershipOperation,
  groupIdxs: readonly number[],
  options: ChangeOptions,
  change: (groupIdx: number) => Promise<T>,
): Promise<(T | GroupFailure)[]> => {
  const { source, changes } = api;
  const groups = await changes.currentGroups();
  const leaving = leavers(groups, operation);
  const leavesGroup0 = inGroup0(groups, leaving).length > 0;
  const isChecked = options.force !== true && leaving.length > 0;
  const error = isChecked ? await whyNotLeave(api, operation, options) : undefined;
  if (error !== undefined) return groupIdxs.map((groupIdx) => ({ groupIdx, error }));
  if (leavesGroup0 && groupIdxs.length > 1 && groupIdxs.includes(0))
    await introduce(api, operation, groups, options);
  // Remember the groups whose change has succeeded. On a node that is leaving, a replica may hear of its own removal
  // only after the call has ended, and so still lists the node.
  const changed = new Set<number>();
  const work = async (groupIdx: number): Promise<T> => {
    if (groupIdx === 0 && isChecked && leavesGroup0) {
      await source.readBarrier(0, options);
      const stays = blockingStays(await changes.currentGroups(), leaving).filter(
        (stay) => !changed.has(stay.groupIdx),
      );
      if (stays.length > 0) throw stillMember(stays);
    }
    const end = await change(groupIdx);
    // Count only groups that were really changed. A group that was skipped because it looked right may have gained the
    // node since.
    if ('changed' in end) changed.add(groupIdx);
    return end;
  };
  const ends = await inStages(groupIdxs, work, leaving.length > 0);
  if (leaving.length === 0) return ends;
  const elsewhere = staysOf(await changes.currentGroups(), leaving).filter(
    ({ groupIdx }) => !groupIdxs.includes(groupIdx),
  );
  const failures = elsewhere.map(({ groupIdx, nodeId, isBootstrapped }) => {
    const detail = isBootstrapped
      ? `node ${nodeId} is still a member: repeat the change at a node that runs the group`
      : `node ${nodeId} is still a member, since the group is not bootstrapped yet. ${destroyAdvice(groupIdx)}`;
    return {
      groupIdx,
      error: new GaiosError('STILL_A_MEMBER', detail, { facts: { nodeId, memberOf: [groupIdx] } }),
    };
  });
  return [...ends, ...failures].toSorted((a, b) => a.groupIdx - b.groupIdx);
};

/**
 * Returns an error if a change of all groups cannot be made on this node, because it would take a node out of group 0
 * while that node stays in groups that do not run here.
 */
export const whyNotLeave = async (
  { source, changes }: Api,
  operation: MembershipOperation,
  options: ChangeOptions,
): Promise<GaiosError | undefined> => {
  const elsewhere = (groups: Groups): Stay[] =>
    blockingStays(groups, leavers(groups, operation)).filter(({ runsHere }) => !runsHere);
  if (elsewhere(await changes.currentGroups()).length === 0) return undefined;
  // Catch up with group 0 and check again. This node may not have heard yet that the leaving node was drained.
  await source.readBarrier(0, options).catch(() => {});
  const stays = elsewhere(await changes.currentGroups());
  return stays.length === 0 ? undefined : stillMember(stays);
};

/**
 * Returns an error if a change of group 0 alone would remove a node that stays in other groups. Nodes outside these
 * groups could not reach that node any more, and releases and purges would wait for it.
 */
export const whyNotLeaveFirst = (groups: Groups, operation: MembershipOperation): GaiosError | undefined => {
  const stays = blockingStays(groups, leavers(groups, operation));
  return stays.length === 0 ? undefined : stillMember(stays);
};

const leavers = (groups: Groups, operation: MembershipOperation): number[] => {
  if (operation.kind === 'removeMember') return [operation.nodeId];
  if (operation.kind === 'changeMember') return [operation.from];
  if (operation.kind !== 'changeMembership' || !Array.isArray(operation.target)) return [];
  const nodeIds = membersOf0(groups).map(({ nodeId }) => nodeId);
  return nodeIds.filter((nodeId) => operation.target.every((member) => member?.nodeId !== nodeId));
};

const membersOf0 = (groups: Groups): CurrentGroup['members'] =>
  groups.find(({ groupIdx }) => groupIdx === 0)?.members ?? [];

const inGroup0 = (groups: Groups, nodeIds: readonly number[]): number[] =>
  nodeIds.filter((nodeId) => membersOf0(groups).some((member) => member.nodeId === nodeId));

interface Stay {
  readonly nodeId: number;
  readonly groupIdx: number;
  readonly runsHere: boolean;
  readonly isLastVoter: boolean;
  readonly isBootstrapped: boolean;
}

/**
 * Returns the memberships in other groups that keep these nodes from leaving group 0. A group that is not bootstrapped
 * has no data, and does not count.
 */
const blockingStays = (groups: Groups, nodeIds: readonly number[]): Stay[] =>
  staysOf(groups, inGroup0(groups, nodeIds)).filter(({ isBootstrapped }) => isBootstrapped);

/** The groups besides group 0 of which these nodes are members. */
const staysOf = (groups: Groups, nodeIds: readonly number[]): Stay[] =>
  groups.flatMap((entry) => {
    const { groupIdx, state, runsHere } = entry;
    if (groupIdx === 0 || state !== 'live') return [];
    const members = [...entry.members, ...entry.outgoing];
    const isLastVoter = members.every(({ nodeId, role }) => role !== 'voter' || nodeIds.includes(nodeId));
    const isBootstrapped = !awaitsBootstrap(entry);
    return nodeIds
      .filter((nodeId) => members.some((member) => member.nodeId === nodeId))
      .map((nodeId) => ({ nodeId, groupIdx, runsHere, isLastVoter, isBootstrapped }));
  });

const NAMED_MAX = 10;

const stillMember = (stays: readonly Stay[]): GaiosError => {
  const { nodeId, runsHere } = stays[0]!;
  const own = stays.filter((stay) => stay.nodeId === nodeId);
  const memberOf = own.map(({ groupIdx }) => groupIdx);
  const more = memberOf.length > NAMED_MAX ? ` and ${memberOf.length - NAMED_MAX} more` : '';
  const advice = runsHere ? 'remove the node from there first' : `run \`gaios drain ${nodeId}\` first`;
  const detail = `node ${nodeId} is still a member of group ${memberOf.slice(0, NAMED_MAX).join(', ')}${more}: keep its folder, and ${advice}`;
  const code = own.some(({ isLastVoter }) => isLastVoter) ? 'LAST_VOTER' : 'STILL_A_MEMBER';
  return new GaiosError(code, detail, { facts: { nodeId, memberOf }, outcome: 'not-executed' });
};
