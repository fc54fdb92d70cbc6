/**
 * A draft stands for one object of the state, its base, during one transaction. The handler sees a proxy, and the draft
 * keeps what the handler changes. The base is written only at the commit, so a rollback has nothing to undo.
 *
 * Drafts hold *stored* values: primitives, objects of the state, and new objects that the handler made. The handler
 * gets *visible* values, in which a proxy takes the place of each object of the state.
 */

import { inspect } from 'node:util';
import type { Container } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import type { WriteHash } from '../hashes/writes.ts';
import type { Features } from '../protocol/features.ts';
import { notEncodable, pathTo, reasons, type PathNode } from './path.ts';

/** Checks a stored value, and returns what the state is to hold for it. */
export type Adopt = (stored: unknown, parent: PathNode, at: unknown) => unknown;

/** Something that is to be written to the state. All changes are prepared before the first is applied. */
export interface Change {
  /** The only object to which `apply` writes. */
  readonly base: object;
  /** Throws if the change cannot be stored. Leaves the state as it is. */
  prepare(adopt: Adopt): void;
  /** Adds what `prepare` has not adopted, such as deletions. */
  hashRest(writes: WriteHash): void;
  /** Does not fail. */
  apply(): void;
}

/**
 * `frozen`: a view has frozen or sealed an object that is to be changed. `slow`: this array needs an `ArrayCopy`.
 * `many`: the handler has touched more objects than its transaction allows.
 */
export type Obstacle =
  | { readonly kind: 'frozen' }
  | { readonly kind: 'many' }
  | { readonly kind: 'slow'; readonly length: number };

/** What a draft needs of its transaction. */
export interface Scope {
  readonly status: 'open' | 'read-only' | 'ended';
  readonly features: Features;
  readonly changes: Change[];
  writes: number;
  /** Fails the commit, even if the handler has caught it. */
  refusal: GaiosError | undefined;
  /** The visible value for a stored one. */
  show(stored: unknown, parent: PathNode, at: unknown): unknown;
  /** The stored value for a visible one. */
  store(visible: unknown): unknown;
  /** Converts a key that is only looked up, as `store` converts a value. */
  keyOf(visible: unknown): unknown;
  /** Abandons this run of the handler by throwing, if the transaction can run it again. Otherwise it does nothing. */
  restart(obstacle: Obstacle): void;
}

/** Stands for the value of a key or an index that does not exist. */
export const ABSENT = Symbol('absent');

export const DRAFT = Symbol('draft');

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** The draft whose proxy this is. */
export const draftOf = (value: unknown): Draft | undefined => {
  const draft = isObject(value) ? (value as { [DRAFT]?: Draft })[DRAFT] : undefined;
  // An object that inherits from a proxy finds its draft, too.
  return draft?.visible === value ? draft : undefined;
};

export const transactionEnded = (path: string): GaiosError =>
  new GaiosError(
    'TRANSACTION_ENDED',
    `${path} was used outside of the handler that read it; keep state only in \`state\`, and read it from there in each handler`,
    { facts: { path } },
  );

export const changedLate = (path: string): GaiosError =>
  new GaiosError(
    'TRANSACTION_ENDED',
    `${path} cannot be changed after its handler has returned; change it before any \`await\`, or in a timer of the machine`,
    { facts: { path } },
  );

/**
 * `console.log` bypasses the traps of a proxy and looks at its target. So the target is not the base, which would show
 * what is no longer so, but is empty and inherits this hook. Each proxy has its own target, since freezing locks the target.
 */
export const inspectDraft = (visible: unknown): unknown => draftOf(visible)?.inspect() ?? '[state]';

class ArrayTarget extends Array {
  // The default constructor would spread its arguments.
  // oxlint-disable-next-line no-useless-constructor
  constructor() {
    super();
  }

  [inspect.custom](): unknown {
    return inspectDraft(this);
  }
}

class ObjectTarget {
  [inspect.custom](): unknown {
    return inspectDraft(this);
  }
}

