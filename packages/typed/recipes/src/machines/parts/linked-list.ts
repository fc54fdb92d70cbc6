/**
 * A doubly linked list in plain data, whose items are kept in a `Map` by their ids. Every step touches three items at most.
 * A `Set` would not do: finding its first item takes longer with each item that was deleted before it.
 */

export interface List<Id> {
  first: Id | undefined;
  last: Id | undefined;
  size: number;
}

export interface Linked<Id> {
  previous: Id | undefined;
  next: Id | undefined;
}

export const UNLINKED = { previous: undefined, next: undefined } as const;

export const emptyList = <Id>(): List<Id> => ({ first: undefined, last: undefined, size: 0 });

export const append = <Id>(items: ReadonlyMap<Id, Linked<Id>>, list: List<Id>, id: Id): void => {
  const { last } = list;
  const item = items.get(id) as Linked<Id>;
  item.previous = last;
  item.next = undefined;
  if (last === undefined) list.first = id;
  else (items.get(last) as Linked<Id>).next = id;
  list.last = id;
  list.size++;
};

export const unlink = <Id>(
  items: ReadonlyMap<Id, Linked<Id>>,
  list: List<Id>,
  { previous, next }: Linked<Id>,
): void => {
  if (previous === undefined) list.first = next;
  else (items.get(previous) as Linked<Id>).next = next;
  if (next === undefined) list.last = previous;
  else (items.get(next) as Linked<Id>).previous = previous;
  list.size--;
};

/** The list must not change meanwhile. */
export function* itemsOf<Id, Item extends Linked<Id>>(
  items: ReadonlyMap<Id, Item>,
  list: List<Id> | undefined,
): Generator<Item> {
  for (let id = list?.first; id !== undefined;) {
    const item = items.get(id) as Item;
    yield item;
    id = item.next;
  }
}
