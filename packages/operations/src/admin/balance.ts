/**
 * Decides which groups a node should hand over, and to whom, so that the nodes with the highest `masterPriority` lead
 * about the same number of groups.
 */

import type { NodeStatus } from '../api/node-types.ts';

export interface Move {
  readonly groupIdx: number;
  readonly to: number;
}

/**
 * Each group goes to the live voter with the highest priority, and among those to the one that leads the fewest. Between
 * equals, a group moves only if its new leader then leads no more groups than this node, so it does not move back.
 */
export const movesToBalance = (
  { nodeId: self, groups, peers }: Pick<NodeStatus, 'nodeId' | 'groups' | 'peers'>,
  priorityOf: (nodeId: number, groupIdx: number) => number,
): Move[] => {
  const up = new Set(peers.filter(({ state }) => state === 'up').map(({ nodeId }) => nodeId));
  const leads = new Map<number, number>();
  for (const { leader } of groups) leads.set(leader, (leads.get(leader) ?? 0) + 1);
  const countOf = (nodeId: number): number => leads.get(nodeId) ?? 0;
  const moves: Move[] = [];
  const candidates = groups
    .filter(({ leader, master }) => leader === self && master?.isMine === true)
    .map(({ groupIdx, members }) => {
      const voters = members.flatMap(({ nodeId, role }) =>
        role !== 'learner' && up.has(nodeId) ? nodeId : [],
      );
      const own = priorityOf(self, groupIdx);
      const highest = Math.max(own, ...voters.map((nodeId) => priorityOf(nodeId, groupIdx)));
      const best = voters.filter((nodeId) => priorityOf(nodeId, groupIdx) === highest);
      return { groupIdx, best, mustMove: own < highest };
    });
  // Those that must move come first, since they count towards the shares.
  for (const { groupIdx, best, mustMove } of candidates.toSorted(
    (a, b) => Number(b.mustMove) - Number(a.mustMove),
  )) {
    const [to] = best.toSorted((a, b) => countOf(a) - countOf(b) || a - b);
    if (to === undefined || (!mustMove && countOf(to) + 1 >= countOf(self))) continue;
    leads.set(to, countOf(to) + 1);
    leads.set(self, countOf(self) - 1);
    moves.push({ groupIdx, to });
  }
  return moves;
};
