import { expect, test } from '@jest/globals';
import { setImmediate as turn } from 'node:timers/promises';

import { EndOfTurn } from './end-of-turn.ts';

const tick = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

test('passes on the first items of a turn at once, and later ones at its end', async () => {
  const passed: (readonly number[])[] = [];
  const items = new EndOfTurn<number>((some) => passed.push(some));
  items.add(1);
  items.add(2);
  await tick();
  items.add(3);
  await tick();
  expect(passed).toEqual([[1, 2]]);
  await turn();
  expect(passed).toEqual([[1, 2], [3]]);
});
