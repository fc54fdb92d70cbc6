/** Reports work of SQLite or the kernel, which do not tell how far they are. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Slices } from '@gaios/sm-base';

const PROGRESS_MS = 100;

/** Tells the node that the work goes on, for about `limitMs` at most. Settles only after the work has. */
export const withProgress = async <T>(
  work: Promise<T>,
  slices: Slices | undefined,
  limitMs = Infinity,
): Promise<T> => {
  if (slices === undefined) return work;
  const ended = Promise.allSettled([work]);
  try {
    for (let waitedMs = 0; waitedMs < limitMs; waitedMs += PROGRESS_MS) {
      await slices.pause();
      if ((await Promise.race([ended, sleep(PROGRESS_MS)])) !== undefined) break;
    }
  } finally {
    await ended;
  }
  return work;
};
