/** Measures the old generation of the heap. */

import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';

const MiB = 2 ** 20;
const YOUNG_BYTES_MAX = 192 * MiB;

/** The limit of the old generation. V8 reports only its sum with the young one, which holds no state for long. */
export const heapLimitBytes = (): number => {
  const sum = getHeapStatistics().heap_size_limit;
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  const given = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]) * MiB;
  return given > 0 && given < sum ? given : sum - Math.min(YOUNG_BYTES_MAX, sum / 10);
};

/** With the garbage. */
export const oldHeapBytes = (): number =>
  getHeapSpaceStatistics().reduce(
    (sum, space) => sum + (space.space_name === 'new_space' ? 0 : space.space_used_size),
    0,
  );
