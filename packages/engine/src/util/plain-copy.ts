/**
 * Copies the queries and results that pass between a caller and a machine on the same thread. Otherwise a caller's edit of a
 * result would change one replica, and a later operation would change a result that is on its way.
 */

import { isDeepStrictEqual, types } from 'node:util';

/** Up to this length, listing the keys of an array is the faster way to find properties beside its elements. */
const SHORT_ARRAY = 16;

type Fields = Record<string, unknown>;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/**
 * Copies plain objects, arrays, maps, sets, dates and typed arrays, at any depth and with their cycles. Whatever a copy would
 * spoil stays the same object: an instance of another class, a function, shared memory, and a frozen constant, which may be
 * compared by identity. `structuredClone` would refuse or flatten those. Never throws.
 */
export const plainCopy = <T>(value: T): T => {
  if (!isObject(value)) return value;
  try {
    return new Copying(value).run() as T;
  } catch {
    // A getter or a proxy has thrown, so this is no plain data.
    return value;
  }
};

/** Works through a list, since a result may be deeper than the stack. */
class Copying {
  readonly #original: object;
  readonly #root: object;
  /** The copies of nested objects, by their originals. Undefined until there is one, since most results are flat. */
  #copies: Map<object, object> | undefined;

  constructor(original: object) {
    this.#original = original;
    this.#root = shallowCopy(original);
  }

  run(): object {
    if (this.#root !== this.#original) this.#fill(this.#root, this.#original);
    // The loop also reaches the copies that are added meanwhile.
    if (this.#copies !== undefined) for (const [original, made] of this.#copies) this.#fill(made, original);
    return this.#root;
  }

  /** Completes a shallow copy with copies of the objects that the original contains. */
  #fill(made: object, original: object): void {
    if (Array.isArray(made)) {
      const hasMore = hasProperties(original as unknown[], made);
      if (hasMore) return this.#fillFields(Object.assign(made, original));
      for (let at = 0; at < made.length; at++) if (isObject(made[at])) made[at] = this.#copyOf(made[at]);
    } else if (made instanceof Map) {
      for (const [key, item] of original as typeof made) made.set(this.#copyOf(key), this.#copyOf(item));
    } else if (made instanceof Set) {
      for (const item of original as typeof made) made.add(this.#copyOf(item));
    } else if (!ArrayBuffer.isView(made)) this.#fillFields(made);
  }

  #fillFields(made: object): void {
    const fields = made as Fields;
    for (const key in fields) {
      const field = fields[key];
      if (isObject(field)) fields[key] = this.#copyOf(field);
    }
  }

  #copyOf(value: unknown): unknown {
    if (!isObject(value)) return value;
    if (value === this.#original) return this.#root;
    const known = this.#copies?.get(value);
    if (known !== undefined) return known;
    const made = shallowCopy(value);
    if (made !== value) (this.#copies ??= new Map()).set(value, made);
    return made;
  }
}

/** Returns `value` itself if it is not to be copied. A map or set is still empty. */
const shallowCopy = (value: object): object => {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype) return isConstant(value) ? value : { ...value };
  if (prototype === null)
    return isConstant(value) ? value : Object.assign(Object.create(null) as object, value);
  // `Array.prototype` is an array, and the prototype of a subclass is not.
  if (Array.isArray(value)) return Array.isArray(prototype) && !isConstant(value) ? value.slice() : value;
  if (types.isTypedArray(value)) return copyOfTypedArray(value, prototype);
  // The value may come from another realm, so its class is judged by the length of its chain of prototypes.
  const parent = Object.getPrototypeOf(prototype) as object | null;
  if (parent === null)
    return Object.hasOwn(prototype, 'hasOwnProperty') && !isConstant(value) ? { ...value } : value;
  if (Object.getPrototypeOf(parent) !== null) return value;
  if (types.isMap(value)) return new Map();
  if (types.isSet(value)) return new Set();
  return types.isDate(value) ? structuredClone(value) : value;
};

const copyOfTypedArray = (value: NodeJS.TypedArray, prototype: object): object => {
  if (types.isSharedArrayBuffer(value.buffer)) return value;
  // The `slice` of a Buffer would make no copy.
  if (prototype === Buffer.prototype) return Buffer.from(value as Buffer);
  return Object.hasOwn(prototype, 'BYTES_PER_ELEMENT') ? value.slice() : value;
};

const isConstant = (value: object): boolean => Object.isFrozen(value) && !Object.values(value).some(isObject);

/** Whether an array has more than its elements, as the match of a regular expression does. */
const hasProperties = (array: readonly unknown[], elements: readonly unknown[]): boolean =>
  array.length <= SHORT_ARRAY
    ? Object.keys(array).length !== array.length
    : !isDeepStrictEqual(array, elements);
