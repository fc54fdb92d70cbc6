/** `structuredClone` refuses proxies. So they are replaced first, and the native function decides everything else. */

import { types } from 'node:util';
import { draftOf, isObject } from './draft.ts';
import { lengthen } from './elements.ts';
import { setProperty, type Properties } from './object-draft.ts';

/** Taken now, since the global is replaced while a handler runs. */
const nativeClone = structuredClone;

/** An empty object of the kind that the clone will have, or `undefined` if the object cannot hold a proxy. */
const emptyLike = (object: object): object | undefined => {
  if (Array.isArray(object)) return lengthen([], object.length);
  if (types.isMap(object)) return new Map();
  if (types.isSet(object)) return new Set();
  return Object.prototype.toString.call(object) === '[object Object]' ? {} : undefined;
};

const withoutProxies = (root: unknown): unknown => {
  const copies = new Map<object, object>();
  const unfilled: [source: object, copy: object][] = [];
  const begin = (value: unknown): unknown => {
    if (!isObject(value)) return value;
    if (copies.has(value)) return copies.get(value);
    const draft = draftOf(value);
    draft?.checkOpen();
    const source = draft?.shallowCopy() ?? value;
    const copy = emptyLike(source);
    if (copy === undefined) return value;
    copies.set(value, copy);
    unfilled.push([source, copy]);
    return copy;
  };
  const result = begin(root);
  for (const [source, copy] of unfilled) {
    if (copy instanceof Map)
      for (const [key, value] of source as typeof copy) copy.set(begin(key), begin(value));
    else if (copy instanceof Set) for (const member of source as typeof copy) copy.add(begin(member));
    else
      for (const [key, value] of Object.entries(source)) setProperty(copy as Properties, key, begin(value));
  }
  return result;
};

/** Runs `body` with `cloneDraft` as the global `structuredClone`. */
export const withCloneDraft = <T>(body: () => T): T => {
  const { structuredClone } = globalThis;
  globalThis.structuredClone = cloneDraft;
  try {
    return body();
  } finally {
    globalThis.structuredClone = structuredClone;
  }
};

/** `structuredClone` for values that may contain what a handler sees. */
export const cloneDraft: typeof structuredClone = (value, options) =>
  nativeClone(withoutProxies(value) as typeof value, options);