export type Key = string | symbol;
export type Methods<D> = Record<Key, (draft: D, given: unknown[]) => unknown>;
type Method = (this: unknown, ...given: unknown[]) => unknown;

/**
 * Replaces those methods of `prototype` that this version of Node.js has. The result gives the method for a draft and a
 * name, if there is one. On any object that is no such draft, or is locked, the method does what the native one does.
 */
export const methodsOf = (
  prototype: object,
  table: Methods<never>,
): ((draft: Draft, key: Key) => Method | undefined) => {
  const names = Reflect.ownKeys(table).filter((name) => name in prototype);
  const methods = new Map(names.map((name) => [name, table[name]!]));
  return (asked, key) => {
    const method = methods.get(key);
    return (
      method &&
      function (...given) {
        // A closure for each call is cheaper than asking the proxy for its draft.
        const draft = this === asked.visible ? asked : draftOf(this);
        if (draft?.kind !== asked.kind || draft.isLocked)
          return (Reflect.get(prototype, key) as Method).apply(this, given);
        draft.checkOpen();
        return method(draft as never, given);
      }
    );
  };
};

export const callable = (callback: unknown): Method => {
  if (typeof callback !== 'function') throw new TypeError('the callback is not a function');
  return callback as Method;
};

function getTrap(this: Draft, _: object, key: Key, receiver: unknown): unknown {
  if (key === DRAFT) return this;
  this.checkOpen();
  return this.read(key, receiver);
}

/** The handler of its own proxy. By default it has no properties of its own and takes none, as a map or a set. */
export abstract class Draft implements ProxyHandler<object>, Change, PathNode {
  // V8 looks for the trap at every access, without a cache. It finds the first own property fastest.
  readonly get = getTrap;
  abstract readonly base: object;
  readonly scope: Scope;
  readonly kind: Container;
  readonly parent: PathNode | undefined;
  readonly at: unknown;
  readonly visible: object;
  /**
   * The handler has frozen or sealed the proxy, or prevented extensions, which lasts until the transaction ends. The target
   * then holds the visible values, as the language demands, and each change is tried on the target first.
   */
  isLocked = false;
  #isChanged = false;
  #inspected: { readonly writes: number; readonly copy: object } | undefined;

  constructor(scope: Scope, kind: Container, parent: PathNode | undefined, at: unknown) {
    this.scope = scope;
    this.kind = kind;
    this.parent = parent;
    this.at = at;
    this.visible = this.createVisible();
  }

  /** Called before the fields of a subclass exist. */
  protected createVisible(): object {
    return new Proxy(this.kind === 'array' ? new ArrayTarget() : new ObjectTarget(), this);
  }

  abstract prepare(adopt: Adopt): void;
  abstract hashRest(writes: WriteHash): void;
  abstract apply(): void;
  /** A plain object of the same kind that holds the visible values. */
  abstract shallowCopy(): object;
  protected abstract prototype(): object | null;
  /** The value of a property, whether own or inherited. */
  abstract read(key: Key, receiver: unknown): unknown;

  /** The stored value of an own property, or `ABSENT`. */
  protected ownValue(_key: Key): unknown {
    return ABSENT;
  }

  protected keys(): Key[] {
    return [];
  }

  protected write(_key: Key, _visible: unknown): void {
    this.refuse(reasons.namedProperty(this.kind));
  }

  protected erase(_key: Key): boolean {
    return true;
  }

  checkOpen(): void {
    if (this.scope.status === 'ended') throw transactionEnded(pathTo(this.parent, this.at));
  }

