/**
 * Hashes a state in memory. The order of an object's keys and the sharing of objects do not count. They differ between a
 * replica that migrated a snapshot and one that replayed the log, and where they matter, the outcomes show it.
 */

import { LargeMap, type KeptEntries, type Pinned } from '@gaios/codec/internal';
import type { Hashing } from '@gaios/sm-base';
import { hashText, mix, mixBytes, mixNumber, mixText } from './mix.ts';

const STEP_WORK = 500;
/** What entering an object costs, in values. */
const OBJECT_WORK = 4;
const BYTES_PER_WORK = 64;
/** The most properties of a record, which is an object that is hashed in one go. */
const RECORD_KEYS_MAX = 16;
/**
 * The hash of one record in this many is remembered. That costs little, and soon catches a record that many others share.
 * The number is prime, so that it does not fall in step with the layout of a state.
 */
const REMEMBERED_EVERY = 31;

const TAGS = {
  text: 1,
  number: 2,
  bytes: 3,
  date: 4,
  other: 5,
  array: 6,
  map: 7,
  set: 8,
  object: 9,
  cycle: 10,
};

interface Properties {
  readonly keys: readonly string[];
  readonly values: readonly unknown[];
}

/** A container that is being walked. A state may be deeper than the call stack. */
interface Frame {
  readonly container: object;
  values: Iterator<unknown>;
  /** Only for a plain object. */
  readonly keys: readonly string[] | undefined;
  /** How many values were added to the hash. */
  index: number;
  /** `Pinned.changes` when `values` was last known to be right. */
  changes: number;
  hash: number;
}

export function* hashState(state: unknown, pinned?: Pinned): Hashing {
  const known = new LargeMap<object, number>(pinned);
  const root = frameOf([state], undefined);
  known.add(root.container, TAGS.cycle);
  const frames = [root];
  let work = 0;
  let records = 0;
  for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
    if (pinned !== undefined && frame.changes !== pinned.changes) refresh(frame, pinned);
    const { done, value } = frame.values.next();
    if (done === true) {
      frames.pop();
      known.replace(frame.container, frame.hash);
      add(frames.at(-1) ?? frame, frame.hash);
      continue;
    }
    const hash = isContainer(value) ? known.get(value) : hashOfLeaf(value, pinned);
    work += hash === undefined ? OBJECT_WORK : workOf(value);
    if (hash === undefined) {
      const properties = propertiesOf(value as object, pinned);
      if (properties !== undefined && isRecord(properties)) {
        const ofRecord = hashOfRecord(properties);
        if (++records % REMEMBERED_EVERY === 0) known.add(value as object, ofRecord);
        add(frame, ofRecord);
        work += properties.keys.length;
      } else {
        known.add(value as object, TAGS.cycle);
        frames.push(frameOf(value as object, properties));
      }
    } else add(frame, hash);
    if (work < STEP_WORK) continue;
    yield work;
    work = 0;
  }
  return hashText(root.hash);
}

const isContainer = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !(value instanceof Uint8Array || value instanceof Date);

/** Undefined for an array, a map and a set. */
const propertiesOf = (container: object, pinned: Pinned | undefined): Properties | undefined => {
  if (Array.isArray(container) || container instanceof Map || container instanceof Set) return undefined;
  const kept = pinned?.entriesOf(container) as Properties | undefined;
  return kept ?? { keys: Object.keys(container), values: Object.values(container) };
};

/** Most objects of a large state have only a few short primitives. Hashing such a record again costs less than remembering its hash. */
const isRecord = ({ keys, values }: Properties): boolean =>
  keys.length <= RECORD_KEYS_MAX && keys.every(isShortPrimitive) && values.every(isShortPrimitive);

const isShortPrimitive = (value: unknown): boolean =>
  typeof value === 'string' ? value.length < BYTES_PER_WORK : typeof value !== 'object' || value === null;

/** Gives the hash that a frame of the record would give. */
const hashOfRecord = ({ keys, values }: Properties): number => {
  let hash = TAGS.object;
  for (let at = 0; at < keys.length; at++)
    hash = addProperty(hash, keys[at]!, hashOfLeaf(values[at], undefined));
  return hash;
};

const frameOf = (container: object, properties: Properties | undefined): Frame => {
  const frame = (hash: number, values: Iterator<unknown>, keys?: readonly string[]): Frame => ({
    container,
    values,
    keys,
    index: 0,
    changes: 0,
    hash,
  });
  if (properties !== undefined) return frame(TAGS.object, properties.values.values(), properties.keys);
  if (container instanceof Map) return frame(TAGS.map, keysAndValues(container));
  return container instanceof Set
    ? frame(TAGS.set, container.values())
    : frame(TAGS.array, (container as unknown[]).values());
};

/** Goes on in the copy, if the container has changed. The frame of a plain object already holds a copy. */
const refresh = (frame: Frame, pinned: Pinned): void => {
  const kept = frame.keys === undefined ? pinned.entriesOf(frame.container) : undefined;
  if (kept !== undefined) frame.values = keptFrom(kept, frame.index);
  frame.changes = pinned.changes;
};

function* keptFrom({ keys, values }: KeptEntries, start: number): Generator {
  for (let index = start; index < keys.length + values.length; index++)
    yield keys.length === 0 ? values[index] : (index % 2 === 0 ? keys : values)[index >> 1];
}

function* keysAndValues(map: ReadonlyMap<unknown, unknown>): Generator {
  for (const [key, value] of map) {
    yield key;
    yield value;
  }
}

const add = (frame: Frame, hash: number): void => {
  const key = frame.keys?.[frame.index];
  frame.index++;
  frame.hash = key === undefined ? mix(mix(frame.hash, 0), hash) : addProperty(frame.hash, key, hash);
};

/** Adds up the properties, so that their order does not count. */
const addProperty = (sum: number, key: string, hash: number): number => (sum + mixText(hash, key)) | 0;

export const hashOfLeaf = (value: unknown, pinned: Pinned | undefined): number => {
  if (typeof value === 'string') return mixText(mix(0, TAGS.text), value);
  if (typeof value === 'number') return mixNumber(mix(0, TAGS.number), value);
  if (value instanceof Uint8Array) return mixBytes(mix(0, TAGS.bytes), pinned?.leafOf(value) ?? value);
  if (value instanceof Date) return mixNumber(mix(0, TAGS.date), (pinned?.leafOf(value) ?? value).getTime());
  // The text of a function differs between builds. A checkpoint refuses it anyway.
  return mixText(mix(0, TAGS.other), typeof value === 'function' ? '' : String(value));
};

const workOf = (leaf: unknown): number =>
  typeof leaf === 'string' || leaf instanceof Uint8Array ? 1 + Math.floor(leaf.length / BYTES_PER_WORK) : 1;
