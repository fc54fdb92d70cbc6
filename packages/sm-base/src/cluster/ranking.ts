/**
 * The order in which voters should lead a group if their priorities are equal. All nodes and commands compute the same
 * order. A group's own order spreads the leaders of groups with the same voters evenly, even when one node is gone. If the
 * voters differ, `preferredLeaders` says who goes before that order.
 */

/**
 * The voters in the order of this group. The group's index, read in a mixed base, selects a permutation. Of consecutive
 * groups, each node is first in an equal share; of those, each other node is second in an equal share, and so on. A
 * hash would do for thousands of groups, but could easily put three groups on one of three nodes.
 */
export const inRank = (groupIdx: number, voters: readonly number[]): number[] => {
  const left = voters.toSorted((a, b) => a - b);
  const ranked: number[] = [];
  for (let rest = groupIdx; left.length > 0;) {
    const at = rest % left.length;
    rest = Math.floor(rest / left.length);
    ranked.push(...left.splice(at, 1));
  }
  return ranked;
};

export interface VotedGroup {
  readonly groupIdx: number;
  readonly voters: readonly number[];
}

/**
 * A voter for each group, such that the shares of the nodes are as equal as they can be. The result is empty if all groups
 * have the same voters. `groups` must be in order of index.
 *
 * Each group begins with the first of its own order. Then the busiest node passes a group on, along the shortest chain of
 * nodes that ends at one with two groups less, until there is no such chain (an optimal semi-matching). Nodes run this on
 * their main thread, so the searches visit nodes, and not groups.
 */
export const preferredLeaders = (groups: readonly VotedGroup[]): Map<number, number> => {
  const leaders = new Map<number, number>();
  const voted = groups.filter(({ voters }) => voters.length > 0);
  if (new Set(voted.map(({ voters }) => String(inRank(0, voters)))).size < 2) return leaders;

  const nodeIds = inRank(0, [...new Set(voted.flatMap(({ voters }) => voters))]);
  const shares = new Map(
    nodeIds.map((nodeId): [number, Share] => [nodeId, { nodeId, count: 0, offers: new Map() }]),
  );
  const give = (group: VotedGroup, to: Share): void => {
    leaders.set(group.groupIdx, to.nodeId);
    to.count++;
    for (const nodeId of inRank(group.groupIdx, group.voters)) {
      const other = shares.get(nodeId)!;
      if (other === to) continue;
      if (!to.offers.has(other)) to.offers.set(other, []);
      to.offers.get(other)!.push(group);
    }
  };
  /** The last group that `from` still leads and `to` could lead. */
  const offerOf = (from: Share, to: Share): VotedGroup | undefined => {
    const offers = from.offers.get(to)!;
    while (offers.length > 0 && leaders.get(offers.at(-1)!.groupIdx) !== from.nodeId) offers.pop();
    return offers.at(-1);
  };
  const passOn = (busiest: Share): boolean => {
    const givers = new Map([[busiest, busiest]]);
    for (const from of givers.keys()) {
      for (const end of from.offers.keys()) {
        if (givers.has(end) || offerOf(from, end) === undefined) continue;
        givers.set(end, from);
        if (end.count > busiest.count - 2) continue;
        for (let to = end; to !== busiest; to = givers.get(to)!) {
          const giver = givers.get(to)!;
          giver.count--;
          give(offerOf(giver, to)!, to);
        }
        return true;
      }
    }
    return false;
  };

  for (const group of voted) give(group, shares.get(inRank(group.groupIdx, group.voters)[0]!)!);
  for (const open = new Set(shares.values()); open.size > 0;) {
    const busiest = [...open].reduce((most, each) => (each.count > most.count ? each : most));
    if (!passOn(busiest)) open.delete(busiest);
  }
  return leaders;
};

interface Share {
  readonly nodeId: number;
  /** How many groups the node leads. */
  count: number;
  /** The groups that it has got, by the other voters. It may have passed some on since. */
  readonly offers: Map<Share, VotedGroup[]>;
}
