/** The one way to ask who the members of any group are now. */

import type { GroupDirectory, TargetMember } from '@gaios/config-sm';
import { membersOf as nodeIdsOf, type Configuration } from '@gaios/core';
import type { Clock } from '@gaios/sm-base';
import type { OperatedGroup } from '../group/operated-group.ts';
import { waitUntil } from '../util/sleep.ts';

/** How long a node that has left a group waits for the answers of its members. */
const ANSWER_MS = 500;

interface Sources {
  readonly node: { readonly nodeId: number; readonly clock: Clock };
  readonly groups: { at(groupIdx: number): Pick<OperatedGroup, 'membership' | 'view'> | undefined };
  readonly directory: { readonly machine: Pick<GroupDirectory, 'get'> };
}

export interface Members {
  readonly version: number;
  readonly members: readonly TargetMember[];
  /** The voters that a change under way replaces. */
  readonly outgoing: readonly TargetMember[];
  /** Includes the voters that are leaving. */
  readonly nodeIds: readonly number[];
}

/**
 * The newest of what the group's own log, its members and the directory say. The directory hears of a change late, and the
 * log of a node that has left ends there, so such a node asks the members.
 */
export const currentMembers = async (sources: Sources, groupIdx: number): Promise<Members> => {
  const { node, groups } = sources;
  const group = groups.at(groupIdx);
  if (group !== undefined && !nodeIdsOf(group.view.configuration).includes(node.nodeId)) {
    const askedMs = node.clock.monotonicMs();
    const asked = group.membership.askHowFar();
    const hasAnswered = (nodeId: number): boolean => group.membership.answerOf(nodeId, askedMs) !== undefined;
    await waitUntil(node.clock, () => asked.every(hasAnswered), ANSWER_MS);
  }
  return knownMembers(sources, groupIdx);
};

/** The answer of `currentMembers` without its wait. For those who have awaited that, and then check again and again. */
export const knownMembers = ({ groups, directory }: Sources, groupIdx: number): Members => {
  const group = groups.at(groupIdx);
  const known: Configuration[] =
    group === undefined ? [] : [group.view.configuration, group.membership.newest()];
  const [own] = known.toSorted((a, b) => b.version - a.version);
  const entry = directory.machine.get(groupIdx);
  // After a repair, the log continues from an earlier version than the one that the directory has.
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
      nodeIds: nodeIdsOf(own),
    };
  const { version = 0, members = [] } = entry ?? {};
  return { version, members, outgoing: [], nodeIds: members.map(({ nodeId }) => nodeId) };
};
