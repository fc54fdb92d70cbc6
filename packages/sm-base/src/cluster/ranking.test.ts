import { describe, expect, test } from '@jest/globals';
import { inRank, preferredLeaders } from './ranking.ts';

const share = (groupCount: number, firstOf: (groupIdx: number) => number | undefined): number[] => {
  const counts = new Map<number, number>();
  for (let groupIdx = 0; groupIdx < groupCount; groupIdx++) {
    const first = firstOf(groupIdx) ?? 0;
    counts.set(first, (counts.get(first) ?? 0) + 1);
  }
  return [...counts.values()];
};

describe('ranking', () => {
  test.each([3, 5, 7])('groups are spread evenly over %i nodes, also when one of them is gone', (count) => {
    const voters = Array.from({ length: count }, (_, at) => 10 * (at + 1));
    const groupCount = count * (count - 1) * 4;
    expect(share(groupCount, (groupIdx) => inRank(groupIdx, voters)[0])).toEqual(
      voters.map(() => groupCount / count),
    );
    const left = (groupIdx: number): number | undefined =>
      inRank(groupIdx, voters).filter((nodeId) => nodeId !== 20)[0];
    expect(share(groupCount, left)).toEqual(voters.slice(1).map(() => groupCount / (count - 1)));
  });

  test('three groups have three leaders, whatever the order of the voters', () => {
    expect([0, 1, 2].map((groupIdx) => inRank(groupIdx, [3, 1, 2])[0])).toEqual([1, 2, 3]);
    expect(inRank(65_535, [2, 3, 1])).toEqual(inRank(65_535, [1, 2, 3]));
    expect(inRank(7, [])).toEqual([]);
  });
});

describe('preferred leaders', () => {
  const groupsOf = (count: number, votersOf: (groupIdx: number) => number[]) =>
    Array.from({ length: count }, (_, groupIdx) => ({ groupIdx, voters: votersOf(groupIdx) }));

  test('there are none if all groups have the same voters', () => {
    const groups = [0, 3, 6, 9].map((groupIdx) => ({ groupIdx, voters: inRank(groupIdx, [4, 5, 6]) }));
    expect(preferredLeaders(groups).size).toBe(0);
  });

  test.each([
    ['three sets of voters in turn', 36, 9, (at: number) => [1, 2, 3].map((id) => id + 3 * (at % 3))],
    ['a ring', 60, 30, (at: number) => [0, 1, 2].map((step) => ((at + step) % 30) + 1)],
    ['many groups', 12_000, 120, (at: number) => [0, 1, 7].map((step) => ((at + step) % 120) + 1)],
  ])('the shares are equal with %s', (_what, groupCount, nodes, votersOf) => {
    const groups = groupsOf(groupCount, votersOf);
    const leaders = preferredLeaders(groups);
    expect(share(groupCount, (groupIdx) => leaders.get(groupIdx))).toEqual(
      Array(nodes).fill(groupCount / nodes),
    );
    expect(groups.every(({ groupIdx, voters }) => voters.includes(leaders.get(groupIdx)!))).toBe(true);
    expect(preferredLeaders(groupsOf(groupCount, (at) => votersOf(at).toReversed()))).toEqual(leaders);
  });
});
