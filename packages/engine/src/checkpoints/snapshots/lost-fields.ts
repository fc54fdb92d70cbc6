/**
 * Finds out from its public fields whether a class without a `stateHash` has lost data in a snapshot. A cache, a counter or a
 * list of listeners differs after a load, too. So a field counts only if the class is seen to treat it as state.
 */

import { types } from 'node:util';

/** Objects with more keys than this are taken for collections, and are only counted. */
const KEYS_MAX = 32;
const DEPTH_MAX = 3;

/** A value within the fields: a collection by its size, or a primitive. */
export interface Measure {
  readonly path: readonly string[];
  readonly size?: number;
  readonly value?: unknown;
  readonly isMapOrSet?: boolean;
}

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !types.isProxy(value);

/** Runs no getter. */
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

/** An outline of the fields that is small, whatever their size. */
export const measureFields = (owner: object, path: readonly string[] = []): Measure[] =>
  Object.keys(owner).flatMap((key) => measuresOf(fieldOf(owner, key), [...path, key]));

const valueAt = (machine: object, { path }: Measure): unknown => path.reduce<unknown>(fieldOf, machine);

/** The measures of the running object of which a new one has less: fewer entries, or the value from before the load. */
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

/** Whether a load has brought back nothing at all of a whole field. Call it with one of the measures that it is `lacking`. */
export const isUnloaded = (loaded: object, measure: Measure): boolean =>
  measure.path.length === 1 && sizeOf(valueAt(loaded, measure)) === 0;

/**
 * Gives a property to each `Map` or `Set` that a load has left empty, and returns their measures. `JSON.stringify` writes such a
 * property, but no entries. Any correct way to save a collection does the opposite.
 */
export const markEmptied = (loaded: object, measures: readonly Measure[]): Measure[] =>
  measures.filter((measure) => {
    const value = valueAt(loaded, measure);
    if (measure.isMapOrSet !== true || !isObject(value) || sizeOf(value) > 0) return false;
    return Reflect.defineProperty(value, 'mark', { value: {}, enumerable: true, configurable: true });
  });

/** Whether a load has taken over such a mark. So it expects the entries in the snapshot, and the collection is no cache. */
export const hasMark = (loaded: object, measure: Measure): boolean => sizeOf(valueAt(loaded, measure)) > 0;
