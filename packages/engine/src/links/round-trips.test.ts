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
  const verdicts = () => ({ is: roundTrips.isLate(2, 0), often: roundTrips.isOftenLate(2) });
  return { roundTrips, answer, verdicts };
};

test.each([
  [2, 120, false],
  [2, 130, true],
  [400, 520, false],
  [400, 530, true],
])('on a route of %d ms, an answer after %d ms is late: %s', (shortestMs, tookMs, isLate) => {
  const { roundTrips, answer } = rig();
  answer(shortestMs);
  expect(roundTrips.isLate(2, 2 * tookMs)).toBe(isLate);
  answer(tookMs);
  expect(roundTrips.isLate(2, 0)).toBe(isLate);
});

test('nothing is late before the first answer', () => {
  expect(rig().roundTrips.isLate(2, 5_000)).toBe(false);
});

test('a short pause of the peer does not make its answers often late, and a long one is soon forgotten', () => {
  const { answer, verdicts } = rig();
  answer(2);
  answer(400, 300);
  expect(verdicts()).toEqual({ is: true, often: false });
  answer(400, 3_000);
  answer(2, 800);
  expect(verdicts()).toEqual({ is: false, often: true });
  answer(2, 400);
  expect(verdicts()).toEqual({ is: false, often: false });
});

test('a route has become longer only if no answer comes in time for 22 election timeouts', () => {
  const { answer, verdicts } = rig();
  for (let round = 0; round < 3; round++) {
    answer(2);
    answer(400, 21_000);
    expect(verdicts().is).toBe(true);
  }
  answer(400, 3_000);
  expect(verdicts()).toEqual({ is: false, often: false });
});
