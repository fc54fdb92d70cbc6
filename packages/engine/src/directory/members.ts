/** Finds out the current members of any group. Purges, backups and removals all use these functions. */

import type { GroupDirectory, TargetMember } from '@gaios/config-sm';
import { membersOf, type Configuration } from '@gaios/core';
import type { Clock } from '@gaios/sm-base';
import type { GroupInfo } from '../api/types.ts';
import type { OperatedGroup } from '../group/operated-group.ts';
import { waitUntil } from '../util/sleep.ts';

/** How long a node that has left a group waits for the answers of its members. */
const ANSWER_MS = 500;

interface Sources {
  readonly node: { readonly nodeId: number; readonly clock: Clock };
  readonly groups: { at(groupIdx: number): Pick<OperatedGroup, 'membership' | 'view'> | undefined };
  readonly directory: { readonly machine: Pick<GroupDirectory, 'get'>; show(): GroupInfo[] };
}

export interface Members {
  readonly version: number;
  readonly members: readonly TargetMember[];
  /** The voters that a change under way replaces. */
  readonly outgoing: readonly TargetMember[];
  /** The ids of all members, including the voters that are leaving. */
  readonly nodeIds: readonly number[];
}

export type CurrentGroup = Omit<GroupInfo, keyof Members> & Members;

/**
 * Returns the newest known configuration of a group that runs here. If this node is not a member, its log has no later
 * changes, so it asks the members.
 */
const newestOf = async ({ node, groups }: Sources, groupIdx: number): Promise<Configuration | undefined> => {
  const group = groups.at(groupIdx);
  if (group === undefined) return undefined;
  const { membership, view } = group;
  if (!membership.awaitsAddition && membersOf(view.configuration).includes(node.nodeId))
    return view.configuration;
  const askedMs = node.clock.monotonicMs();
  const asked = membership.askHowFar();
  const hasAnswered = (nodeId: number): boolean => membership.answerOf(nodeId, askedMs) !== undefined;
  await waitUntil(node.clock, () => asked.every(hasAnswered), ANSWER_MS);
  const { told = view.configuration } = membership;
  return told.version > view.configuration.version ? told : view.configuration;
};

/**
 * Returns the members of a group according to the newest of three sources: the group's own log, its members' answers,
 * and the directory. The directory alone is not enough, since it hears of a change late.
 */
export const currentMembers = async (sources: Sources, groupIdx: number): Promise<Members> => {
  const own = await newestOf(sources, groupIdx);
  const entry = sources.directory.machine.get(groupIdx);
  // The group's own configuration also wins if it comes from a repair of the directory's generation. A repaired log may
  // continue from an earlier version than the directory has.
  const isOwnNewer =
    own !== undefined &&
    (entry === undefined ||
      own.version >= entry.version ||
      own.formerEras?.some(({ gid }) => gid === entry.gid) === true);
  if (isOwnNewer)
    return {
      version: own.version,
      members: own.members,
      outgoing: own.outgoing ?? [],
      nodeIds: membersOf(own),
    };
  const { version = 0, members = [] } = entry ?? {};
  return { version, members, outgoing: [], nodeIds: members.map(({ nodeId }) => nodeId) };
};

/** All groups that are not destroyed, each with its `currentMembers`. */
export const currentGroups = (sources: Sources): Promise<CurrentGroup[]> => {
  const entries = sources.directory.show().filter(({ state }) => state !== 'destroyed');
  return Promise.all(
    entries.map(async (entry) => ({ ...entry, ...(await currentMembers(sources, entry.groupIdx)) })),
  );
};
