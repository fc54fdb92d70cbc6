/**
 * Copies the queries and results that pass between a caller and a machine on the same thread. Otherwise a caller's edit of a
 * result would change one replica, and a later operation would change a result that is on its way.
 */

import { EventEmitter } from 'node:events';
import { Stream } from 'node:stream';
import { isDeepStrictEqual, types } from 'node:util';
import { isConstant, isObject } from './constants.ts';

/** Up to this length, listing the keys of an array is the faster way to find properties beside its elements. */
const SHORT_ARRAY = 16;

/** Matches the source of a class whose private fields are kept in a `WeakMap`, by its author or by a compiler. */
const FIELD_IN_WEAK_MAP = /\.get\(this\)|_private(Get|Add)\(|_class_?private_?field/i;

/**
 * Matches each private name in the source of a class. The first group captures a preceding dot, which marks a use, or a
 * preceding `static`.
 */
const PRIVATE_NAME = /(\.|\bstatic[\s*]*(?:(?:async|get|set)[\s*]*)?)?(#[\p{ID_Continue}$]+)/gu;

/** The names of the properties that every `EventEmitter` has. */
const EMITTER_KEYS = new Set(Object.keys(new EventEmitter()));

type Fields = Record<PropertyKey, unknown>;

/** Takes the place of a result that contains an instance with private fields, which nothing can copy. */
export class Uncopyable {
  /** The error message, which says why the result cannot be copied and what to do about it. */
  readonly detail: string;
  /** The facts of the error. A handle recognizes the error by `className`, and gives its own advice. */
  readonly facts: { readonly className: string };

  constructor(className: string) {
    this.facts = { className };
    this.detail = `the result contains an instance of the class ${className}, whose private fields cannot be copied for the caller. Return plain data, or freeze the instance if it never changes`;
  }
}

/**
 * Copies plain objects, arrays, maps, sets, dates and bytes, at any depth, with their cycles and their enumerable properties.
 * All else stays the same object, and so does what is frozen at every depth. `structuredClone` would refuse or flatten
 * such values. Never throws.
 */
export const copyOfQuery = <T>(query: T): T => copy(query, false) as T;

/** Like `copyOfQuery`, but it also copies instances of the user's classes, since they may be a part of the state. */
export const copyOfResult = (result: unknown): unknown => copy(result, true);

const copy = (value: unknown, copiesInstances: boolean): unknown => {
  if (!isObject(value)) return value;
  try {
    return new Copying(value, copiesInstances).run();
  } catch {
    // Return the value without a copy. A getter or a proxy has thrown, so it is not plain data.
    return value;
  }
};

/**
 * Makes one deep copy. It works through a list instead of recursing, since a deeply nested result would overflow the
 * stack.
 */
class Copying {
  readonly #original: object;
  readonly #copiesInstances: boolean;
  readonly #root: object;
  /** The copies of nested objects, by their originals. Undefined until there is one, since most results are flat. */
  #copies: Map<object, object> | undefined;
  #changeable: Set<object> | undefined;
  #uncopyable: Uncopyable | undefined;

  constructor(original: object, copiesInstances: boolean) {
    this.#original = original;
    this.#copiesInstances = copiesInstances;
    this.#root = this.#begin(original);
  }

  run(): object {
    if (this.#root !== this.#original) this.#fill(this.#root, this.#original);
    // Fill the nested copies. The loop also visits those that `#fill` adds to the map meanwhile.
    if (this.#copies !== undefined) for (const [original, made] of this.#copies) this.#fill(made, original);
    return this.#uncopyable ?? this.#root;
  }

  /** Makes a shallow copy, which `#fill` completes. Returns `value` itself if it is not to be copied. */
  #begin(value: object): object {
    if (Object.isFrozen(value) && isConstant(value, (this.#changeable ??= new Set()))) return value;
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (prototype === Object.prototype) return { ...value };
    if (prototype === null) return Object.assign(Object.create(null) as object, value);
    if (!isOfUsersClass(value, prototype)) return shallowCopy(value, prototype) ?? value;
    if (!this.#copiesInstances || isShareable(value)) return value;
    if (!hasPrivateFields(prototype)) return shallowInstance(value, prototype);
    this.#uncopyable ??= new Uncopyable(value.constructor.name);
    return value;
  }

  /** Completes a shallow copy with copies of the objects that the original contains. */
  #fill(made: object, original: object): void {
    const prototype: unknown = Object.getPrototypeOf(made);
    if (prototype === Object.prototype || prototype === null) return this.#fillFields(made);
    if (Array.isArray(made) || types.isTypedArray(made)) {
      const hasMore = hasProperties(original as unknown[], made);
      if (Array.isArray(made))
        for (let at = 0; at < made.length; at++) if (isObject(made[at])) made[at] = this.#copyOf(made[at]);
      if (hasMore) this.#addProperties(made, original, Object.keys(original));
      return;
    }
    // Use the methods of `Map` and `Set` themselves, since a subclass may override them to do more than add an entry.
    if (types.isMap(made))
      for (const [key, item] of Map.prototype.entries.call(original))
        Map.prototype.set.call(made, this.#copyOf(key), this.#copyOf(item));
    else if (types.isSet(made))
      for (const item of Set.prototype.values.call(original))
        Set.prototype.add.call(made, this.#copyOf(item));
    const isCollection = types.isMap(made) || types.isSet(made);
    this.#addProperties(made, original, isCollection ? Object.keys(original) : Reflect.ownKeys(original));
  }

  #fillFields(made: object): void {
    const fields = made as Fields;
    for (const key in fields) {
      const field = fields[key];
      if (isObject(field)) fields[key] = this.#copyOf(field);
    }
  }

  /**
   * Copies the properties among `keys` that the copy still lacks. A getter is called now, and its value is stored,
   * since it may read the machine's state, which changes later.
   */
  #addProperties(made: object, original: object, keys: readonly PropertyKey[]): void {
    for (const key of keys) {
      if (Object.hasOwn(made, key)) continue;
      const enumerable = Object.prototype.propertyIsEnumerable.call(original, key);
      const value = this.#copyOf((original as Fields)[key]);
      Object.defineProperty(made, key, { value, enumerable, writable: true, configurable: true });
    }
  }

  #copyOf(value: unknown): unknown {
    if (!isObject(value)) return value;
    if (value === this.#original) return this.#root;
    const known = this.#copies?.get(value);
    if (known !== undefined) return known;
    const made = this.#begin(value);
    if (made !== value) (this.#copies ??= new Map()).set(value, made);
    return made;
  }
}

/**
 * Whether the value is an instance of a user's class, and not of a built-in one. It examines the chain of prototypes
 * instead of using `instanceof`, since the value may come from another realm.
 */
const isOfUsersClass = (value: object, prototype: object): boolean => {
  // Recognize a subclass of `Array` by its prototype: `Array.prototype` is itself an array, and the prototype of a
  // subclass is not.
  if (Array.isArray(value)) return !Array.isArray(prototype);
  if (types.isTypedArray(value))
    return prototype !== Buffer.prototype && !Object.hasOwn(prototype, 'BYTES_PER_ELEMENT');
  const parent = Object.getPrototypeOf(prototype) as object | null;
  if (parent === null) return !Object.hasOwn(prototype, 'hasOwnProperty');
  if (types.isMap(value) || types.isSet(value) || types.isDate(value))
    return Object.getPrototypeOf(parent) !== null;
  if (types.isNativeError(value)) return true;
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (tag === 'Object') return true;
  // The value has a `Symbol.toStringTag`, as do the other classes of JavaScript and Node.js, such as `Promise` and
  // `URL`. Those are global or show no fields, so count it as a user's class only if neither applies.
  return !(tag in globalThis) && Object.keys(value).length > 0 && !hasPrivateFields(prototype);
};

/**
 * Makes a shallow copy of a built-in value. An array or bytes are copied with their elements, while a map or set starts
 * empty. Returns undefined for a kind of value that is not copied.
 */
const shallowCopy = (value: object, prototype: object): object | undefined => {
  if (Array.isArray(value)) return Array.isArray(prototype) ? value.slice() : Array.from(value);
  if (types.isTypedArray(value)) {
    if (types.isSharedArrayBuffer(value.buffer)) return value;
    // Avoid the `slice` of a Buffer, which returns a view instead of a copy.
    return Buffer.isBuffer(value) ? Buffer.from(value) : Uint8Array.prototype.slice.call(value);
  }
  if (types.isMap(value)) return new Map();
  if (types.isSet(value)) return new Set();
  if (types.isDate(value) || types.isArrayBuffer(value) || types.isDataView(value))
    return structuredClone(value);
  return Object.hasOwn(prototype, 'hasOwnProperty') ? { ...value } : undefined;
};

/** Makes an object of the same class as `value`, without its properties. The class's constructor does not run. */
const shallowInstance = (value: object, prototype: object): object => {
  if (types.isNativeError(value)) {
    const error = new Error();
    delete error.stack;
    return Object.setPrototypeOf(error, prototype) as object;
  }
  const made = types.isTypedArray(value) ? structuredClone(value) : shallowCopy(value, prototype);
  return (made === undefined ? Object.create(prototype) : Object.setPrototypeOf(made, prototype)) as object;
};

/**
 * Whether an instance is passed to the caller as it is, without a copy. That applies to values that callers compare
 * with `===`: an error without nested data, an instance without any data, and a static member of its own class. It also
 * applies to a stream or a bare emitter, whose copy would get no events.
 */
const isShareable = (value: object): boolean => {
  if (types.isNativeError(value)) return !Object.values(value).some(isObject);
  if (value instanceof Stream || Object.values(value.constructor ?? {}).includes(value)) return true;
  if (value instanceof EventEmitter && Object.keys(value).every((key) => EMITTER_KEYS.has(key)))
    return !hasPrivateFields(Object.getPrototypeOf(value) as object);
  const isOrdinary = Object.prototype.toString.call(value) === '[object Object]';
  return (
    isOrdinary &&
    Reflect.ownKeys(value).length === 0 &&
    !hasPrivateFields(Object.getPrototypeOf(value) as object)
  );
};

/** Caches, for each prototype, whether its class or one of its base classes has private fields. */
const privateFields = new WeakMap<object, boolean>();

const hasPrivateFields = (prototype: object | null): boolean => {
  if (prototype === null) return false;
  let has = privateFields.get(prototype);
  if (has === undefined) {
    const Class: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
    const source = typeof Class === 'function' ? Function.prototype.toString.call(Class) : '';
    has =
      declaresPrivateFields(source) || hasPrivateFields(Object.getPrototypeOf(prototype) as object | null);
    privateFields.set(prototype, has);
  }
  return has;
};

/**
 * Whether the source of a class has a private member that is not static. The name must be both declared and used, since
 * a `#name` in a string or comment seldom appears in both forms.
 */
const declaresPrivateFields = (source: string): boolean => {
  const names = [...source.matchAll(PRIVATE_NAME)];
  const used = new Set(names.filter(([, before]) => before === '.').map(([, , name]) => name));
  return FIELD_IN_WEAK_MAP.test(source) || names.some(([, before, name]) => !before && used.has(name));
};

/**
 * Whether an array has properties besides its elements, as the result of a regular expression's `exec` does. `elements`
 * is a copy of only the elements.
 */
const hasProperties = (array: ArrayLike<unknown>, elements: ArrayLike<unknown>): boolean =>
  array.length <= SHORT_ARRAY
    ? Object.keys(array).length !== array.length
    : !isDeepStrictEqual(array, elements);
