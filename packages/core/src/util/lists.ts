/**
 * The empty list. In a process with thousands of groups, most lists of most groups are empty most of the time. If all of
 * them are this one object, looking at them costs no access to memory beyond the processor's caches.
 */
export const NONE: readonly never[] = [];

/**
 * Returns `list` with `item` appended. It is the same list, unless that was empty: then it is a new one, because `NONE`
 * must stay empty, and because V8 reserves room for 17 items when it pushes to an empty array.
 */
export const appended = <T>(list: readonly T[], item: T): T[] => {
  if (list.length === 0) return [item];
  const own = list as T[];
  own.push(item);
  return own;
};

/** Returns `list` without its first item. It is the same list, unless nothing is left. */
export const withoutFirst = <T>(list: readonly T[]): readonly T[] => {
  if (list.length <= 1) return NONE;
  const own = list as T[];
  own.shift();
  return own;
};
