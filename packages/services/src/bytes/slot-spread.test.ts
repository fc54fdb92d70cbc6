import { expect, test } from '@jest/globals';
import { planSpread } from './slot-spread.ts';

const after = (owners: readonly number[], moves: ReturnType<typeof planSpread>): number[] => {
  const moved = [...owners];
  for (const { slot, to } of moves) moved[slot] = to;
  return moved;
};

test.each([
  [4, [16]],
  [4, [5, 7, 16]],
  [3, [8, 4]],
  [1, [256]],
])('from %i groups to %j, the shares are equal, and no slot moves without need', (first, steps) => {
  let owners = Array.from({ length: first * 256 }, (_, slot) => slot % first);
  for (const groups of steps) {
    const plan = planSpread(owners, groups);
    const countIn = (all: readonly number[]) =>
      Array.from({ length: groups }, (_, at) => all.filter((each) => each === at).length);
    const [before, counts] = [countIn(owners), countIn(after(owners, plan))];
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
    expect(counts.reduce((a, b) => a + b)).toBe(owners.length);
    expect(plan).toHaveLength(counts.reduce((sum, count, at) => sum + Math.max(0, count - before[at]), 0));
    const half = plan.length >> 1;
    expect(planSpread(after(owners, plan.slice(0, half)), groups)).toHaveLength(plan.length - half);
    owners = after(owners, plan);
    expect(planSpread(owners, groups)).toEqual([]);
  }
});
