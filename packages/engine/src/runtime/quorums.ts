/** Whether the cluster can do without a node, as far as this node can see. */

import { quorumSystem, votersOf } from '@gaios/core';
import { lostQuorumLine } from '../identity/notices.ts';
import type { Components } from './components.ts';

/**
 * Returns the first group that would have no quorum without the node `absent`. For a group that does not run on this
 * node, it uses the members that the directory lists.
 */
export const groupThatNeeds = (
  { node, groups, directory, peers }: Components,
  absent: number,
): number | undefined => {
  const running = groups.all.filter(({ historyId, isStopped }) => historyId !== 0 && !isStopped);
  const indexes = new Set(running.map(({ groupIdx }) => groupIdx));
  if (!indexes.has(0)) return 0;
  const isUp = (nodeId: number): boolean =>
    nodeId !== absent && (nodeId === node.nodeId || peers.liveness.isUp(nodeId));
  const here = running.find(
    ({ view, quorum }) => !quorumSystem(view.configuration).isQuorum(new Set(quorum.liveVoters.filter(isUp))),
  );
  const elsewhere = directory.machine.entries.find(({ groupIdx, state, members }) => {
    if (indexes.has(groupIdx) || state === 'destroyed' || directory.awaitsBootstrap(groupIdx)) return false;
    const voters = members.filter(({ role }) => role === 'voter');
    return 2 * voters.filter(({ nodeId }) => isUp(nodeId)).length <= voters.length;
  });
  return (here ?? elsewhere)?.groupIdx;
};

/**
 * Whether a group that has this node as a voter lacks a quorum now. Only running replicas count, since a replica that
 * is still joining may have an old configuration.
 */
export const lacksQuorumWithout = ({ groups }: Components, nodeId: number): boolean =>
  groups.all.some(
    ({ view: { configuration }, quorum, state }) =>
      state.state === 'running' &&
      votersOf(configuration).includes(nodeId) &&
      !quorumSystem(configuration).isQuorum(new Set(quorum.liveVoters)),
  );

/**
 * Returns a message about the first group that has lost its quorum for good, so that it would have none even if all
 * nodes came back. One message is enough, since the remedy is the same for all such groups.
 */
export const lostQuorumLines = ({ groups }: Components): string[] => {
  // Skip a replica that is still learning the log, since it passes through old configurations whose disks are long
  // gone.
  const lost = groups.all.find(
    ({ quorum, view, isStopped }) => !isStopped && !view.isBehind && quorum.lostTo.length > 0,
  );
  return lost === undefined ? [] : [lostQuorumLine(lost.groupIdx, lost.quorum.lostTo)];
};
