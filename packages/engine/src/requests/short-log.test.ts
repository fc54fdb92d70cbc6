import { expect, test } from '@jest/globals';
import { ShortLog } from './short-log.ts';

const LIMITS = { overloadIntervalMs: 250, windowInstances: 32, batchCount: 256 };

/** Keeps a log full for 20 s, in which each command takes 1 ms. Returns the delays of the entries from the fifth second. */
const delaysOf = (commandsAt: (nowMs: number) => number) => {
  const log = new ShortLog(LIMITS, (enteredMs) => enteredMs + 2);
  const entries: { seq: number; enteredMs: number; doneMs: number }[] = [];
  const delays: number[] = [];
  for (let nowMs = 0, seq = 1, doneMs = 0; nowMs < 20_000; nowMs++) {
    while (entries[0] !== undefined && entries[0].doneMs <= nowMs) {
      const done = entries.shift()!;
      log.executed(done.seq, nowMs);
      if (nowMs > 5_000) delays.push(nowMs - done.enteredMs);
    }
    for (const weight = commandsAt(nowMs); log.takes(1, 1, nowMs); seq++) {
      log.add({ startMs: nowMs, timeoutMs: 60_000, isUrgent: false, weight }, seq, 1, 0, nowMs);
      doneMs = Math.max(doneMs, nowMs + 2) + weight;
      entries.push({ seq, enteredMs: nowMs, doneMs });
    }
  }
  return delays;
};

test.each([
  ['one command', () => 1],
  ['sixteen commands', () => 16],
  ['one and sixteen commands by turns', (nowMs: number) => (nowMs % 3_000 < 1_500 ? 1 : 16)],
])('a full log holds less than overloadIntervalMs of work, with entries of %s', (_, commandsAt) => {
  const delays = delaysOf(commandsAt);
  expect(Math.max(...delays)).toBeLessThan(250);
  expect(Math.min(...delays)).toBeGreaterThan(50);
});

test('an idle log takes a first burst of 64 entries, however many commands they hold', () => {
  const log = new ShortLog(LIMITS, () => undefined);
  expect(log.takes(64, 64 * 16, 0)).toBe(true);
  expect(log.takes(65, 65, 0)).toBe(false);
});
