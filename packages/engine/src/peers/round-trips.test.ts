import { expect, test } from '@jest/globals';
import { RoundTrips } from './round-trips.ts';

/** One heartbeat to node 2 every 100 ms, with an election timeout of a second. */
const rig = () => {
  const roundTrips = new RoundTrips({ observe: () => {} }, { electionTimeoutMs: 1_000 });
  let [seq, nowMs] = [0, 0];
  const answer = (roundTripMs: number, forMs = 100): void => {
    for (const endMs = nowMs + forMs; nowMs < endMs; nowMs += 100) {
      roundTrips.sent(2, ++seq, nowMs - roundTripMs);
      roundTrips.answered(2, seq, nowMs);
    }
  };
  const verdicts = () => ({ is: roundTrips.isLate(2, 0), was: roundTrips.wasLate(2, nowMs) });
  return { roundTrips, answer, verdicts };
};

test.each([
  [2, 250, false],
  [2, 260, true],
  [400, 840, false],
  [400, 860, true],
])('on a route of %d ms, an answer after %d ms is late: %s', (shortestMs, tookMs, isLate) => {
  const { roundTrips, answer } = rig();
  answer(shortestMs);
  expect(roundTrips.isLate(2, tookMs)).toBe(isLate);
  answer(tookMs);
  expect(roundTrips.isLate(2, 0)).toBe(isLate);
});

test('nothing is late before the first answer', () => {
  expect(rig().roundTrips.isLate(2, 5_000)).toBe(false);
});

test('a late answer is remembered for an election timeout', () => {
  const { answer, verdicts } = rig();
  answer(2);
  answer(400);
  answer(2, 800);
  expect(verdicts()).toEqual({ is: false, was: true });
  answer(2, 200);
  expect(verdicts()).toEqual({ is: false, was: false });
});

test('a route has become longer only if no answer comes in time for ten election timeouts', () => {
  const { answer, verdicts } = rig();
  for (let round = 0; round < 3; round++) {
    answer(2);
    answer(400, 9_000);
    expect(verdicts().is).toBe(true);
  }
  answer(400, 3_000);
  expect(verdicts()).toEqual({ is: false, was: false });
});
