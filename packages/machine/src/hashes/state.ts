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
  const root = frameOf([state], pinned);
  known.add(root.container, TAGS.cycle);
  const frames = [root];
  let work = 0;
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
    if (hash === undefined) {
      known.add(value as object, TAGS.cycle);
      frames.push(frameOf(value as object, pinned));
    } else add(frame, hash);
    work += hash === undefined ? OBJECT_WORK : workOf(value);
    if (work < STEP_WORK) continue;
    yield work;
    work = 0;
  }
  return hashText(root.hash);
}

const isContainer = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !(value instanceof Uint8Array || value instanceof Date);

const frameOf = (container: object, pinned: Pinned | undefined): Frame => {
  const frame = (hash: number, values: Iterator<unknown>, keys?: readonly string[]): Frame => ({
    container,
    values,
    keys,
    index: 0,
    changes: 0,
    hash,
  });
  if (Array.isArray(container)) return frame(TAGS.array, container.values());
  if (container instanceof Map) return frame(TAGS.map, keysAndValues(container));
  if (container instanceof Set) return frame(TAGS.set, container.values());
  const { keys, values } = pinned?.entriesOf(container) ?? {
    keys: Object.keys(container),
    values: Object.values(container),
  };
  return frame(TAGS.object, values.values(), keys as readonly string[]);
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
  frame.hash = key === undefined ? mix(mix(frame.hash, 0), hash) : (frame.hash + mixText(hash, key)) | 0;
};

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
