/** Says why the policy moves a vote, and why it cannot, in sentences for people. Pure. */

import type { Cluster, GroupFacts } from './facts.ts';

export const whyPromoted = (cluster: Cluster, group: GroupFacts, demoted: readonly number[]): string => {
  if (demoted.length === 0) return `so that the group has ${cluster.facts.replicas} voters`;
  if (group.isStalled) return 'because the group is stalled on all its voters';
  const absent = demoted.filter((nodeId) => cluster.stateOf(nodeId) !== 'up');
  if (absent.length === 0) return `in place of ${named(demoted)}, to spread the groups`;
  return `because ${absent.map((nodeId) => `node ${nodeId} is ${cluster.stateOf(nodeId)}`).join(' and ')}`;
};

/** One message for each cause, with the first group that it concerns. */
export const whyUnrepaired = (cluster: Cluster, groups: readonly GroupFacts[]): string[] => {
  const byCause = new Map<string, number[]>();
  for (const group of groups) {
    const cause = group.isChanging ? undefined : causeOf(cluster, group);
    if (cause !== undefined) byCause.set(cause, [...(byCause.get(cause) ?? []), group.groupIdx]);
  }
  return [...byCause].map(([cause, [first, ...others]]) => {
    const more = others.length === 1 ? `group ${others[0]}` : `${others.length} other groups`;
    return `group ${first} ${cause}${others.length === 0 ? '' : `. The same applies to ${more}`}`;
  });
};

const causeOf = (cluster: Cluster, group: GroupFacts): string | undefined => {
  if (!cluster.hasMajority(group, 'up', 'stopping', 'down'))
    return 'has no quorum, and waits for its voters. If they are gone for good, see docs/recovery.md, "A quorum is lost for good"';
  if (group.isStalled) return 'is stalled on all its voters. Remove the cause, or roll out corrected code';
  const { absent, missing } = cluster.needOf(group);
  const unfit = cluster.facts.nodes.flatMap((node) =>
    node.state === 'up' && node.unfit.includes(group.groupIdx) && !group.voters.includes(node.nodeId)
      ? node.nodeId
      : [],
  );
  if (unfit.length > 0 && group.leader !== 0)
    return `${absent.length + missing > 0 ? 'lacks a voter, and ' : ''}cannot run on ${named(unfit)}. See the log there, and restart with code that fits`;
  if (absent.length + missing === 0) return undefined;
  if (group.leader === 0) return 'lacks a voter, and waits for a leader';
  const { nodes, joining } = cluster.facts;
  if (missing === 0 && nodes.some((node) => cluster.canTake(node, group)))
    return 'lacks a voter, and is large. It is copied when a new node starts, or after `tuning.replaceAfterMs`';
  return joining.length > 0 || nodes.some(({ state, isBound }) => state === 'up' && !isBound)
    ? 'lacks a voter, and waits for a node that is joining'
    : 'lacks a voter, and no node can take its place. Start another node';
};

export const named = (nodeIds: readonly number[]): string =>
  `${nodeIds.length === 1 ? 'node' : 'nodes'} ${nodeIds.join(', ')}`;
