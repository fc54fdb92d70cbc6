/** Groups the items of lists. */

/** Like `Map.groupBy`, which Node.js 20 lacks. Keeps the order. */
export const groupBy = <T, K>(items: readonly T[], keyOf: (item: T) => K): Map<K, [T, ...T[]]> => {
  const found = new Map<K, [T, ...T[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const same = found.get(key);
    if (same === undefined) found.set(key, [item]);
    else same.push(item);
  }
  return found;
};

export const grouped = <T>(items: readonly T[], keyOf: (item: T) => unknown): [T, ...T[]][] => [
  ...groupBy(items, keyOf).values(),
];

/** In ascending order, each once. */
export const distinct = (numbers: Iterable<number>): number[] =>
  [...new Set(numbers)].toSorted((a, b) => a - b);
