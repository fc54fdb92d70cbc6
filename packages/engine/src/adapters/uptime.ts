/**
 * `Clock.uptimeMs` for each platform. A sleep of the computer shows as a gain of the uptime on the monotonic clock, and
 * leases need to see it to within `SLEEP_SLACK_MS` (peers/liveness.ts). Not every `os.uptime()` is that precise.
 */

import type { Clock } from '@gaios/sm-base';

export interface Platform extends Pick<Clock, 'monotonicMs' | 'wallMs'> {
  /** As `process.platform`. */
  readonly name: string;
  /** As `os.uptime()`. */
  uptimeSeconds(): number;
}

/** Within this time, an uptime that is precise enough shows a fraction. Windows counts in steps of 16 ms. */
const PROBE_MS = 20;
/** A smaller difference between two clocks may come from rounding, ms. */
const ROUNDING_MS = 5;

export const uptimeOf = (platform: Platform): Pick<Clock, 'uptimeMs'> => {
  // libuv reads `mach_continuous_time`, which goes on during a sleep. So leases expire without any help.
  if (platform.name === 'darwin') return {};
  let read: (() => number) | undefined;
  const choose = (): (() => number) =>
    hasFractions(platform) ? () => platform.uptimeSeconds() * 1000 : fromWallClock(platform);
  return { uptimeMs: () => (read ??= choose())() };
};

/** The BSDs report whole seconds, and so may Linux where /proc/uptime is hidden or emulated. */
const hasFractions = (platform: Platform): boolean => {
  const untilMs = platform.monotonicMs() + PROBE_MS;
  for (let isLast = false; !isLast;) {
    isLast = platform.monotonicMs() > untilMs;
    if (!Number.isInteger(platform.uptimeSeconds())) return true;
  }
  return false;
};

/**
 * The monotonic time plus all sleeps. The wall clock goes on during a sleep, so each of its steps forwards counts as
 * one; if the clock was only set, that costs one renewal of the leases. The whole seconds of the uptime reveal a sleep
 * during which the wall clock was set back.
 */
const fromWallClock = (platform: Platform): (() => number) => {
  let sleptMs = 0;
  /** By how much each clock leads the monotonic one at most, unless there was another sleep. */
  let [wallLeadMs, uptimeLeadMs] = [Infinity, Infinity];
  return () => {
    // The process may pause between any two readings, so each lead is known only to lie between two bounds.
    const beforeMs = platform.monotonicMs();
    const [wallMs, uptimeMs] = [platform.wallMs(), platform.uptimeSeconds() * 1000];
    const afterMs = platform.monotonicMs();
    const gainMs = Math.max(wallMs - afterMs - wallLeadMs, uptimeMs - afterMs - uptimeLeadMs);
    if (gainMs > ROUNDING_MS) {
      sleptMs += gainMs;
      [wallLeadMs, uptimeLeadMs] = [wallLeadMs + gainMs, uptimeLeadMs + gainMs];
    }
    wallLeadMs = Math.min(wallLeadMs, wallMs - beforeMs);
    uptimeLeadMs = Math.min(uptimeLeadMs, uptimeMs + 1000 - beforeMs);
    return afterMs + sleptMs;
  };
};
