import { NONE } from '@gaios/core';

/**
 * Removes the calls that have ended from a list, once they are at least half of it. This is cheaper than a Map or Set
 * that is filled and emptied all the time (core `InstanceMap` says why).
 */
export const withoutEnded = <T>(
  calls: readonly T[],
  live: number,
  isLive: (call: T) => boolean,
): readonly T[] => {
  if (live === 0) return NONE;
  return calls.length > 2 * live ? calls.filter(isLive) : calls;
};
