import { expect, test } from '@jest/globals';
import { CallCosts } from './call-costs.ts';

const run = (costs: CallCosts, laneId: string, cost: number) => {
  const lane = costs.entered(laneId, 1);
  costs.left(lane, 1);
  costs.measured(lane, cost, 1);
};

test("a cheap lane stays cheap beside slow calls that vary, and a new lane gets the others' cost", () => {
  const costs = new CallCosts();
  run(costs, 'cheap', 0);
  for (const cost of [0.1, 0.3, 0.1, 0.3, 0.3]) run(costs, 'slow', cost);
  expect(costs.of('cheap')).toBe(0);
  expect(Math.min(costs.of('slow'), costs.of('new'))).toBeGreaterThan(0.2);
});

test('if all operations become slow, a few calls show that for a thousand lanes', () => {
  const costs = new CallCosts();
  for (let id = 0; id < 1000; id++) run(costs, `${id}`, 0);
  for (let id = 0; id < 15; id++) run(costs, `${id}`, 0.2);
  expect(costs.of('999')).toBeGreaterThan(0.1);
});

test('the load follows the estimates of the calls that are already in flight', () => {
  const costs = new CallCosts();
  const [first, second] = [costs.entered('a', 10), costs.entered('b', 20)];
  expect(costs.load).toBe(0);
  costs.measured(first, 0.25, 1);
  expect(costs.load).toBeCloseTo(30 * 0.25);
  costs.measured(second, 0, 1);
  expect(costs.load).toBeCloseTo(10 * 0.25);
  costs.lower(first);
  costs.left(first, 2);
  expect(costs.load).toBeCloseTo(8 * 0.125);
});
