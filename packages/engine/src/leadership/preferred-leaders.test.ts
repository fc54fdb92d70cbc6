import { expect, test } from '@jest/globals';
import { PreferredLeaders } from './preferred-leaders.ts';

const listed = (groupIdx: number, voters: number[]) => ({
  groupIdx,
  state: 'live',
  members: voters.map((nodeId) => ({ nodeId, role: 'voter' })),
});

/** Sets up two groups. In both, node 1 comes first in the group's own order of the voters. */
const setUp = (clusterVersion: number) => {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs };
  const zero = { clusterVersion, executor: { isStalled: false } };
  const groups = [listed(0, [1, 2, 3]), listed(2, [1, 2])];
  const options = { tuning: { balanceAfterMs: 1_000 } };
  const preferred = new PreferredLeaders({ clock, options }, { group0: () => zero, list: () => groups });
  preferred.directoryChanged();
  return { preferred, zero, groups, updateIn: (ms: number) => preferred.update((nowMs += ms)) };
};

test('nobody is preferred until the upgrade from 0.11.0 is finished', () => {
  const { preferred, zero, updateIn } = setUp(1);
  expect([updateIn(5_000), preferred.of(2), preferred.mayBeStale(2)]).toEqual([[], 0, false]);
  zero.clusterVersion = 2;
  expect([updateIn(5_000), preferred.of(0), preferred.of(2)]).toEqual([[0, 2], 1, 2]);
});

test('the result may be stale while the directory changes, or group 0 is stalled', () => {
  const { preferred, zero, groups, updateIn } = setUp(2);
  expect(updateIn(0)).toEqual([0, 2]);
  groups[1] = listed(2, [3]);
  preferred.directoryChanged();
  expect([updateIn(999), preferred.mayBeStale(2)]).toEqual([[], true]);
  expect([updateIn(1), preferred.of(2), preferred.mayBeStale(2)]).toEqual([[2], 3, false]);
  zero.executor.isStalled = true;
  expect(preferred.mayBeStale(2)).toBe(true);
});

test('while the directory keeps changing, a choice counts once it has held for long', () => {
  const { preferred, groups, updateIn } = setUp(2);
  const changeFor = (ms: number): void => {
    for (let left = ms; left > 0; left -= 500) {
      preferred.directoryChanged();
      updateIn(500);
    }
  };
  changeFor(12_000);
  expect(preferred.mayBeStale(2)).toBe(true);
  groups[1] = listed(2, [3]);
  changeFor(1_000);
  expect([preferred.of(2), preferred.mayBeStale(2), preferred.mayBeStale(0)]).toEqual([3, true, false]);
  changeFor(12_000);
  expect(preferred.mayBeStale(2)).toBe(false);
});

test('a group with a voter outside group 0 keeps its own order', () => {
  const { preferred, groups, updateIn } = setUp(2);
  groups.push(listed(4, [1, 4]));
  updateIn(0);
  expect([preferred.of(2), preferred.of(4)]).toEqual([2, 0]);
});
