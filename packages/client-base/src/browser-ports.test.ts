import { afterEach, expect, jest, test } from '@jest/globals';
import { browserPorts } from './browser-ports.ts';

afterEach(() => {
  jest.restoreAllMocks();
  Reflect.deleteProperty(globalThis, 'document');
});

/** Counts the nesting of timers as the HTML standard does: a task and its microtasks have the level of its timer. */
const countNesting = () => {
  const seen = { level: 0, deepest: 0 };
  const { setTimeout: real } = globalThis;
  jest.spyOn(globalThis, 'setTimeout').mockImplementation(((callback, delayMs) => {
    const level = seen.level + 1;
    seen.deepest = Math.max(seen.deepest, level);
    return real(() => {
      seen.level = level;
      callback();
      queueMicrotask(() => process.nextTick(() => (seen.level = 0)));
    }, delayMs);
  }) as never);
  return seen;
};

test.each([
  [false, 8],
  [true, 1],
])('the timers of a tab whose hidden is %s are nested %i deep', async (hidden, deepest) => {
  Object.assign(globalThis, { document: { hidden } });
  const { clock } = browserPorts(undefined);
  const seen = countNesting();
  const cancelled = jest.fn();
  clock.setTimer(0, cancelled).cancel();
  for (let count = 0; count < 8; count++)
    await new Promise<void>((resolve) => void clock.setTimer(1, resolve));
  expect(seen.deepest).toBe(deepest);
  expect(cancelled).not.toHaveBeenCalled();
});
