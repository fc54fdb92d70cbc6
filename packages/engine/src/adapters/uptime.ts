/**
 * Implements `Clock.uptimeMs` for each platform. When the computer sleeps, its uptime advances while the monotonic
 * clock stands still. Leases must detect such a sleep to within `SLEEP_SLACK_MS` (peers/liveness.ts), but `os.uptime()`
 * is not that precise on every platform.
 */

import type { Clock } from '@gaios/sm-base';

export interface Platform extends Pick<Clock, 'monotonicMs' | 'wallMs'> {
  /** The name of the platform, as in `process.platform`. */
  readonly name: string;
  /** The computer's uptime, as `os.uptime()` returns it. */
  uptimeSeconds(): number;
}

/**
 * How long `hasFractions` watches the uptime for a fraction of a second. Windows counts its uptime in steps of 16 ms.
 */
const PROBE_MS = 20;
/** A difference between two clocks of up to this many ms may come from rounding, and does not count as a sleep. */
const ROUNDING_MS = 5;

export const uptimeOf = (platform: Platform): Pick<Clock, 'uptimeMs'> => {
  // On macOS, no uptime is needed. libuv's monotonic clock is `mach_continuous_time`, which keeps running during a
  // sleep, so leases expire by themselves.
  if (platform.name === 'darwin') return {};
  let read: (() => number) | undefined;
  const choose = (): (() => number) =>
    hasFractions(platform) ? () => platform.uptimeSeconds() * 1000 : fromWallClock(platform);
  return { uptimeMs: () => (read ??= choose())() };
};

/**
 * Whether the uptime has fractions of a second. The BSDs report only whole seconds, and so may Linux where /proc/uptime
 * is hidden or emulated.
 */
const hasFractions = (platform: Platform): boolean => {
  const untilMs = platform.monotonicMs() + PROBE_MS;
  for (let isLast = false; !isLast;) {
    isLast = platform.monotonicMs() > untilMs;
    if (!Number.isInteger(platform.uptimeSeconds())) return true;
  }
  return false;
};

/**
 * Builds a precise uptime for a platform that reports only whole seconds: the monotonic time plus the length of all
 * sleeps. The wall clock keeps running during a sleep, so each forward jump of it counts as a sleep. If somebody has
 * only set the clock, that mistake costs one renewal of the leases. A sleep during which the wall clock was set back is
 * detected from the whole seconds of the uptime.
 */
const fromWallClock = (platform: Platform): (() => number) => {
  let sleptMs = 0;
  /**
   * Upper bounds on how far the wall clock and the uptime are ahead of the monotonic clock. Only a sleep exceeds them.
   */
  let [wallLeadMs, uptimeLeadMs] = [Infinity, Infinity];
  return () => {
    // Read the monotonic clock before and after the other two, since the process may pause between any two readings.
    // That gives a lower and an upper bound on how far each clock is ahead.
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
