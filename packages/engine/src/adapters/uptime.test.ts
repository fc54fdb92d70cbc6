import { describe, expect, test } from '@jest/globals';
import { SLEEP_SLACK_MS } from '../api/limits.ts';
import { uptimeOf } from './uptime.ts';

/** A computer whose uptime has steps of `stepMs`. Each reading of its monotonic clock takes `readingMs`. */
const computer = (name: string, stepMs: number, startMs = 5_000) => {
  const time = { awakeMs: startMs, sleptMs: 0, setMs: 0, readingMs: 0.01 };
  const { uptimeMs } = uptimeOf({
    name,
    monotonicMs: () => (time.awakeMs += time.readingMs),
    wallMs: () => Math.floor(1.8e12 + time.awakeMs + time.sleptMs + time.setMs),
    uptimeSeconds: () => (Math.floor((time.awakeMs + time.sleptMs) / stepMs) * stepMs) / 1000,
  });
  const lead = (): number => (uptimeMs?.() ?? Number.NaN) - time.awakeMs;
  const first = lead();
  return { time, uptimeMs, gainedMs: () => lead() - first };
};

test('on macOS, whose monotonic clock includes sleeps, the uptime is not asked', () => {
  expect(computer('darwin', 1_000).uptimeMs).toBeUndefined();
});

describe.each([
  ['linux', 10],
  ['win32', 15.625],
  ['linux', 1_000],
  ['freebsd', 1_000],
])('%s with an uptime in steps of %d ms', (name, stepMs) => {
  test.each([5_000, 5_400, 5_970])('sees no sleep where there is none (start at %d)', (startMs) => {
    const { time, gainedMs } = computer(name, stepMs, startMs);
    for (let step = 0; step < 1_000; step++) {
      time.awakeMs += 7.3;
      time.readingMs = step % 100 === 0 ? 300 : 0.01;
      expect(gainedMs()).toBeLessThan(SLEEP_SLACK_MS);
    }
  });

  test.each([80, 400, 3_600_000])(
    'sees every sleep of %d ms, also after the clock was set back',
    (sleepMs) => {
      const { time, gainedMs } = computer(name, stepMs);
      for (let step = 0; step < 20; step++) {
        time.awakeMs += 130;
        time.setMs -= step === 10 ? 60_000 : 0;
        const beforeMs = gainedMs();
        time.sleptMs += sleepMs;
        expect(Math.abs(gainedMs() - beforeMs - sleepMs)).toBeLessThan(20);
      }
    },
  );

  test('sees a sleep during which the clock was set back', () => {
    const { time, gainedMs } = computer(name, stepMs);
    time.sleptMs += 2_500;
    time.setMs -= 2_500;
    expect(gainedMs()).toBeGreaterThan(SLEEP_SLACK_MS);
  });
});

test('a precise uptime that happens to begin at a whole second does not depend on the wall clock', () => {
  const { time, gainedMs } = computer('linux', 10, 5_000);
  time.setMs += 60_000;
  expect(gainedMs()).toBeLessThan(SLEEP_SLACK_MS);
});
