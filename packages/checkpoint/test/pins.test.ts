/** Tests which checkpoints count as being read. */

import { expect, test } from '@jest/globals';
import { Pins } from '../src/store/pins.ts';

test('a checkpoint is pinned until everybody has released it, and nothing of it is kept after that', () => {
  const pins = new Pins<{ readonly id: string }>();
  let released = 0;
  const add = (id: string) => pins.add({ id }, () => released++);
  const [one, two, other] = [add('a'), add('a'), add('b')];
  one.release();
  one.release();
  expect([pins.has('a'), pins.has('b'), pins.has('c'), released]).toEqual([true, true, false, 1]);
  two.release();
  other.release();
  expect([pins.has('a'), pins.size, released]).toEqual([false, 0, 3]);
});
