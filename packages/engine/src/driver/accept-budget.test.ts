import { expect, test } from '@jest/globals';
import { AcceptBudget } from './accept-budget.ts';

const lagging = () => ({ view: { chosenUpTo: 0 }, isStopped: false });

test('one group may use the whole budget, but several share it', () => {
  const budget = new AcceptBudget(100);
  const [first, second] = [lagging(), lagging()];
  expect([budget.admits(first, 50, 30), budget.admits(first, 51, 70)]).toEqual([true, true]);
  expect([budget.admits(second, 50, 31), budget.admits(second, 50, 30)]).toEqual([false, true]);
  expect(budget.admits(first, 52, 71)).toBe(false);
});

test('a share is free when the log has reached all its instances, or the group has stopped', () => {
  const budget = new AcceptBudget(100);
  const [first, second] = [lagging(), lagging()];
  budget.admits(first, 60, 50);
  budget.admits(first, 50, 100);
  first.view.chosenUpTo = 59;
  expect(budget.admits(second, 50, 100)).toBe(false);
  first.view.chosenUpTo = 60;
  expect(budget.admits(second, 50, 100)).toBe(true);
  second.isStopped = true;
  expect(budget.admits(first, 200, 100)).toBe(true);
});
