/**
 * Decides when a new node may become ready, and when a node that stops may go. Together, the two make a rollout safe
 * that knows nothing but readiness. Pure.
 */

import {
  awaitsKinds,
  isLater,
  isUnfit,
  membersOf,
  runsKind,
  sharesStall,
  type Cluster,
  type GroupFacts,
  type NodeFacts,
} from './facts.ts';

/** Why the node should stay in its phase; undefined if it need not. */
export const whyHeld = (cluster: Cluster, node: NodeFacts): string | undefined => {
  if (node.phase === 'new') return whyNotReady(cluster, node);
  return node.phase === 'stopping' ? whyNotStop(cluster, node) : undefined;
};

/** The platform stops the next node as soon as this one is ready. So no vote may be left that this node could take. */
const whyNotReady = (cluster: Cluster, node: NodeFacts): string | undefined => {
  const { replicas, groups } = cluster.facts;
  const lacksVoter = (group: GroupFacts): boolean => {
    const { voters, outgoing, isChanging } = group;
    if (voters.length < Math.min(2, replicas)) return true;
    if (!runsKind(node, group) || (voters.includes(node.nodeId) && !isChanging)) return false;
    return voters.length < replicas || [...voters, ...outgoing].some((id) => cluster.stateOf(id) !== 'up');
  };
  if (!node.isBound) return 'it is learning group 0';
  const lacking = groups.find(lacksVoter);
  if (lacking !== undefined) return `group ${lacking.groupIdx} lacks a voter`;
  // Without a leader, the group cannot be copied to this node. The leader of a later group may not have reported yet.
  const halted = groups.find((group) => runsKind(node, group) && group.leader === 0 && !isLater(node, group));
  if (halted !== undefined)
    return `group ${halted.groupIdx} has no leader. If its voters are stalled, restart them on their disks with corrected code`;
  const failed = groups.find((group) => group.isStalled && isUnfit(node, group) && !sharesStall(node, group));
  if (failed !== undefined) return `it could not take a vote in group ${failed.groupIdx}, which is stalled`;
  const has = (group: GroupFacts): boolean =>
    membersOf(group).includes(node.nodeId) && !group.returning.includes(node.nodeId);
  const awaited = groups.find((group) => cluster.wants(node, group) && !has(group));
  return (
    awaited &&
    `it waits to be added to group ${awaited.groupIdx}${node.isFull ? ', but its disk is full' : ''}`
  );
};

/** A node does not wait if nobody could take its votes, for example because all nodes stop at once. A node that is down may return. */
const whyNotStop = (cluster: Cluster, { nodeId }: NodeFacts): string | undefined => {
  const { nodes, groups, joining } = cluster.facts;
  if (cluster.whyIdle !== undefined) return undefined;
  const isSomeoneComing =
    joining.length > 0 ||
    nodes.some(({ isBound, state }) => state === 'down' || (state === 'up' && !isBound));
  const needs = (group: GroupFacts): boolean => {
    if (group.isChanging) return membersOf(group).includes(nodeId);
    if (!group.voters.includes(nodeId) || !cluster.hasMajority(group, 'up', 'stopping', 'down')) return false;
    if (nodes.some((node) => node.state === 'up' && awaitsKinds(node, group))) return true;
    // Without a report of its leader, the size of a group is not known.
    const sized = { ...group, isSmall: group.isSmall || group.leader === 0 };
    return isSomeoneComing || cluster.needOf(sized).candidates.length > 0;
  };
  const group = groups.find(needs);
  return group && `its vote in group ${group.groupIdx} is moving to another node`;
};
