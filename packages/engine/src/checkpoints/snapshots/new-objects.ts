/**
 * Creates fresh objects of a `SnapshotStateMachine`'s class, into which a snapshot is loaded to test it. Each is like
 * the running object before its first operation or load.
 *
 * The option `stateMachines` cannot be used to create them. That function may return the running object, or remember
 * the last object that it has made, as the tutorial's does. A constructor may do that, too. So a new object gets a copy
 * of the fields that the running object had at its start. The constructor is run only if it is evidently harmless, and
 * only then can the object have `#private` members.
 */

import { types } from 'node:util';
import { OPEN_GROUP, type SnapshotStateMachine } from '@gaios/sm-base';
import { constructsHarmlessly, hasOnlyPublicState } from './class-source.ts';
import { loadsOutside, LOGS } from './method-source.ts';

/** Initial fields with more values than this are not copied, since that would hold up the start. */
const VALUES_MAX = 200_000;
/** For `VALUES_MAX`, this many bytes of a typed array count as one value. */
const VALUE_BYTES = 64;

/**
 * The stub throws after this many uses by one object. Otherwise a loop that waits for it, such as `while (heap.size)`,
 * would never end.
 */
const STUB_USES_MAX = 1_000_000;

type Class = new (...given: unknown[]) => SnapshotStateMachine;

const isObject = (value: unknown): value is object =>
  typeof value === 'function' || (typeof value === 'object' && value !== null);

const ignore = (): void => {};
const isLog = (key: PropertyKey): boolean => typeof key === 'string' && LOGS.test(key);

/** Reads an own property without running a getter. A value of null is returned as undefined. */
const fieldOf = (owner: unknown, key: PropertyKey): unknown =>
  isObject(owner) ? (Reflect.getOwnPropertyDescriptor(owner, key)?.value ?? undefined) : undefined;

/** Returns the prototype chain of an object, without `Object.prototype`. */
const prototypesOf = (value: object): object[] => {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype === null || Object.getPrototypeOf(prototype) === null
    ? []
    : [prototype, ...prototypesOf(prototype)];
};

/** Whether two values are the same function or of the same class. */
const isAlike = (a: unknown, b: unknown): boolean =>
  typeof a === 'function'
    ? typeof b === 'function' && String(a) === String(b)
    : isObject(a) && isObject(b) && prototypesOf(a).length > 0 && a.constructor === b.constructor;

/**
 * Makes deep copies of data. Anything that is not plain data, such as a listener or a connection, is replaced by the
 * stub.
 */
class Copier {
  /** How many values were replaced by the stub. */
  stubs = 0;
  /** The classes of the instances that were copied. */
  readonly classes = new Set<unknown>();
  readonly #stub: object;
  readonly #copies = new Map<object, unknown>();
  #values = 0;

  constructor(stub: object) {
    this.#stub = stub;
  }

  /** @throws RangeError if there is too much to copy */
  copy(value: unknown): unknown {
    this.#values += 1 + (ArrayBuffer.isView(value) ? value.byteLength / VALUE_BYTES : 0);
    if (this.#values > VALUES_MAX) throw new RangeError('too many values');
    if (!isObject(value)) return value;
    const copy = this.#copies.get(value) ?? this.#copyObject(value);
    this.#copies.set(value, copy);
    if (copy === this.#stub) this.stubs++;
    return copy;
  }

  #copyObject(value: object): unknown {
    if (typeof value === 'function' || types.isProxy(value)) return this.#stub;
    if (types.isTypedArray(value)) return Uint8Array.prototype.slice.call(value);
    if (types.isDate(value)) return structuredClone(value);
    const prototypes = prototypesOf(value);
    const collection = Array.isArray(value)
      ? []
      : types.isMap(value)
        ? new Map()
        : types.isSet(value) && new Set();
    const classes = collection === false ? prototypes : prototypes.slice(0, -1);
    if (!classes.every(({ constructor }) => hasOnlyPublicState(constructor))) return this.#stub;
    for (const { constructor } of classes) this.classes.add(constructor);
    const copy = Object.setPrototypeOf(collection || {}, Object.getPrototypeOf(value) as object) as object;
    const { stubs } = this;
    this.#copies.set(value, copy);
    if (types.isMap(value))
      for (const [key, each] of value) Map.prototype.set.call(copy, this.copy(key), this.copy(each));
    if (types.isSet(value)) for (const each of value) Set.prototype.add.call(copy, this.copy(each));
    const keys = Reflect.ownKeys(value);
    for (const key of keys) {
      const logs = isLog(key) && typeof fieldOf(value, key) === 'function';
      Reflect.defineProperty(copy, key, logs ? { value: ignore, enumerable: true } : this.field(value, key));
    }
    // Replace a class instance by the stub if it contains a callback or a handle. Its copy could have side effects, as
    // a timer or a client does.
    if (classes.length > 0 && this.stubs > stubs) return this.#stub;
    const isConstant =
      Object.isFrozen(value) &&
      !types.isMap(value) &&
      !types.isSet(value) &&
      keys.every(
        (key) => Reflect.get(copy, key) !== this.#stub && Reflect.get(copy, key) === Reflect.get(value, key),
      );
    return isConstant ? value : copy;
  }

  /**
   * Returns the descriptor for a copy of one property. A getter or setter is replaced by the stub, since it may be
   * bound to the running object.
   */
  field(owner: object, key: PropertyKey): PropertyDescriptor {
    const { get, set, ...field } = Reflect.getOwnPropertyDescriptor(owner, key)!;
    return { ...field, value: this.copy(get ?? set ?? field.value) };
  }
}

export class NewObjects {
  /** Why no new object can be made, as text that can follow "because". Undefined if one can be made. */
  readonly obstacle: string | undefined;
  /** Whether a new object has used the stub. If so, a failed test proves nothing about the class. */
  hasUsedStub = false;
  /** The machine's class and its base classes, without those of Gaios. */
  readonly classes: readonly unknown[];
  readonly #machine: SnapshotStateMachine;
  readonly #fields = {};
  /** The original values of the fields that could not be copied, and so hold the stub in `#fields`. */
  readonly #uncopied = new Map<PropertyKey, unknown>();
  /**
   * The constructor that `make` runs. It is the class's own if that is harmless, and otherwise only the constructor of
   * `SnapshotStateMachine`.
   */
  readonly #runs: Class | undefined;
  readonly #stub: object;
  #stubUses = 0;

