/**
 * Finds the learners that have gone away from a cluster with the option `discover`. Such a node stays a learner until
 * `replaceAfterMs` have passed. Every rollout to nodes with new disks leaves such learners behind, so they are not a
 * fault, and nothing waits for them. If one returns with older code, only its own replica stalls (outdated-learner.ts).
 */

import { votersOf, type Configuration } from '@gaios/core';
import type { NodeContext } from '../context/node-context.ts';

export interface PeersView extends Pick<NodeContext, 'nodeId' | 'options'> {
  readonly peers: { readonly liveness: { isUp(nodeId: number): boolean } };
}

interface VotingGroup {
  readonly members: readonly { readonly nodeId: number }[];
  readonly view: { readonly configuration: Configuration };
}

/**
 * Returns the nodes of `nodeIds` that are down and are not voters. Without the option `discover`, it returns none,
 * since an operator then decides which nodes are gone.
 */
export const absentLearners = (
  { nodeId: self, options, peers }: PeersView,
  nodeIds: readonly number[],
  voters: () => readonly number[],
): number[] => {
  if (options.discover === undefined) return [];
  const down = nodeIds.filter((nodeId) => nodeId !== self && !peers.liveness.isUp(nodeId));
  const needed = new Set(down.length === 0 ? [] : voters());
  return down.filter((nodeId) => !needed.has(nodeId));
};

/** Returns the members that must have new code before the group may use it: all members but the absent learners. */
export const awaitedMembers = (view: PeersView, group: VotingGroup): number[] => {
  const nodeIds = group.members.map(({ nodeId }) => nodeId);
  const absent = absentLearners(view, nodeIds, () => votersOf(group.view.configuration));
  return nodeIds.filter((nodeId) => !absent.includes(nodeId));
};
