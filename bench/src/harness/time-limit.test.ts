import { expect, test } from '@jest/globals';
import { withinLimit } from './time-limit.ts';

test('work that never ends is given up at the limit', async () => {
  expect(await withinLimit(new Promise(() => {}), 1)).toMatch(/time is up/);
});

test('work that ends is complete, and work that fails says why', async () => {
  expect(await withinLimit(Promise.resolve(), 600_000)).toBeUndefined();
  expect(await withinLimit(Promise.reject(new Error('no disk')), undefined)).toMatch(/no disk/);
});
