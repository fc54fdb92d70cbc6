/**
 * In a cluster that manages itself, a node that has gone stays a learner until `replaceAfterMs` have passed. Every rollout
 * without disks leaves such nodes behind, so they are no fault, and nothing waits for them. One that returns with older
 * code stalls alone (outdated-learner.ts).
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

/** Those of `nodeIds` that are down, and not among `voters`. Without `discover`, an operator decides who is gone. */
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

/** The members of a group whose code counts. */
export const awaitedMembers = (view: PeersView, group: VotingGroup): number[] => {
  const nodeIds = group.members.map(({ nodeId }) => nodeId);
  const absent = absentLearners(view, nodeIds, () => votersOf(group.view.configuration));
  return nodeIds.filter((nodeId) => !absent.includes(nodeId));
};
