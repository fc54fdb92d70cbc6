/** A model of a group, in steps of 1 ms, with a caller that always has further calls. */

import { expect, test } from '@jest/globals';
import type { Lane } from './admission-queue.ts';
import { ProposalWindow } from './proposal-window.ts';

const LIMITS = { overloadIntervalMs: 250, windowInstances: 32, batchCount: 256 };
const LANE: Lane = { id: 'a', order: 'kept' };
const [WARM_MS, END_MS] = [15_000, 25_000];

interface World {
  readonly roundTripMs?: number;
  /** How long a step with so many commands takes, and how many entries it may have. */
  readonly stepMs: (commands: number, nowMs: number) => number;
  readonly batchMax?: number;
  readonly commandsAt?: (nowMs: number) => number;
  /** Another node keeps one operation of this length in the log. */
  readonly othersMs?: number;
}

/** Returns the commands per second and the longest delay, once the window has settled. */
const play = ({ roundTripMs = 2, stepMs, batchMax = 1, commandsAt = () => 1, othersMs }: World) => {
  const window = new ProposalWindow(LIMITS, (enteredMs) => enteredMs + roundTripMs);
  const log = othersMs === undefined ? [] : [{ seq: 0, enteredMs: 0, weight: 0 }];
  let [step, endMs, seq, commands, delayMs] = [log.slice(0, 0), 0, 1, 0, 0];
  for (let nowMs = 0; nowMs < END_MS; nowMs++) {
    while (endMs <= nowMs) {
      if (step.length > 0) window.stepEnded(step.length, nowMs, true);
      for (const done of step.splice(0)) {
        if (done.seq === 0) log.push({ ...done, enteredMs: nowMs });
        else window.executed(done.seq, nowMs);
        if (nowMs < WARM_MS || done.seq === 0) continue;
        commands += done.weight;
        delayMs = Math.max(delayMs, nowMs - done.enteredMs);
      }
      while (step.length < batchMax && log[0]?.enteredMs + roundTripMs <= nowMs) step.push(log.shift());
      if (step.length === 0) break;
      const weight = step.reduce((sum, each) => sum + each.weight, 0);
      endMs = nowMs + (weight === 0 ? othersMs : stepMs(weight, nowMs));
    }
    // The bound stands for `maxPending`.
    for (const weight = commandsAt(nowMs); window.size < 1000; seq++) {
      if (!window.takes(LANE, 1, weight, Infinity, nowMs)) break;
      window.add({ startMs: nowMs, timeoutMs: 60_000, lane: LANE, weight }, seq, 1, 0, nowMs);
      log.push({ seq, enteredMs: nowMs, weight });
    }
  }
  return { rate: commands / ((END_MS - WARM_MS) / 1000), delayMs };
};

test.each([
  ['one command', () => 1],
  ['sixteen commands', () => 16],
  ['one and sixteen commands by turns', (nowMs: number) => (nowMs % 3_000 < 1_500 ? 1 : 16)],
])('a full window holds less than overloadIntervalMs of work, with entries of %s', (_, commandsAt) => {
  const { rate, delayMs } = play({ stepMs: (commands) => commands, commandsAt });
  expect(rate).toBeGreaterThan(990);
  expect(delayMs).toBeLessThan(250);
});

test.each([
  [2, 200],
  [150, 10],
  [290, 200],
  [600, 1],
])('with a round trip of %d ms and operations of %d ms, the executor never runs dry', (roundTripMs, ms) => {
  const { rate, delayMs } = play({ roundTripMs, stepMs: () => ms });
  expect(rate).toBeGreaterThan(0.98 * (1000 / ms));
  expect(delayMs).toBeLessThan(1.2 * (2 * roundTripMs + 3 * ms));
});

test.each([2, 150, 450])(
  'batches of 300 ms at any size become full, with a round trip of %d ms',
  (roundTripMs) => {
    expect(play({ roundTripMs, stepMs: () => 300, batchMax: 250 }).rate).toBeGreaterThan(800);
  },
);

test("another node's slow operations do not hold back cheap calls", () => {
  expect(play({ stepMs: () => 0, othersMs: 800 }).rate).toBeGreaterThan(1100);
});

