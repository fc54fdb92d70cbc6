/**
 * The order in which voters should lead a group if their priorities are equal. Every node computes the same order. It
 * spreads the leaders of many groups evenly over the nodes, even when one node is gone.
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
