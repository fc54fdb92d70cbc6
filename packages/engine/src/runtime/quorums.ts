/** Whether the cluster can do without a node, as far as this node can see. */

import { quorumSystem } from '@gaios/core';
import type { Components } from './components.ts';

/** A group that does not run here is judged by its voters in the directory. */
export const haveQuorumsWithout = (
  { node, groups, directory, peers }: Components,
  absent: number,
): boolean => {
  const running = groups.all.filter(({ gid, isStopped }) => gid !== 0 && !isStopped);
  const isUp = (nodeId: number): boolean =>
    nodeId !== absent && (nodeId === node.nodeId || peers.liveness.isUp(nodeId));
  const hereHaveQuorums = running.every(({ view, quorum }) =>
    quorumSystem(view.configuration).isQuorum(new Set(quorum.liveVoters.filter(isUp))),
  );
  const indexes = new Set(running.map(({ groupIdx }) => groupIdx));
  const othersHaveQuorums = directory.machine.entries.every(({ groupIdx, state, members }) => {
    if (indexes.has(groupIdx) || state === 'destroyed' || directory.isUnfounded(groupIdx)) return true;
    const voters = members.filter(({ role }) => role === 'voter');
    return 2 * voters.filter(({ nodeId }) => isUp(nodeId)).length > voters.length;
  });
  return indexes.has(0) && hereHaveQuorums && othersHaveQuorums;
};
