import { expect, test } from '@jest/globals';
import { growthOf } from './growth.ts';

const leaksOf = (heapAt: (sample: number) => number) => {
  const steady = { resident: 300, descriptors: 40, timers: 9, disk: 100, archive: 2 };
  const samples = Array.from({ length: 30 }, (_, at) => ({ ...steady, heap: heapAt(at) }));
  return growthOf(samples).flatMap(({ figure, isLeak }) => (isLeak ? figure : []));
};

test('a floor that keeps rising is a leak, also under large swings', () => {
  expect(leaksOf((at) => 50 + 4 * at + 100 * (at % 4))).toEqual(['heap']);
});

test('warming up, swings and a late peak are no leak', () => {
  expect(leaksOf((at) => 10 * Math.min(at, 9) + 100 * (at % 4) + (at > 26 ? 500 : 0))).toEqual([]);
});
