/**
 * The 32-bit digest of a key's record. Nodes of different releases compare it, so it must never change.
 *
 * It does not depend on which equal objects are one object. Replicas differ in that when a state holds a constant of a
 * module, because a load replaces the constant by a copy.
 */

import { hash } from 'node:crypto';
import { encodePooled, kindOf } from '@gaios/codec';
import { encodeTree } from '@gaios/codec/internal';
import { GaiosError } from '@gaios/sm-base';
import { isObject } from './check.ts';
import { decodeRecord } from './records.ts';

const TREE_BYTES_MAX = 16 * 1024 * 1024;
/** The codec writes these bytes before an object that occurs twice. */
const SHARED_TAG = Buffer.of(0xd8, 28);
/** In a graph, the digest of an object covers this many levels below it. */
const GRAPH_LEVELS = 32;
const EXACT = { exact: true, bytesMax: Infinity };

/** Hashes the record as a tree, in which each shared object is repeated. If that is endless or too large, hashes it as a graph. */
export const digestOf = (record: Uint8Array): number => {
  if (record.length <= TREE_BYTES_MAX && !Buffer.from(record).includes(SHARED_TAG))
    return digestOfBytes(record);
  const root = decodeRecord(record);
  try {
    return digestOfBytes(encodeTree(root, TREE_BYTES_MAX));
  } catch (error) {
    if (error instanceof GaiosError) return digestOfGraph(root);
    throw error;
  }
};

const digestOfBytes = (bytes: Uint8Array): number => Number(`0x${hash('sha256', bytes).slice(0, 8)}`) | 0;

/**
 * Gives each object a digest of its own contents, and then mixes in the digests of its children, once for each level.
 * This is known as color refinement. The sum counts equal digests once, so a copy of an object does not change it.
 */
const digestOfGraph = (root: object): number => {
  const indexes = new Map([[root, 0]]);
  const nodes: { readonly own: number; readonly children: readonly number[] }[] = [];
  // The loop also visits the objects that it adds.
  for (const object of indexes.keys()) {
    const children: number[] = [];
    const contents = contentsOf(object, (item) => {
      if (!isObject(item)) return item;
      if (!indexes.has(item)) indexes.set(item, indexes.size);
      children.push(indexes.get(item)!);
      return [];
    });
    nodes.push({ own: digestOfBytes(encodePooled(contents, EXACT)), children });
  }
  let digests = nodes.map(({ own }) => own);
  for (let level = 0; level < GRAPH_LEVELS; level++) {
    const below = digests;
    digests = nodes.map(({ own, children }) =>
      children.reduce((sum, child) => mix(sum + below[child]!), own),
    );
  }
  return [...new Set(digests)].reduce((sum, digest) => (sum + digest) | 0, 0);
};

/** Returns the kind, keys and values of a container, with `replace` applied to its items. A Date or bytes stay as they are. */
const contentsOf = (object: object, replace: (item: unknown) => unknown): unknown => {
  const kind = kindOf(object);
  if (kind === 'date' || kind === 'bytes' || kind === 'buffer') return object;
  if (kind === 'array' || kind === 'set') return [kind, Array.from(object as Iterable<unknown>, replace)];
  if (kind === 'map')
    return [kind, Array.from(object as Map<unknown, unknown>, (entry) => entry.map(replace))];
  return [kind, Object.keys(object), Object.values(object).map(replace)];
};

/** The finalizer of MurmurHash3. */
const mix = (bits: number): number => {
  const first = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
};
