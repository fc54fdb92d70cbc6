import { expect, test } from '@jest/globals';
import { SeenTime } from './seen-time.ts';

test('a client keeps the highest time, but not for ever one from a wrong clock', () => {
  const seen = new SeenTime();
  const after = (ms, nowMs) => (seen.note(ms, nowMs), seen.ms);
  expect([after(500, 0), after(400, 1), after(0, 2), after(1e9, 3)]).toEqual([500, 500, 500, 1e9]);
  expect([after(600, 60_000), after(700, 60_004)]).toEqual([1e9, 700]);
});
