import { expect, test } from '@jest/globals';
import { tableOf } from './table.ts';
import type { Sample } from './sample.ts';
import { exitCodeOf, lineOf, worstFirst, type Measured } from './verdict.ts';

const MiB = 2 ** 20;

const sampleOf = (items: number, changes: Partial<Sample> = {}): Sample => ({
  items,
  elapsedMs: items,
  cpuMs: items / 2,
  pauseMs: 10,
  cpuPauseMs: 5,
  keptBytes: 0,
  peakBytes: 0,
  ...changes,
});

const rowOf = (changes: Partial<Measured> = {}): Measured => ({
  id: 'row',
  item: 'call',
  size: 100,
  isBackground: true,
  baseline: 'cp',
  usual: [sampleOf(100)],
  large: [sampleOf(1_000)],
  theirs: [sampleOf(1_000, { elapsedMs: 250 })],
  ...changes,
});

test('a line has the cost of an item at the large size, and one slow round does not change it', () => {
  const large = [1_500, 90_000, 1_400].map((elapsedMs) => sampleOf(1_000, { elapsedMs }));
  expect(lineOf(rowOf({ large }), 'elapsed')).toMatchObject({
    us: 1_500,
    cpuUs: 500,
    baselineUs: 250,
    ratio: 6,
    growth: 1.5,
    faults: [],
  });
});

test.each<[string, Partial<Sample>, Partial<Sample>, string[]]>([
  ['twice the time for an item', {}, { elapsedMs: 2_000 }, []],
  ['more than that', {}, { elapsedMs: 2_100 }, ['TIME GROWS']],
  ['the same work, which takes ten times as long in a larger state', {}, { items: 100 }, ['TIME GROWS']],
  ['linear memory', { keptBytes: 50 * MiB }, { keptBytes: 500 * MiB }, []],
  ['quadratic memory', { keptBytes: 2 * MiB }, { keptBytes: 200 * MiB }, ['MEMORY GROWS']],
  ['a quadratic peak', { peakBytes: 10 * MiB }, { peakBytes: 1_000 * MiB }, ['MEMORY GROWS']],
  ['memory that grows from noise', { keptBytes: 100 }, { keptBytes: MiB }, []],
  ['a pause of 100 ms', {}, { pauseMs: 100 }, []],
  ['a longer pause', {}, { pauseMs: 101 }, ['PAUSES']],
  ['a longer pause at the usual size', { pauseMs: 101 }, {}, ['PAUSES']],
])('the verdict on %s', (_, usual, large, faults) => {
  const line = lineOf(rowOf({ usual: [sampleOf(100, usual)], large: [sampleOf(1_000, large)] }), 'elapsed');
  expect(line.faults).toEqual(faults);
  expect([exitCodeOf([line], 0), exitCodeOf([line], 1)]).toEqual(faults.length > 0 ? [1, 1] : [0, 2]);
});

test('only background work is judged by its pauses', () => {
  const row = rowOf({ isBackground: false, large: [sampleOf(1_000, { pauseMs: 900 })] });
  expect(lineOf(row, 'elapsed')).toMatchObject({ pauseMs: 900, faults: [] });
});

test('by CPU time, the waits on a busy computer count for nothing', () => {
  const row = rowOf({ large: [sampleOf(1_000, { elapsedMs: 9_000, pauseMs: 900 })] });
  expect(lineOf(row, 'elapsed').faults).toEqual(['TIME GROWS', 'PAUSES']);
  expect(lineOf(row, 'cpu')).toMatchObject({ ratio: 1, growth: 1, pauseMs: 5, faults: [] });
});

test('the table has the worst ratio first, and rows without a baseline last', () => {
  const rows = [
    rowOf({ id: 'alone', baseline: '', theirs: [] }),
    rowOf({ id: 'ahead', theirs: [sampleOf(1_000, { elapsedMs: 2_000 })] }),
    rowOf({ id: 'worst', large: [sampleOf(1_000, { elapsedMs: 5_000 })] }),
    rowOf({ id: 'behind' }),
  ];
  const [head = [], , ...lines] = tableOf(worstFirst(rows.map((row) => lineOf(row, 'elapsed'))), true)
    .split('\n')
    .map((line) => line.split('|').map((cell) => cell.trim()));
  expect(lines.map((cells) => ['row', 'ratio', 'verdict'].map((name) => cells[head.indexOf(name)]))).toEqual([
    ['worst', '20', 'TIME GROWS'],
    ['behind', '4', ''],
    ['ahead', '0.5', ''],
    ['alone', '', ''],
  ]);
});