  /** Call before the machine executes or loads anything. */
  constructor(machine: SnapshotStateMachine) {
    this.#machine = machine;
    const use = (): object => {
      this.hasUsedStub = true;
      if (++this.#stubUses > STUB_USES_MAX) throw new RangeError('a stub was used too often');
      return this.#stub;
    };
    const memberOf = (key: string | symbol): unknown => {
      if (isLog(key)) return ignore;
      const stub = use();
      return key === 'then' ? undefined : key === Symbol.toPrimitive ? () => 0 : stub;
    };
    this.#stub = new Proxy(() => {}, {
      get: (_, key) => memberOf(key),
      // A call of the stub returns the stub. If it returned undefined, background work that a load does not await could
      // throw, and nobody could catch that error.
      apply: use,
      set: () => Boolean(use()),
      has: () => !use(),
      ownKeys: (target) => (use(), Reflect.ownKeys(target)),
      getPrototypeOf: () => (use(), null),
    });
    const prototypes = prototypesOf(machine);
    const base = prototypes.findLastIndex((each) => Object.hasOwn(each, 'loadCheckpoint'));
    const own = prototypes.slice(0, Math.max(0, base));
    const classes = (this.classes = own.map(({ constructor }) => constructor));
    if (own.length === 0 || types.isProxy(machine)) this.obstacle = 'it is no object of a class';
    else if (machine[OPEN_GROUP] === undefined && classes.every(constructsHarmlessly))
      this.#runs = classes[0] as Class;
    else if (classes.every(hasOnlyPublicState)) this.#runs = prototypes[base]!.constructor as Class;
    else
      this.obstacle =
        'it has #private members that Gaios cannot set up without side effects or without the arguments of its constructor';
    this.obstacle ??= this.#keepFields();
  }

  /**
   * Whether the program may have set something up after `Node.run`: a field that had no value at the start has one now, or an
   * object in a field has gained a function or an instance.
   */
  get hasLateField(): boolean {
    const isService = (value: unknown): boolean =>
      isObject(value) && !Array.isArray(value) && prototypesOf(value).length > 0;
    return Reflect.ownKeys(this.#machine).some((key) => {
      const [first, present] = [fieldOf(this.#fields, key), fieldOf(this.#machine, key)];
      if (first === undefined) return present !== undefined;
      if (!isObject(present) || prototypesOf(present).length > 0) return false;
      return Object.keys(present).some(
        (each) => fieldOf(first, each) === undefined && isService(fieldOf(present, each)),
      );
    });
  }

  /** Creates a new object with copies of the initial fields. @throws what the constructor throws */
  make(): SnapshotStateMachine {
    const { hasUsedStub } = this;
    this.#stubUses = 0;
    const { constructor } = Object.getPrototypeOf(this.#machine) as object;
    const given = Array.from({ length: constructor.length }, () => this.#stub);
    const made = Reflect.construct(this.#runs!, given, constructor) as SnapshotStateMachine;
    const copier = new Copier(this.#stub);
    for (const key of Reflect.ownKeys(this.#fields)) {
      const value: unknown = Reflect.getOwnPropertyDescriptor(made, key)?.value;
      // Keep a value that could not be copied if the constructor has made an equivalent one, such as an emitter or an
      // arrow function.
      const first = this.#uncopied.get(key);
      if (!types.isProxy(value) && value !== first && isAlike(first, value)) continue;
      Reflect.defineProperty(made, key, copier.field(this.#fields, key));
    }
    this.hasUsedStub = hasUsedStub;
    return made;
  }

  /**
   * Copies the running object's initial fields. Returns the reason why no new object can be tested, if there is one.
   */
  #keepFields(): string | undefined {
    const copier = new Copier(this.#stub);
    try {
      for (const key of Reflect.ownKeys(this.#machine)) {
        const field = copier.field(this.#machine, key);
        Reflect.defineProperty(this.#fields, key, field);
        if (field.value === this.#stub)
          this.#uncopied.set(key, Reflect.getOwnPropertyDescriptor(this.#machine, key)?.value);
      }
    } catch {
      return 'its initial fields are too large to be copied';
    }
    return loadsOutside([...this.classes, ...copier.classes])
      ? 'its loadSnapshot changes something outside the object'
      : undefined;
  }
}
