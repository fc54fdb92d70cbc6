import { expect, test } from '@jest/globals';
import { cellsOf, describe, layoutOf, moved } from './cells.ts';

const cells = cellsOf({
  ranges: [
    [0, 3],
    [70, 2],
  ],
  conditions: '+x++-',
  masters: [1, 0, 2, 3, 3],
  lags: [0, 0, 0, 1200, 0],
});

test('each cell says what its colour means', () => {
  expect(cells.map(describe)).toEqual([
    'Group 0: master is node 1',
    'Group 1: no master',
    'Group 2: master is node 2',
    'Group 70: master is node 3, a member is 1,200 instances behind',
    'Group 71: master is node 3, not running on this node',
  ]);
});

test('a stall on all voters, full disks and a new group have words of their own', () => {
  const grid = { ranges: [[0, 3]], conditions: 'sfn', masters: [0, 2, 0], lags: [0, 0, 0] };
  expect(cellsOf(grid).map(describe)).toEqual([
    'Group 0: stalled on all voters',
    'Group 1: master is node 2, disks full, commands refused',
    'Group 2: being created',
  ]);
});

test('keys stay within the grid, and N goes round the groups in trouble', () => {
  const keys = ['ArrowLeft', 'ArrowRight', 'ArrowUp', 'ArrowDown', 'End', 'Tab'];
  expect(keys.map((key) => moved(key, 0, cells, 3))).toEqual([0, 1, 0, 3, 4, undefined]);
  expect([0, 1, 3, 4].map((at) => moved('n', at, cells, 3))).toEqual([1, 3, 4, 1]);
});

test.each([1, 16, 10_000, 65_536])('%i cells fit into any width', (count) => {
  for (const width of [300, 1000]) {
    const { pitch, columns, height } = layoutOf(count, width);
    expect(columns * pitch).toBeLessThanOrEqual(width);
    expect((height / pitch) * columns).toBeGreaterThanOrEqual(count);
  }
});
