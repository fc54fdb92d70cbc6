/** The time limit of key functions on real time, where calls share it. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { TimeLimit } from '../../src/adapters/time-limit.ts';

afterEach(async () => {
  jest.restoreAllMocks();
  await closeAll();
});

const keyOf = (number: number): string => {
  if (number === 70) for (;;);
  if (number === 80) throw new RangeError('invalid');
  return 'one key';
};

class Numbers extends StrictMachine {
  static smId = 1;
  static groups = 1;
  state = { all: [] };
  add = this.command(unchecked(), (number) => void this.state.all.push(number), {
    key: (number) => keyOf(number),
  });
  all = this.view(() => this.state.all);
}

test.each([
  ['without a key', {}],
  ['with a key', { key: 'one key' }],
])('commands %s share a time limit, keep their order, and fail only for their own key', async (_, where) => {
  const node = await runAlone({ stateMachines: () => [new Numbers()], logger: { log() {} } });
  const numbers = node.machine(Numbers, where);
  await numbers.add(0);
  const { setTimeout } = globalThis;
  const limits = jest.spyOn(TimeLimit.prototype, 'run');
  const given = Array.from({ length: 100 }, (_item, at) => at + 1);
  const ends = await Promise.allSettled(given.map((number) => numbers.add(number, { timeoutMs: 60_000 })));
  const failed = ends.flatMap((end, at) => (end.status === 'rejected' ? [[given[at], end.reason.code]] : []));
  expect(failed).toEqual([
    [70, 'KEY_FAILED'],
    [80, 'KEY_FAILED'],
  ]);
  expect(limits.mock.calls.length).toBeLessThan(25);
  // The function that was stopped has left no replaced global behind.
  expect(globalThis.setTimeout).toBe(setTimeout);
  const kept = given.filter((number) => number !== 70 && number !== 80);
  expect(await node.machine(Numbers, { key: 'one key' }).all()).toEqual([0, ...kept]);
});

test('only an input for which the function has not yet returned gets the time limit', async () => {
  const node = await runAlone({ stateMachines: () => [new Numbers()], logger: { log() {} } });
  const numbers = node.machine(Numbers);
  await numbers.add(0);
  const limits = jest.spyOn(TimeLimit.prototype, 'run');
  for (const number of [1, 1, 2, 1]) await numbers.add(number);
  expect(limits).toHaveBeenCalledTimes(2);
  for (const _ of [1, 2]) await expect(numbers.add(70)).rejects.toMatchObject({ code: 'KEY_FAILED' });
});
