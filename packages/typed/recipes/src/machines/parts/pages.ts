/** Bounds what one view returns, and what one command works on. */

import { DATA_BYTES_MAX, integer, optional, text, type Shape } from './schemas.ts';

export const PAGE_MAX = 1_000;

export const pageSize = optional(integer(1, PAGE_MAX));
/** Names a page of keys or names. `after` is the last one of the page before. */
export const pageFields = { prefix: text, after: optional(text), limit: pageSize };

/** The first items, and fewer if they are large. */
export const pageOf = <Item>(
  all: Iterable<Item>,
  limit = PAGE_MAX,
  bytesOf?: (item: Item) => number,
): { items: Item[]; hasMore: boolean } => {
  const items: Item[] = [];
  let bytes = 0;
  for (const item of all) {
    if (items.length === limit || bytes > 2 * DATA_BYTES_MAX) return { items, hasMore: true };
    items.push(item);
    bytes += bytesOf?.(item) ?? 0;
  }
  return { items, hasMore: false };
};

/** The lowest names of a page in order, and at least one more if there are more. It never sorts more than two pages. */
export const sortedNames = (
  names: Iterable<string>,
  { prefix, after }: Shape<typeof pageFields>,
): string[] => {
  let lowest: string[] = [];
  let bound: string | undefined;
  for (const name of names) {
    if (!name.startsWith(prefix) || (after !== undefined && name <= after)) continue;
    if ((bound !== undefined && name > bound) || lowest.push(name) < 2 * PAGE_MAX) continue;
    lowest = lowest.toSorted().slice(0, PAGE_MAX + 1);
    bound = lowest.at(-1);
  }
  return lowest.toSorted();
};
