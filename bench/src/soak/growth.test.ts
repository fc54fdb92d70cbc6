import { expect, test } from '@jest/globals';
import { growthOf } from './growth.ts';

const leaksOf = (valueAt: (sample: number) => number, varied = 'heap') => {
  const steady = { heap: 50, resident: 300, descriptors: 40, timers: 9, disk: 100, archive: 2 };
  const samples = Array.from({ length: 30 }, (_, at) => ({ ...steady, [varied]: valueAt(at) }));
  return growthOf(samples).flatMap(({ figure, isLeak }) => (isLeak ? figure : []));
};

test('a floor that keeps rising is a leak, also under large swings', () => {
  expect(leaksOf((at) => 50 + 4 * at + 100 * (at % 4))).toEqual(['heap']);
});

test('warming up, swings and a late peak are no leak', () => {
  expect(leaksOf((at) => 10 * Math.min(at, 9) + 100 * (at % 4) + (at > 26 ? 500 : 0))).toEqual([]);
});

test('an archive that fills up late is no leak, unless it goes on growing', () => {
  expect(leaksOf((at) => (at < 15 ? 0 : 3), 'archive')).toEqual([]);
  expect(leaksOf((at) => Math.max(0, at - 15), 'archive')).toEqual(['archive']);
});
