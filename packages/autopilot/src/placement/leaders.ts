/**
 * Chooses the leaders for `gaios rebalance`, `gaios drain` and `gaios master balance`. If the groups have different
 * voters, these commands begin with the balancer's choice (`preferredLeaders`), and correct it for priorities and masters that stay.
 */

import { assign, type Demand } from './assignment.ts';

export interface LeaderDemand {
  /** The node that gets the group unless the shares are more equal otherwise, or 0. */
  readonly leader: number;
  /** The nodes that may lead the group. With only one, the group just counts towards the share of that node. */
  readonly candidates: readonly number[];
  readonly priorityOf: (nodeId: number) => number;
}

/**
 * Gives each group a candidate with the highest priority, or 0 if it has none. The shares are as equal as they can be, and
 * as few groups as possible change their leader.
 */
export const assignLeaders = (groups: readonly LeaderDemand[]): number[] => {
  const nodeIds = [...new Set(groups.flatMap(({ candidates }) => candidates))].toSorted((a, b) => a - b);
  const sites = nodeIds.map((nodeId) => ({ nodeId }));
  return assign(sites, groups.map(demandOf)).map(([nodeId = 0]) => nodeId);
};

const demandOf = ({ leader, candidates, priorityOf }: LeaderDemand): Demand => {
  const highest = Math.max(...candidates.map(priorityOf));
  const best = candidates.filter((nodeId) => priorityOf(nodeId) === highest);
  if (best.length < 2) return { fixed: best, count: 0, costs: new Map() };
  return { fixed: [], count: 1, costs: new Map(best.map((nodeId) => [nodeId, nodeId === leader ? 0 : 1])) };
};
