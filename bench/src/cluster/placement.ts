/** Which node should lead which group in a measured cluster. */

/**
 * In place of a node's id: the default options, and each of the three nodes leads every third group. Elections spread
 * the leaders evenly only if the nodes start at the same moment, and two clusters that differ in that cannot be compared.
 */
export const SPREAD = 0;

export const leaderOf = (leader: number, groupIdx: number): number =>
  leader === SPREAD ? (groupIdx % 3) + 1 : leader;

/** Who leads, by the end of a row's name. Without one, a single group is asked at its leader. */
export const placementsOf = (groups: number): { suffix: string; leader: number }[] => [
  { suffix: '', leader: groups === 1 ? 1 : SPREAD },
  ...(groups === 1 ? [] : [{ suffix: '/near', leader: 1 }]),
  { suffix: '/far', leader: 2 },
];