test("beside another node's slow operations, a node gets at least half of the time", () => {
  expect(play({ stepMs: () => 10, othersMs: 200 }).rate).toBeGreaterThan(50);
});

test('the window follows when operations become slow, and when they become cheap', () => {
  expect(play({ stepMs: (_, nowMs) => (nowMs < 3000 ? 1 : 25) }).delayMs).toBeLessThan(250);
  expect(play({ roundTripMs: 150, stepMs: (_, nowMs) => (nowMs < 14_000 ? 200 : 0) }).rate).toBeGreaterThan(
    5000,
  );
});

/** Executes `count` calls at once, after `delayMs`. */
const pass = (
  window: ProposalWindow,
  lane: Lane,
  firstSeq: number,
  count: number,
  atMs: number,
  delayMs: number,
) => {
  window.add({ startMs: atMs, timeoutMs: 10_000, lane, weight: count }, firstSeq, count, 0, atMs);
  for (let seq = firstSeq; seq < firstSeq + count; seq++) window.executed(seq, atMs + delayMs);
};

const sizeLimit = (window: ProposalWindow, lane: Lane, nowMs: number, leftMs = Infinity) => {
  let count = 0;
  while (count < 10_000 && window.takes(lane, count + 1, 16 * (count + 1), leftMs, nowMs)) count++;
  return count;
};

test('a window begins with 64 entries, grows sixteenfold for calls of the same priority, and forgets that', () => {
  const window = new ProposalWindow(LIMITS, () => undefined);
  const urgent = { ...LANE, isUrgent: true };
  expect(sizeLimit(window, LANE, 0)).toBe(64);
  pass(window, urgent, 1, 64, 0, 2);
  expect([sizeLimit(window, urgent, 2), sizeLimit(window, LANE, 2)]).toEqual([1024, 64]);
  expect(sizeLimit(window, urgent, 2000)).toBe(64);
});

/** Sixteen entries of sixteen commands are chosen at once, and executed in one step of 256 ms. */
const executeBurst = (
  window: ProposalWindow,
  firstSeq: number,
  atMs: number,
  isAsync: boolean,
  timeoutMs = 10_000,
) => {
  const seqs = Array.from({ length: 16 }, (_, at) => firstSeq + at);
  for (const seq of seqs) window.add({ startMs: atMs, timeoutMs, lane: LANE, weight: 16 }, seq, 1, 0, atMs);
  window.stepEnded(16, atMs + 258, isAsync);
  for (const seq of seqs) window.executed(seq, atMs + 258);
};

test('a synchronous step after an idle time limits the window, and an asynchronous one lets it grow', () => {
  const limitsOf = (isAsync: boolean) => {
    const window = new ProposalWindow(LIMITS, (enteredMs) => enteredMs + 2);
    return [1, 17].map((firstSeq) => {
      executeBurst(window, firstSeq, 100 * firstSeq, isAsync);
      return sizeLimit(window, LANE, 100 * firstSeq + 258);
    });
  };
  expect(limitsOf(false)).toEqual([48, 48]);
  expect(limitsOf(true)).toEqual([256, 256]);
});

test('an empty window forgets the costs, but not soon after an overload', () => {
  const isKept = (timeoutMs: number, atMs: number) => {
    const window = new ProposalWindow(LIMITS, (enteredMs) => enteredMs + 2);
    executeBurst(window, 1, 0, false, timeoutMs);
    window.shedder.isOverloaded ||= timeoutMs < 300;
    executeBurst(window, 17, 258, false, timeoutMs);
    window.relax(atMs);
    return window.costOf(LANE.id) > 0;
  };
  expect([isKept(10_000, 600), isKept(280, 600), isKept(280, 2_000)]).toEqual([false, true, false]);
});

test('a long route widens the first window, and lets calls in that cannot wait; an election does neither', () => {
  const window = new ProposalWindow(LIMITS, () => undefined);
  const limits = (nowMs: number) => [sizeLimit(window, LANE, nowMs), sizeLimit(window, LANE, nowMs, 700)];
  pass(window, LANE, 1, 1, 0, 250);
  expect(limits(250)).toEqual([64, 64]);
  pass(window, LANE, 2, 1, 1000, 250);
  expect(limits(1250)).toEqual([256, 10_000]);
});
