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

/** Sets an entry, and drops the oldest ones beyond `countMax`. */
export const keepLatest = <K, V>(map: Map<K, V>, key: K, value: V, countMax: number): void => {
  map.set(key, value);
  for (const old of map.keys()) if (map.size > countMax) map.delete(old);
};
