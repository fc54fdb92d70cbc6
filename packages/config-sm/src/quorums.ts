/**
 * The quorums of a configuration as data, to show them to users before a change, and to compare them. The core counts
 * votes with its own code (`quorumSystem`). A test compares the two.
 */

import { voterIds, type Sides } from './members.ts';

/**
 * The voters of one side of a configuration, and how many of them are a majority. A joint configuration has two sides,
 * and needs a majority of each.
 */
export interface SideQuorum {
  readonly voters: readonly number[];
  readonly needed: number;
}

export const sidesOf = ({ members, outgoing }: Sides): SideQuorum[] =>
  [members, ...(outgoing === undefined ? [] : [outgoing])].map((side) => {
    const voters = voterIds(side).toSorted((a, b) => a - b);
    return { voters, needed: Math.floor(voters.length / 2) + 1 };
  });

export const isMet = (sides: readonly SideQuorum[], nodes: ReadonlySet<number>): boolean =>
  sides.every(({ voters, needed }) => voters.filter((nodeId) => nodes.has(nodeId)).length >= needed);

/**
 * Whether each quorum of `before` shares a voter with each quorum of `after`. The test is conservative: it only looks
 * for one side of each configuration such that their majorities always intersect. Quorums of joint configurations may
 * intersect without such a pair, but no step relies on that.
 */
export const quorumsMeet = (before: Sides, after: Sides): boolean =>
  sidesOf(before).some((old) => sidesOf(after).some((next) => majoritiesMeet(old, next)));

/**
 * Whether a majority of `a` and a majority of `b` always share a voter. They do if there are too few voters to form
 * both majorities without a common voter.
 */
const majoritiesMeet = (a: SideQuorum, b: SideQuorum): boolean => {
  const onlyA = a.voters.filter((nodeId) => !b.voters.includes(nodeId)).length;
  const onlyB = b.voters.filter((nodeId) => !a.voters.includes(nodeId)).length;
  const shared = a.voters.length - onlyA;
  // Each majority first uses its exclusive voters, and takes the rest from the shared voters. They overlap if they need
  // more shared voters than exist.
  return Math.max(0, a.needed - onlyA) + Math.max(0, b.needed - onlyB) > shared;
};
