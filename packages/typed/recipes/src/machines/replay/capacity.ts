/** How much the machine of a recipe holds. Its snapshot stops the event loop, so it must not grow without a bound. */

import type { Usage } from '../parts/limits.ts';

/** These decide what commands do, so they never change. */
const COUNT_MAX = 200_000;
const BYTES_MAX = 128 * 1024 * 1024;

/** Adds to the usage, unless it would grow beyond a limit. */
export const reserve = (usage: Usage, count: number, bytes: number): boolean => {
  if (usage.count + count > COUNT_MAX || usage.bytes + bytes > BYTES_MAX) return false;
  usage.count += count;
  usage.bytes += bytes;
  return true;
};
