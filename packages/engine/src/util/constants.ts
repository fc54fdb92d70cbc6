/** Recognizes values that nobody can change. A caller and a machine may share such a value, so it needs no copy. */

import { types } from 'node:util';

/** The objects that are known to be frozen at every depth. Nothing can thaw an object, so each is examined only once. */
const constants = new WeakSet<object>();

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/**
 * Whether an object is frozen at every depth. `changeable` caches the objects that were found to be changeable or to
 * contain something changeable, and this function adds to it. Pass the same set for all parts of one value, so that no
 * part is examined twice.
 */
export const isConstant = (root: object, changeable: Set<object>): boolean => {
  if (constants.has(root)) return true;
  if (changeable.has(root)) return false;
  /**
   * Maps each object that is reachable from `root` to the objects that contain it. The loop below also visits the keys
   * that it adds.
   */
  const holders = new Map<object, object[]>([[root, []]]);
  const found = new Set<object>();
  for (const object of holders.keys()) {
    const parts = changeable.has(object) ? undefined : frozenParts(object);
    if (parts === undefined) found.add(object);
    for (const part of parts ?? []) {
      if (constants.has(part)) continue;
      if (holders.get(part)?.push(object) === undefined) holders.set(part, [object]);
    }
  }
  for (const object of found) for (const holder of holders.get(object) ?? []) found.add(holder);
  for (const object of holders.keys()) (found.has(object) ? changeable : constants).add(object);
  return !found.has(root);
};

/** The objects that a frozen object contains. Returns undefined if the object itself can change. */
const frozenParts = (object: object): object[] | undefined => {
  const hasContents = types.isDate(object) || types.isAnyArrayBuffer(object) || types.isDataView(object);
  if (hasContents || !Object.isFrozen(object)) return undefined;
  const parts: unknown[] = [];
  if (types.isMap(object) || types.isSet(object)) {
    // Treat a frozen map or set as changeable, since `Object.freeze` does not protect its entries. The exception is one
    // whose `delete` was replaced, as libraries such as Immer do with all methods that change it.
    if (!Object.hasOwn(object, 'delete')) return undefined;
    for (const entry of object.entries()) parts.push(...entry);
  }
  for (const key of Reflect.ownKeys(object)) {
    const property = Reflect.getOwnPropertyDescriptor(object, key)!;
    // Treat an object with a getter as changeable, since the getter may return changing state. `stack` is exempt,
    // because V8 gives each error a getter for it.
    if (property.get !== undefined && key !== 'stack') return undefined;
    parts.push(property.value);
  }
  return parts.filter(isObject);
};
