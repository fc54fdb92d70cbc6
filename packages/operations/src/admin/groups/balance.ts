/**
 * Decides which groups a node should hand over, and to whom, so that the nodes with the highest `masterPriority` lead
 * about the same number of groups.
 */

import { assignLeaders } from '@gaios/autopilot/placement/internal';
import type { NodeStatus } from '../../api/node-types.ts';

export interface Move {
  readonly groupIdx: number;
  readonly to: number;
}

/**
 * A node can hand over only its own groups, and only to live voters. The other groups count where they are. If the groups have
 * different voters, the node sees only some of them, so it follows the balancer's `preferredOf`, which knows all.
 */
export const movesToBalance = (
  { nodeId: self, groups, peers }: Pick<NodeStatus, 'nodeId' | 'groups' | 'peers'>,
  priorityOf: (nodeId: number, groupIdx: number) => number,
  preferredOf: (groupIdx: number) => number = () => 0,
): Move[] => {
  const up = new Set([self, ...peers.filter(({ state }) => state === 'up').map(({ nodeId }) => nodeId)]);
  const led = groups.filter(({ leader }) => leader !== 0);
  const leaders = assignLeaders(
    led.map(({ groupIdx, leader, master, members }) => {
      const voters = members.flatMap(({ nodeId, role }) =>
        role !== 'learner' && up.has(nodeId) ? nodeId : [],
      );
      const preferred = preferredOf(groupIdx);
      const isBest =
        voters.includes(preferred) &&
        voters.every((nodeId) => priorityOf(nodeId, groupIdx) <= priorityOf(preferred, groupIdx));
      const able = isBest ? [preferred] : voters;
      const candidates = leader === self && master?.isMine === true ? able : [leader];
      return { leader, candidates, priorityOf: (nodeId) => priorityOf(nodeId, groupIdx) };
    }),
  );
  return led.flatMap(({ groupIdx, leader }, at) => {
    const to = leaders[at] || leader;
    return to === leader ? [] : { groupIdx, to };
  });
};
