/**
 * The one shared empty list. In a process with thousands of groups, most lists are empty most of the time. If they are
 * all this one object, it stays in the processor's cache, and reading them costs no access to main memory.
 */
export const NONE: readonly never[] = [];

/**
 * Appends `item` to `list` in place, and returns the list. If `list` is empty, it returns a new list instead, because
 * `NONE` must stay empty, and because V8 reserves room for 17 items when it pushes to an empty array.
 */
export const appended = <T>(list: readonly T[], item: T): T[] => {
  if (list.length === 0) return [item];
  const own = list as T[];
  own.push(item);
  return own;
};

/**
 * Removes the first item of `list` in place, and returns the list. If nothing would be left, it returns `NONE` instead.
 */
export const withoutFirst = <T>(list: readonly T[]): readonly T[] => {
  if (list.length <= 1) return NONE;
  const own = list as T[];
  own.shift();
  return own;
};
