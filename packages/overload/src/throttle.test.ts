import { expect, test } from '@jest/globals';
import { Throttle } from './throttle.ts';

/** A stage that has answered a call every 10 ms for a second. All of them entered at the time 0. */
const busy = (timeoutMs = 1400) => {
  const throttle = new Throttle();
  for (let count = 1; count <= 100; count++)
    throttle.answered({ startMs: 0, timeoutMs }, { enteredMs: 0, count }, 10 * count);
  return throttle;
};

test('while the queue is overloaded, the limit is about the work of an eighth of a second, and is forgotten later', () => {
  expect([1000, 10_000].map((nowMs) => busy().limit(nowMs))).toEqual([27, 64]);
});

test('while callers get their answers with time to spare, the limit is about the work of a second', () => {
  const throttle = busy(2000);
  expect([throttle.isOverloaded, throttle.limit(1000)]).toEqual([false, 114]);
});

test('a fixed delay does not lower the limit, however long it is', () => {
  const throttle = new Throttle();
  const call = { startMs: 0, timeoutMs: 10_000 };
  for (let count = 1; count <= 64; count++) throttle.answered(call, { enteredMs: 0, count }, 3000);
  expect(throttle.limit(3000)).toBeGreaterThan(128);
  // Only a call that could not wait for further rounds may exceed the limit.
  expect([call, { ...call, timeoutMs: 60_000 }].map((each) => throttle.admits(each, 1000, 3000))).toEqual([
    true,
    false,
  ]);
});

test('a call is late only for its own time, and only while the queue is overloaded', () => {
  const call = { startMs: 0, timeoutMs: 9000 };
  expect([6000, 8000].map((nowMs) => busy().isLate(call, nowMs))).toEqual([false, true]);
  expect(busy(60_000).isLate(call, 8000)).toBe(false);
  const relaxed = busy();
  relaxed.relax(0, 1000);
  expect(relaxed.isLate(call, 8000)).toBe(false);
});

test('a pause is no overload, neither while it lasts nor after it', () => {
  const throttle = new Throttle();
  const call = { startMs: 0, timeoutMs: 2000 };
  expect(throttle.isMoving(call, 1800)).toBe(false);
  for (let count = 1; count <= 100; count++) throttle.answered(call, { enteredMs: 0, count }, 1800 + count);
  expect(throttle.isLate(call, 1900)).toBe(false);
});

test('callers that leave affect only those without a timeout, and only if they leave one after the other', () => {
  const late = (throttle: Throttle) =>
    [true, false].map((mayLeave) => throttle.isLate({ startMs: 0, timeoutMs: 60_000, mayLeave }, 1100));
  const [together, inTurn] = [busy(60_000), busy(60_000)];
  for (let at = 0; at < 8; at++) {
    together.left({ startMs: 0, timeoutMs: 60_000 }, 1000);
    inTurn.left({ startMs: 0, timeoutMs: 60_000 }, 1000 + at);
  }
  expect([...late(together), ...late(inTurn)]).toEqual([false, false, true, false]);
  inTurn.relax(0, 1100);
  expect(late(inTurn)).toEqual([false, false]);
});

test('a refusal halves the limit once for all calls that were under way', () => {
  const throttle = busy(2000);
  for (const count of [100, 101, 102]) throttle.refused({ enteredMs: 900, count }, 1000);
  expect([throttle.isOverloaded, throttle.limit(1000)]).toEqual([true, 50]);
});

test('soon after a refusal, a long delay lowers the limit; later it counts as a longer route', () => {
  const limitAfterRoundAt = (enteredMs) => {
    const throttle = busy(2000);
    throttle.refused({ enteredMs: 900, count: 100 }, 1000);
    for (let count = 1; count <= 50; count++)
      throttle.answered({ startMs: enteredMs, timeoutMs: 2000 }, { enteredMs, count }, enteredMs + 900);
    return throttle.limit(enteredMs + 900);
  };
  expect(limitAfterRoundAt(1000)).toBeLessThan(50);
  expect(limitAfterRoundAt(3000)).toBeGreaterThan(100);
});

test('a caller whose very first call is refused still measures its route', () => {
  const throttle = new Throttle();
  throttle.refused({ enteredMs: 0, count: 1 }, 400);
  for (let count = 1; count <= 50; count++)
    throttle.answered({ startMs: 400, timeoutMs: 60_000 }, { enteredMs: 400, count }, 800);
  expect(throttle.limit(800)).toBeGreaterThan(100);
});
