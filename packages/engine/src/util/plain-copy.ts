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

/** Finds a private field that the author of a class, or a compiler, keeps in a `WeakMap`. */
const FIELD_IN_WEAK_MAP = /\.get\(this\)|_private(Get|Add)\(|_class_?private_?field/i;

/** Finds each private name in the source of a class, with the dot of a use or the `static` of a declaration. */
const PRIVATE_NAME = /(\.|\bstatic[\s*]*(?:(?:async|get|set)[\s*]*)?)?(#[\p{ID_Continue}$]+)/gu;

/** The properties that every emitter has. */
const EMITTER_KEYS = new Set(Object.keys(new EventEmitter()));

type Fields = Record<PropertyKey, unknown>;

/** Takes the place of a result that contains an instance with private fields, which nothing can copy. */
export class Uncopyable {
  /** The cause, and the step to take. */
  readonly detail: string;
  /** A handle recognizes the error by this fact, and gives its own advice. */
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
    // A getter or a proxy has thrown, so this is no plain data.
    return value;
  }
};

/** Works through a list, since a result may be deeper than the stack. */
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
    // The loop also reaches the copies that are added meanwhile.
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
    // The methods of a subclass may do more than add an entry.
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

  /** Gives the copy those of the original's properties that it lacks. A getter is called now, since it may read the state. */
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

/** The value may come from another realm, so its class is judged by its chain of prototypes. */
const isOfUsersClass = (value: object, prototype: object): boolean => {
  // `Array.prototype` is an array, and the prototype of a subclass is not.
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
  // The other classes of JavaScript and Node.js, such as `Promise` and `URL`, have a tag, and are global or show no fields.
  return !(tag in globalThis) && Object.keys(value).length > 0 && !hasPrivateFields(prototype);
};

/** Copies the elements of an array or bytes, and nothing of a map or set. Returns undefined for a value of another kind. */
const shallowCopy = (value: object, prototype: object): object | undefined => {
  if (Array.isArray(value)) return Array.isArray(prototype) ? value.slice() : Array.from(value);
  if (types.isTypedArray(value)) {
    if (types.isSharedArrayBuffer(value.buffer)) return value;
    // The `slice` of a Buffer would make no copy.
    return Buffer.isBuffer(value) ? Buffer.from(value) : Uint8Array.prototype.slice.call(value);
  }
  if (types.isMap(value)) return new Map();
  if (types.isSet(value)) return new Set();
  if (types.isDate(value) || types.isArrayBuffer(value) || types.isDataView(value))
    return structuredClone(value);
  return Object.hasOwn(prototype, 'hasOwnProperty') ? { ...value } : undefined;
};

/** An object of the same class, without the properties. Its constructor does not run. */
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
 * Whether an instance stays the same object. Callers compare an error without nested data, an instance without any
 * data, and a static member of its own class with `===`. A copy of a stream or of a bare emitter would get no events.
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

/** By prototype, whether the class or one of its base classes has private fields. */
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

/** Whether the source of a class both declares and uses a private member that is not static. A text seldom does both. */
const declaresPrivateFields = (source: string): boolean => {
  const names = [...source.matchAll(PRIVATE_NAME)];
  const used = new Set(names.filter(([, before]) => before === '.').map(([, , name]) => name));
  return FIELD_IN_WEAK_MAP.test(source) || names.some(([, before, name]) => !before && used.has(name));
};

/** Whether an array has more than its elements, as the match of a regular expression does. */
const hasProperties = (array: ArrayLike<unknown>, elements: ArrayLike<unknown>): boolean =>
  array.length <= SHORT_ARRAY
    ? Object.keys(array).length !== array.length
    : !isDeepStrictEqual(array, elements);
