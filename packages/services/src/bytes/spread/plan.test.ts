import { expect, test } from '@jest/globals';
import { planSpread, type SlotUse } from './plan.ts';

const slotsOf = (first: number, useOf: (slot: number) => Partial<SlotUse> | false = () => ({})): SlotUse[] =>
  Array.from({ length: first * 256 }, (_, slot) => ({
    owner: slot % first,
    bytes: 0,
    calls: 0,
    isFixed: false,
    ...useOf(slot),
  }));

const after = (slots: readonly SlotUse[], moves: ReturnType<typeof planSpread>): SlotUse[] => {
  const moved = [...slots];
  for (const { slot, to } of moves) moved[slot] = { ...moved[slot], owner: to };
  return moved;
};

const sharesOf = (slots: readonly SlotUse[], groups: number, of?: 'bytes' | 'calls'): number[] =>
  Array.from({ length: groups }, (_, at) =>
    slots.reduce((sum, each) => sum + (each.owner === at ? (of ? each[of] : 1) : 0), 0),
  );

const rangeOf = (shares: readonly number[]): number => Math.max(...shares) - Math.min(...shares);

/** Numbers from 0 to 1 that are the same in every run. */
const randomOf = (seed: number) => (): number => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;

test.each([
  [4, [16]],
  [4, [5, 7, 16]],
  [3, [8, 4]],
  [1, [256]],
])('from %i groups to %j, empty slots get equal shares, and none moves without need', (first, steps) => {
  let slots = slotsOf(first);
  for (const groups of steps) {
    const plan = planSpread(slots, groups);
    const [before, counts] = [sharesOf(slots, groups), sharesOf(after(slots, plan), groups)];
    expect(rangeOf(counts)).toBeLessThanOrEqual(1);
    expect(counts.reduce((a, b) => a + b)).toBe(slots.length);
    expect(plan).toHaveLength(counts.reduce((sum, count, at) => sum + Math.max(0, count - before[at]), 0));
    const half = plan.length >> 1;
    expect(planSpread(after(slots, plan.slice(0, half)), groups)).toHaveLength(plan.length - half);
    slots = after(slots, plan);
    expect(planSpread(slots, groups)).toEqual([]);
  }
});

test('sixteen tenants that began in one group end with two in each, and the counts are equal, too', () => {
  const slots = slotsOf(4, (slot) => slot % 8 === 0 && slot < 128 && { bytes: 1_000 });
  const spread = after(slots, planSpread(slots, 8));
  expect([sharesOf(spread, 8, 'bytes'), sharesOf(spread, 8)]).toEqual([
    Array(8).fill(2_000),
    Array(8).fill(128),
  ]);
});

test('a huge slot stays, and has its group to itself', () => {
  const slots = slotsOf(2, (slot) => ({ bytes: slot === 6 ? 1e9 : 1_000 }));
  const [own, ...others] = sharesOf(after(slots, planSpread(slots, 4)), 4, 'bytes');
  expect(own).toBe(1e9);
  expect(rangeOf(others)).toBeLessThanOrEqual(1_000);
});

test('each group gets its share of the large slots, and of the busy ones', () => {
  const slots = slotsOf(1, (slot) => (slot < 8 ? { bytes: 1e6 } : slot < 16 && { bytes: 1, calls: 500 }));
  const spread = after(slots, planSpread(slots, 4));
  expect([sharesOf(spread, 4, 'bytes'), sharesOf(spread, 4, 'calls')]).toEqual([
    Array(4).fill(2_000_002),
    Array(4).fill(1_000),
  ]);
});

test('a fixed slot stays, even outside the groups, and other slots make room for it', () => {
  const slots = slotsOf(1, (slot) =>
    slot === 0
      ? { bytes: 100, isFixed: true, owner: 1 }
      : slot === 1
        ? { bytes: 1, isFixed: true, owner: 5 }
        : { bytes: 1 },
  );
  const plan = planSpread(slots, 2);
  expect(plan.filter(({ slot }) => slot < 2)).toEqual([]);
  expect(sharesOf(after(slots, plan), 2, 'bytes')).toEqual([177, 177]);
});

test.each([1, 2, 3, 4, 5])(
  'seed %i: a spread moves about what it must, and the next one ignores the noise of its sample',
  (seed) => {
    const random = randomOf(seed);
    const sample = (slots: readonly SlotUse[]): SlotUse[] =>
      slots.map((each) => ({ ...each, calls: Math.floor(random() * 8) }));
    let slots = slotsOf(4, () => ({ bytes: Math.ceil(1e4 / (0.05 + random())) }));
    for (const [groups, movedShare] of [
      [8, 1 / 2],
      [9, 1 / 9],
      [4, 5 / 9],
    ]) {
      const plan = planSpread(sample(slots), groups);
      const all = slots.reduce((sum, { bytes }) => sum + bytes, 0);
      expect(plan.reduce((sum, { slot }) => sum + slots[slot].bytes, 0) / all).toBeLessThan(1.3 * movedShare);
      slots = after(slots, plan);
      expect(rangeOf(sharesOf(slots, groups, 'bytes')) / (all / groups)).toBeLessThan(0.25);
      expect(planSpread(sample(slots), groups)).toEqual([]);
    }
  },
);