  /** Marks the draft as changed. Call it before each change. */
  touch(): void {
    const { scope } = this;
    if (scope.status !== 'open') throw changedLate(pathTo(this.parent, this.at));
    scope.writes++;
    if (this.#isChanged) return;
    if (!Object.isExtensible(this.base)) scope.restart({ kind: 'frozen' });
    scope.changes.push(this);
    this.#isChanged = true;
  }

  /** The same copy until the next write, so that `console.log` recognises a cycle. */
  inspect(): unknown {
    const { status, writes } = this.scope;
    if (status === 'ended') return `[${pathTo(this.parent, this.at)}, read by a handler that has ended]`;
    if (this.#inspected?.writes !== writes) this.#inspected = { writes, copy: this.shallowCopy() };
    return this.#inspected.copy;
  }

  /**
   * Refuses an operation that a proxy cannot even pretend to do. It throws at once, so that the stack shows the line.
   */
  protected refuse(reason: string, parent = this.parent, at = this.at): never {
    this.checkOpen();
    const error = notEncodable(parent, at, reason);
    this.scope.refusal ??= error;
    throw error;
  }

  // The other traps

  set(target: object, key: Key, value: unknown, receiver: unknown): boolean {
    this.checkOpen();
    if (this.isLocked) return Reflect.set(target, key, value, receiver);
    // The language's own rules then find the receiver's property, or the setter of `__proto__`.
    if (receiver !== this.visible || (key === '__proto__' && this.ownValue(key) === ABSENT))
      return Reflect.set(Object.create(this.prototype()) as object, key, value, receiver);
    this.write(key, value);
    return true;
  }

  has(_: object, key: Key): boolean {
    this.checkOpen();
    const prototype = this.prototype();
    return this.ownValue(key) !== ABSENT || (prototype !== null && key in prototype);
  }

  deleteProperty(target: object, key: Key): boolean {
    this.checkOpen();
    return (!this.isLocked || Reflect.deleteProperty(target, key)) && this.erase(key);
  }

  ownKeys(): Key[] {
    this.checkOpen();
    return this.keys();
  }

  getOwnPropertyDescriptor(target: object, key: Key): PropertyDescriptor | undefined {
    this.checkOpen();
    if (this.isLocked) return Reflect.getOwnPropertyDescriptor(target, key);
    if (this.ownValue(key) === ABSENT) return undefined;
    const isOrdinary = this.kind !== 'array' || key !== 'length';
    return {
      value: this.read(key, this.visible),
      writable: true,
      enumerable: isOrdinary,
      configurable: isOrdinary,
    };
  }

  /** Takes only what an assignment, `Object.freeze` or `Object.seal` could do as well. */
  defineProperty(target: object, key: Key, given: PropertyDescriptor): boolean {
    const present = this.getOwnPropertyDescriptor(target, key);
    const wanted = { ...present, ...given };
    const isOrdinary = present?.enumerable ?? true;
    if (this.isLocked && present === undefined) return false;
    const isRestricted = wanted.writable !== true || wanted.configurable !== isOrdinary;
    if (
      (isRestricted && !this.isLocked) ||
      wanted.enumerable !== isOrdinary ||
      'get' in given ||
      'set' in given
    )
      this.refuse('it would not be an ordinary property; assign it instead of defining it', this, key);
    if (!this.isLocked) {
      this.write(key, wanted.value);
      return true;
    }
    // Even an attempt that fails may shorten an array.
    const isDefined = Reflect.defineProperty(target, key, given);
    const value: unknown = Reflect.get(target, key);
    if (!Object.is(value, present!.value)) this.write(key, value);
    return isDefined;
  }

  getPrototypeOf(): object | null {
    this.checkOpen();
    return this.prototype();
  }

  setPrototypeOf(_: object, prototype: object | null): boolean {
    if (prototype !== this.getPrototypeOf())
      this.refuse('its prototype would change; use a Map if a key may be "__proto__"');
    return true;
  }

  preventExtensions(target: object): boolean {
    if (!this.scope.features.completeDrafts)
      this.refuse('a snapshot does not keep it frozen or sealed; freeze a copy instead');
    this.checkOpen();
    if (this.isLocked) return true;
    // Without a prototype, `__proto__` is a key like any other.
    Object.setPrototypeOf(target, null);
    for (const key of this.keys()) Reflect.set(target, key, this.read(key, this.visible));
    Object.setPrototypeOf(target, this.prototype());
    this.isLocked = true;
    return Reflect.preventExtensions(target);
  }
}
