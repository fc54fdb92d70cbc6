/** Recognizes values that nobody can change. A caller and a machine may share such a value, so it needs no copy. */

import { types } from 'node:util';

/** The objects that are known to be frozen at every depth. Nothing can thaw an object, so each is examined only once. */
const constants = new WeakSet<object>();

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/**
 * Whether an object is frozen at every depth. `changeable` has the frozen objects that were found to contain something
 * changeable, and gets more of them. Pass the same set for all parts of one value, so that no part is examined twice.
 */
export const isConstant = (root: object, changeable: Set<object>): boolean => {
  if (constants.has(root)) return true;
  if (changeable.has(root)) return false;
  /** Each object that is reached, with the objects that contain it. The loop also visits those that it adds. */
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
    // `Object.freeze` leaves the entries open. Libraries such as Immer also replace the methods that change them.
    if (!Object.hasOwn(object, 'delete')) return undefined;
    for (const entry of object.entries()) parts.push(...entry);
  }
  for (const key of Reflect.ownKeys(object)) {
    const property = Reflect.getOwnPropertyDescriptor(object, key)!;
    // A getter may show a state that changes. V8 gives each error a getter for its stack.
    if (property.get !== undefined && key !== 'stack') return undefined;
    parts.push(property.value);
  }
  return parts.filter(isObject);
};
