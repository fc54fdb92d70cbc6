/** Strings in order of their UTF-16 code units, in plain data: a B-tree of two levels. A change moves one leaf at most. */

export interface SortedKeys {
  /** No key of a leaf is below its bound, and all keys of the leaves before it are. */
  readonly bounds: string[];
  readonly leaves: string[][];
}

const LEAF_MAX = 512;

export const sortedKeysOf = (keys: readonly string[]): SortedKeys => {
  const leaves: string[][] = [];
  for (let at = 0; at === 0 || at < keys.length; at += LEAF_MAX / 2)
    leaves.push(keys.slice(at, at + LEAF_MAX / 2));
  return { bounds: leaves.map(([first = ''], index) => (index === 0 ? '' : first)), leaves };
};

/** The key must be new. */
export const insertKey = ({ bounds, leaves }: SortedKeys, key: string): void => {
  const index = leafOf(bounds, key);
  const leaf = leaves[index] as string[];
  leaf.splice(countBelow(leaf, key), 0, key);
  if (leaf.length <= LEAF_MAX) return;
  const upper = leaf.splice(LEAF_MAX / 2);
  leaves.splice(index + 1, 0, upper);
  bounds.splice(index + 1, 0, upper[0] as string);
};

/** The key must be there. */
export const deleteKey = ({ bounds, leaves }: SortedKeys, key: string): void => {
  const index = leafOf(bounds, key);
  const leaf = leaves[index] as string[];
  leaf.splice(countBelow(leaf, key), 1);
  if (leaf.length > 0 || index === 0) return;
  leaves.splice(index, 1);
  bounds.splice(index, 1);
};

/** The keys with a prefix that come behind `after`. The keys must not change meanwhile. */
export function* keysWith({ bounds, leaves }: SortedKeys, prefix: string, after?: string): Generator<string> {
  const from = after === undefined || after < prefix ? prefix : `${after}\0`;
  for (let index = leafOf(bounds, from); index < leaves.length; index++) {
    const leaf = leaves[index] as string[];
    for (let at = countBelow(leaf, from); at < leaf.length; at++) {
      const key = leaf[at] as string;
      if (!key.startsWith(prefix)) return;
      yield key;
    }
  }
}

const leafOf = (bounds: readonly string[], key: string): number => {
  const below = countBelow(bounds, key);
  return bounds[below] === key ? below : below - 1;
};

export const countBelow = (sorted: readonly string[], key: string): number => {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as string) < key) low = middle + 1;
    else high = middle;
  }
  return low;
};
