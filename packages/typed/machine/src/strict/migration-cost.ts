/** Measures a migration for the operator. No outcome depends on it. */

import { performance } from 'node:perf_hooks';
import type { MigrationCost } from '@gaios/handles/internal';

/** Returns a function that gives the cost since this call. The memory is an estimate, since garbage comes and goes. */
export const measureCost = (): (() => MigrationCost) => {
  const before = usage();
  return () => {
    const { atMs, rss, heapUsed, peak } = usage();
    const highest = peak > before.peak ? peak : rss;
    return {
      durationMs: Math.round(atMs - before.atMs),
      memoryBytes: Math.max(0, highest - before.rss, heapUsed - before.heapUsed),
    };
  };
};

const usage = (): Readonly<Record<'atMs' | 'peak' | 'rss' | 'heapUsed', number>> => ({
  atMs: performance.now(),
  peak: 1024 * process.resourceUsage().maxRSS,
  ...process.memoryUsage(),
});
