/**
 * Compares public fields to find out whether a class without a `stateHash` has lost data in a snapshot. A cache, a
 * counter or a list of listeners also differs after a correct load. So a field counts only if there is evidence that
 * the class treats it as state.
 */

import { types } from 'node:util';

/** An object with more keys than this is treated as a collection, of which only the size is recorded. */
const KEYS_MAX = 32;
const DEPTH_MAX = 3;

/**
 * Describes one value in an object's fields, which `path` leads to. A collection has a `size`, and a primitive has a
 * `value`.
 */
export interface Measure {
  readonly path: readonly string[];
  readonly size?: number;
  readonly value?: unknown;
  readonly isMapOrSet?: boolean;
}

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !types.isProxy(value);

/** Reads an own property without running a getter. */
const fieldOf = (owner: unknown, key: string): unknown =>
  isObject(owner) ? Reflect.getOwnPropertyDescriptor(owner, key)?.value : undefined;

const sizeOf = (value: unknown): number => {
  if (!isObject(value)) return 0;
  if (types.isMap(value) || types.isSet(value)) return value.size;
  return Array.isArray(value) || types.isTypedArray(value) ? value.length : Object.keys(value).length;
};

const measuresOf = (value: unknown, path: readonly string[]): Measure[] => {
  if (!isObject(value)) return typeof value === 'function' ? [] : [{ path, value }];
  const size = sizeOf(value);
  const own = { path, size, isMapOrSet: types.isMap(value) || types.isSet(value) };
  return size > KEYS_MAX || path.length === DEPTH_MAX ? [own] : [own, ...measureFields(value, path)];
};

/** Returns a summary of an object's fields, which stays small however much data they hold. */
export const measureFields = (owner: object, path: readonly string[] = []): Measure[] =>
  Object.keys(owner).flatMap((key) => measuresOf(fieldOf(owner, key), [...path, key]));

const valueAt = (machine: object, { path }: Measure): unknown => path.reduce<unknown>(fieldOf, machine);

/**
 * Returns the measures of the running object that the `loaded` object falls short of. A collection falls short if it
 * has fewer entries, and a primitive if it still has its initial value and the running object's differs.
 */
export const lacking = (
  running: readonly Measure[],
  initial: readonly Measure[],
  loaded: object,
): Measure[] =>
  running.filter((measure) => {
    const value = valueAt(loaded, measure);
    if (measure.size !== undefined) return sizeOf(value) < measure.size;
    const first = initial.find(({ path }) => path.join('\0') === measure.path.join('\0'));
    return (
      first !== undefined && first.size === undefined && value === first.value && value !== measure.value
    );
  });

/** Whether the load has left a whole top-level field empty. `measure` must be one of those that `lacking` returns. */
export const isUnloaded = (loaded: object, measure: Measure): boolean =>
  measure.path.length === 1 && sizeOf(valueAt(loaded, measure)) === 0;

/**
 * Adds a property `mark` to each `Map` or `Set` that the load has left empty, and returns their measures. This detects
 * the use of `JSON.stringify`, which writes such a property but no entries. Any correct way to save a collection does
 * the opposite.
 */
export const markEmptied = (loaded: object, measures: readonly Measure[]): Measure[] =>
  measures.filter((measure) => {
    const value = valueAt(loaded, measure);
    if (measure.isMapOrSet !== true || !isObject(value) || sizeOf(value) > 0) return false;
    return Reflect.defineProperty(value, 'mark', { value: {}, enumerable: true, configurable: true });
  });

/**
 * Whether a second load has restored the mark of `markEmptied`. If so, the class expects to find this collection in its
 * snapshot, so it is state and not a cache.
 */
export const hasMark = (loaded: object, measure: Measure): boolean => sizeOf(valueAt(loaded, measure)) > 0;
