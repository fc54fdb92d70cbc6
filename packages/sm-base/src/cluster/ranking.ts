/**
 * Ranks the voters of a group as leaders, for the case that their priorities are equal. All nodes and commands compute
 * the same ranking. Each group has a different ranking, so that groups with the same voters spread their leaders
 * evenly, even when one node is gone. If the groups have different voters, the choice of `preferredLeaders` takes
 * precedence over the ranking.
 */

/**
 * Returns the voters of a group, the preferred leader first. The group's index, read as a number in a mixed base,
 * selects a permutation of the voters. So among consecutive groups, each node ranks first equally often; among those
 * groups, each other node ranks second equally often, and so on. A hash would do for thousands of groups, but could
 * easily put three groups on one of three nodes.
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
 * Picks a leader for each group among its voters, so that the nodes lead as equal numbers of groups as possible. The
 * result is empty if all groups have the same voters. `groups` must be in order of index.
 *
 * Each group starts with its first voter according to `inRank`. Then the busiest node passes a group on, along the
 * shortest chain of nodes that ends at a node with at least two groups fewer. This repeats until there is no such chain
 * (an optimal semi-matching). The searches visit nodes and not groups, to be quick, since nodes run this on their main
 * thread.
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
  /**
   * For each other node, the groups that this node was given and that the other node could lead too. A list may still
   * contain groups that this node has passed on since.
   */
  readonly offers: Map<Share, VotedGroup[]>;
}
