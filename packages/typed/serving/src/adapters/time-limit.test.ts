import { expect, test } from '@jest/globals';
import { TIMED_OUT, TimeLimit } from './time-limit.ts';

/** Lets time pass without using the CPU, as a pause of the process does. */
const pause = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test('a pause does not count against the limit, even after the function has done some work', () => {
  let runs = 0;
  const result = new TimeLimit().run(500, () => {
    for (const endMs = performance.now() + 50; performance.now() < endMs;);
    if (++runs === 1) pause(700);
    return 'done';
  });
  expect(result).toBe('done');
});

test.each([
  ['computes', () => {}],
  ['waits', () => pause(1_000)],
])('a function that %s for ever is stopped', (_, step) => {
  const result = new TimeLimit().run(50, () => {
    for (;;) step();
  });
  expect(result).toBe(TIMED_OUT);
});
