/**
 * Finds out from its public fields whether a class without a `stateHash` has lost data in a snapshot. A cache, a counter or a
 * list of listeners differs after a load, too. So a field counts only if `beginSnapshot` is seen to treat it as state.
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

/** Watches what the next snapshot of a new object does with the values that it lacks. It changes that object. */
export class FieldWatch {
  readonly #measures: readonly Measure[];
  readonly #read = new Set<string>();
  readonly #written = new Set<string>();
  readonly #stringified = new Set<Measure>();

  constructor(loaded: object, measures: readonly Measure[]) {
    this.#measures = measures;
    for (const measure of measures) {
      const value = valueAt(loaded, measure);
      if (measure.isMapOrSet !== true || !isObject(value) || 'toJSON' in value || sizeOf(value) > 0) continue;
      Reflect.defineProperty(value, 'toJSON', { get: () => void this.#stringified.add(measure) });
    }
    for (const key of new Set(measures.map(({ path }) => path[0]!))) {
      let value = fieldOf(loaded, key);
      const get = (): unknown => (this.#read.add(key), value);
      const set = (next: unknown): void => void (this.#written.add(key), (value = next));
      if (Object.hasOwn(loaded, key)) Reflect.defineProperty(loaded, key, { get, set });
    }
  }

  /** The field with a `Map` or `Set` that has gone to `JSON.stringify`, which writes none of its entries. */
  get stringified(): string | undefined {
    return [...this.#stringified][0]?.path[0];
  }

  /** A field that the snapshot has read and left as it is. `isSmaller`: the snapshot has fewer bytes than the first one. */
  readField(isSmaller: boolean): string | undefined {
    const counts = ({ path: [key], size }: Measure): boolean =>
      (isSmaller || size === undefined) && this.#read.has(key!) && !this.#written.has(key!);
    return this.#measures.find(counts)?.path[0];
  }
}
