/**
 * Conversion of durations between clocks that drift. Each node's monotonic clock runs at a rate between 1-ρ and 1+ρ of
 * true time. Wall clocks are never used.
 */

const MILLION = 1_000_000;

/**
 * Converts a duration on another node's clock into the time for which this node may rely on it, on its own clock. It
 * assumes the worst case. If the other clock runs fast, a duration D takes as little as D/(1+ρ) of true time. If this
 * clock runs slow, it shows only 1-ρ of that true time.
 */
export const countedMs = (durationMs: number, driftPpm: number): number => {
  const rho = driftPpm / MILLION;
  return (durationMs * (1 - rho)) / (1 + rho);
};

/** How long to wait on this node's clock so that at least `trueMs` of true time have passed. */
export const waitedMs = (trueMs: number, driftPpm: number): number => trueMs * (1 + driftPpm / MILLION);
