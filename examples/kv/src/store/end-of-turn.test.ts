import { expect, test } from '@jest/globals';
import { setImmediate as turn } from 'node:timers/promises';

import { EndOfTurn } from './end-of-turn.ts';

const tick = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

test.each([
  [false, [], [[1, 2, 3]]],
  [true, [[1, 2]], [[1, 2], [3]]],
])('eager %s: passes on %j within the turn, and %j in all', async (eager, within, all) => {
  const passed: (readonly number[])[] = [];
  const items = new EndOfTurn<number>((some) => passed.push(some), { eager });
  items.add(1);
  items.add(2);
  await tick();
  items.add(3);
  await tick();
  expect(passed).toEqual(within);
  await turn();
  expect(passed).toEqual(all);
});
