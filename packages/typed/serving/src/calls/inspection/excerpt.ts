/**
 * Copies a bounded part of a value in a state. It goes breadth-first, so that a large field does not crowd out its
 * neighbours. As state-path.ts, it runs no code of the user's.
 */

import { types } from 'node:util';
import { dataProperty, isContainer, EXCERPT_ENTRIES_MAX } from '@gaios/services/internal';

export type Excerpt = undefined | null | boolean | number | bigint | string | Part;

export type Part =
  | Container
  /** The beginning of a string that is too long, or bytes, which may be whole. */
  | { readonly kind: 'start'; readonly size: number; readonly start: string | Uint8Array }
  | { readonly kind: 'date'; readonly ms: number }
  /** What is not shown, such as a getter or a cycle. */
  | { readonly kind: 'other'; readonly what: string };

export interface Container {
  readonly kind: 'object' | 'array' | 'map' | 'set';
  /** The number of entries. Undefined for an object whose keys were not even counted. */
  size: number | undefined;
  /** The keys that belong to `values`. Empty unless the container is an object or a map. */
  readonly keys: Excerpt[];
  readonly values: Excerpt[];
}

/** The most characters and bytes in one excerpt. */
export const EXCERPT_BYTES_MAX = 1024 * 1024;
/** The length at which a string or bytes are cut, unless the path leads right to them. */
const NESTED_LENGTH_MAX = 1_000;
/** Once this many keys of objects have been listed, no further object is opened. */
const KEYS_LISTED_MAX = 100_000;
/** A container is two levels of an encoded value, which may have 64. */
const DEPTH_MAX = 24;

interface Pending {
  readonly value: object;
  readonly copy: Container;
  /** The containers around it, and itself. */
  readonly within: readonly object[];
}

/** `limit`: the most entries of one container. */
export const excerptOf = (root: unknown, limit: number): Excerpt => {
  const queue: Pending[] = [];
  const left = { entries: EXCERPT_ENTRIES_MAX, bytes: EXCERPT_BYTES_MAX, keys: KEYS_LISTED_MAX };

  const copyOf = (value: unknown, within: readonly object[]): Excerpt => {
    if (typeof value === 'string' || types.isUint8Array(value)) {
      const length = Math.min(value.length, within.length === 0 ? left.bytes : NESTED_LENGTH_MAX);
      left.bytes -= length;
      if (typeof value === 'string' && length === value.length) return value;
      const start =
        typeof value === 'string'
          ? value.slice(0, length)
          : Uint8Array.from(new Uint8Array(value.buffer, value.byteOffset, length));
      return { kind: 'start', size: value.length, start };
    }
    if (typeof value === 'bigint') left.bytes -= value.toString(16).length;
    if (typeof value === 'function' || typeof value === 'symbol')
      return { kind: 'other', what: typeof value };
    if (typeof value !== 'object' || value === null) return value as Excerpt;
    if (types.isDate(value)) return { kind: 'date', ms: structuredClone(value).getTime() };
    if (value === UNREAD || !isContainer(value)) return { kind: 'other', what: 'not data' };
    if (within.includes(value)) return { kind: 'other', what: 'cycle' };
    const copy: Container = { ...kindAndSizeOf(value), keys: [], values: [] };
    if (within.length < DEPTH_MAX) queue.push({ value, copy, within: [...within, value] });
    return copy;
  };

  const hasRoom = (): boolean => left.entries > 0 && left.bytes > 0;
  const excerpt = copyOf(root, []);
  for (const { value, copy, within } of queue) {
    if (!hasRoom() || (copy.kind === 'object' && left.keys <= 0)) continue;
    // JavaScript lists the keys of an object only all at once.
    const names = copy.kind === 'object' ? Object.keys(value) : undefined;
    copy.size ??= names?.length;
    left.keys -= names?.length ?? 0;
    for (const [key, each] of entriesOf(value, names)) {
      if (copy.values.length === limit || !hasRoom()) break;
      left.entries--;
      if (copy.kind === 'object' || copy.kind === 'map') copy.keys.push(copyOf(key, within));
      copy.values.push(copyOf(each, within));
    }
  }
  return excerpt;
};

/** Stands for a value that is not read: a getter, or a hole in an array. */
const UNREAD = Object.freeze({});

const kindAndSizeOf = (value: object): Pick<Container, 'kind' | 'size'> => {
  if (Array.isArray(value)) return { kind: 'array', size: value.length };
  if (types.isMap(value)) return { kind: 'map', size: Reflect.get(Map.prototype, 'size', value) };
  if (types.isSet(value)) return { kind: 'set', size: Reflect.get(Set.prototype, 'size', value) };
  return { kind: 'object', size: undefined };
};

function* entriesOf(
  value: object,
  names: readonly string[] | undefined,
): Iterable<readonly [unknown, unknown]> {
  if (types.isMap(value)) yield* Map.prototype.entries.call(value);
  else if (types.isSet(value)) yield* Set.prototype.entries.call(value);
  else
    for (const key of names ?? Array.prototype.keys.call(value))
      yield [key, (dataProperty(value, key) ?? { value: UNREAD }).value];
}
