/**
 * Tells how far a schema has read its argument. Some items of its large containers become accessors, so the value
 * keeps its identity and its prototypes, and `structuredClone` takes it, unlike a proxy.
 */

import { OBSERVER } from '@gaios/codec/internal';

/** An accessor stands for about this many items, with all that they hold. */
export const ITEMS_PER_READ = 1_024;

const marked = <T extends object>(method: T): T => Object.assign(method, { [OBSERVER]: true });

const observeItem = (holder: object, key: string | number, item: unknown, onRead: () => void): void => {
  const get = marked((): unknown => (onRead(), item));
  const set = (other: unknown): void => void (item = other);
  Reflect.defineProperty(holder, key, { get, set });
};

const observeIteration = (collection: Iterable<unknown>, step: number, onRead: () => void): void => {
  const iterate = collection[Symbol.iterator];
  const value = marked(function* (): Generator {
    let count = 0;
    for (const entry of { [Symbol.iterator]: () => iterate.call(collection) }) {
      if (count++ % step === 0) onRead();
      yield entry;
    }
  });
  Reflect.defineProperty(collection, Symbol.iterator, { value, configurable: true });
};

/**
 * Makes `value` call `onRead` whenever a reader has passed some `ITEMS_PER_READ` items. Each container counts for itself,
 * so no sender can hide all accessors in fields that the reader ignores. Returns the number of items.
 */
export const observeReads = (value: unknown, onRead: () => void): number => {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return 1;
  let total = 1;
  if (value instanceof Map || value instanceof Set) {
    let largest = 1;
    for (const [key, item] of value.entries()) {
      const size = observeReads(item, onRead) + (value instanceof Map ? observeReads(key, onRead) : 0);
      largest = Math.max(largest, size);
      total += size;
    }
    if (total > ITEMS_PER_READ) observeIteration(value, Math.ceil(ITEMS_PER_READ / largest), onRead);
    return total;
  }
  const keys = Array.isArray(value) ? undefined : Object.keys(value);
  const count = (keys ?? (value as unknown[])).length;
  for (let at = 0, observed = 0; at < count; at++) {
    const key = keys?.[at] ?? at;
    const item = (value as Record<string | number, unknown>)[key];
    total += observeReads(item, onRead);
    if (total - observed <= ITEMS_PER_READ) continue;
    observeItem(value, key, item, onRead);
    observed = total;
  }
  return total;
};
