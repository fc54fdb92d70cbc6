/**
 * The draft of an array. The native methods work on its proxy, element by element. Replaced are those that would move
 * every element through the proxy, and the common scans, which are several times faster without it.
 */

import type { WriteHash } from '../hashes/writes.ts';
import {
  ABSENT,
  callable,
  Draft,
  methodsOf,
  type Adopt,
  type Key,
  type Methods,
  type Scope,
} from './draft.ts';
import { Elements, lengthen } from './elements.ts';
import { DraftIterator } from './iterator.ts';
import { checkCount, notEncodable, reasons, type PathNode } from './path.ts';

const LENGTH_MAX = 2 ** 32 - 1;
/** How many elements may be moved one by one, besides twice the length, before the handler gets an `ArrayCopy`. */
const MOVES_MAX = 10_000;

/** -1 if the key is no index. */
const indexOf = (key: Key): number => {
  if (typeof key !== 'string' || !(key.charCodeAt(0) <= 0x39)) return -1;
  const index = Number(key) >>> 0;
  return index < LENGTH_MAX && String(index) === key ? index : -1;
};

export class ArrayDraft extends Draft {
  readonly base: unknown[];
  readonly elements: Elements;
  #assignments = 0;

  constructor(scope: Scope, base: object, parent: PathNode | undefined, at: unknown) {
    super(scope, 'array', parent, at);
    this.base = base as unknown[];
    this.elements = new Elements(this.base);
  }

  prepare(adopt: Adopt): void {
    checkCount(this, this.elements.length);
    this.elements.mapChanged((stored, index) => {
      if (stored === ABSENT) throw notEncodable(this, index, reasons.hole);
      return adopt(stored, this, index);
    });
  }

  hashRest(writes: WriteHash): void {
    for (const { start, length } of this.elements.kept) writes.value(length, this, start);
  }

  apply(): void {
    this.elements.apply();
  }

  shallowCopy(): object {
    return this.slice(0, this.elements.length);
  }

  /** The visible value, which is `undefined` for a hole. */
  valueAt(index: number): unknown {
    const stored = this.elements.get(index);
    return stored === ABSENT ? undefined : this.scope.show(stored, this, index);
  }

  slice(start: number, count: number): unknown[] {
    const part: unknown[] = [];
    this.elements.forEach(start, start + count, (stored, index) => {
      part[index - start] = this.scope.show(stored, this, index);
    });
    return lengthen(part, count);
  }

  /** Returns the new length. */
  replace(start: number, count: number, visible: unknown[]): number {
    this.touch();
    this.elements.replace(
      start,
      count,
      visible.map((item) => this.scope.store(item)),
    );
    return this.elements.length;
  }

  /** Removes an element, if there is any, and returns it. */
  take(index: number): unknown {
    if (this.elements.length === 0) return undefined;
    const taken = this.valueAt(index);
    this.replace(index, 1, []);
    return taken;
  }

  protected prototype(): object {
    return Array.prototype;
  }

  read(key: Key, receiver: unknown): unknown {
    if (key === 'length') return this.elements.length;
    const index = indexOf(key);
    return index >= 0
      ? this.valueAt(index)
      : (methods(this, key) ?? Reflect.get(Array.prototype, key, receiver));
  }

  protected override ownValue(key: Key): unknown {
    if (key === 'length') return this.elements.length;
    const index = indexOf(key);
    return index >= 0 ? this.elements.get(index) : ABSENT;
  }

  protected override keys(): Key[] {
    const keys: Key[] = [];
    this.elements.forEach(0, this.elements.length, (_, index) => keys.push(String(index)));
    keys.push('length');
    return keys;
  }

  protected override write(key: Key, visible: unknown): void {
    const index = indexOf(key);
    if (index < 0 && key !== 'length') this.refuse(reasons.namedProperty('array'));
    this.touch();
    const { elements, scope } = this;
    const length = index >= 0 ? index + 1 : (visible as number) >>> 0;
    if (index < 0 && length !== Number(visible)) throw new RangeError('Invalid array length');
    // At once, since a scan of all those holes would take minutes.
    if (scope.features.completeDrafts) checkCount(this, length);
    if (index >= 0) {
      this.#assignments++;
      return elements.set(index, scope.store(visible));
    }
    elements.resize(length);
    // A native `splice`, as lodash calls it, assigns each element that moves, and then the length.
    if (scope.features.completeDrafts && this.#assignments > 2 * length + MOVES_MAX)
      scope.restart({ kind: 'slow', length: this.base.length });
  }

  protected override erase(key: Key): boolean {
    const index = indexOf(key);
    if (index >= 0 && index < this.elements.length) {
      this.touch();
      this.elements.set(index, ABSENT);
    }
    return key !== 'length';
  }
}

/** Converts an argument as the native methods do. */
const integerOf = (value: unknown): number => Math.trunc(value as number) || 0;

const positionOf = (value: unknown, length: number): number => {
  const position = integerOf(value);
  return position < 0 ? Math.max(length + position, 0) : Math.min(position, length);
};

/** Compares stored values, so the elements need no drafts. Only `includes` finds `NaN`, and `undefined` in a hole. */
const search = ({ elements, scope }: ArrayDraft, [visible, from]: unknown[], isIncludes: boolean): number => {
  const wanted = scope.keyOf(visible);
  for (let index = positionOf(from, elements.length); index < elements.length; index++) {
    const stored = elements.get(index);
    if (stored === wanted || (isIncludes && Object.is(stored === ABSENT ? undefined : stored, wanted)))
      return index;
  }
  return -1;
};

/** Calls the callback for each element that is no hole, until `stops` holds. Returns whether it did. */
const visit = (
  draft: ArrayDraft,
  [callback, self]: unknown[],
  stops: (result: unknown, value: unknown) => boolean,
): boolean => {
  const call = callable(callback);
  const { elements, scope, visible } = draft;
  for (let index = 0, { length } = elements; index < length; index++) {
    const stored = elements.get(index);
    if (stored === ABSENT) continue;
    const value = scope.show(stored, draft, index);
    if (stops(call.call(self, value, index, visible), value)) return true;
  }
  return false;
};

/** Unlike `visit`, it takes a hole for `undefined`. */
const findEntry = (draft: ArrayDraft, [callback, self]: unknown[]): [index: number, value: unknown] => {
  const call = callable(callback);
  for (let index = 0, { length } = draft.elements; index < length; index++) {
    const value = draft.valueAt(index);
    if (call.call(self, value, index, draft.visible)) return [index, value];
  }
  return [-1, undefined];
};

const values = (draft: ArrayDraft): DraftIterator => {
  let index = 0;
  return new DraftIterator(draft, 'values', () =>
    index < draft.elements.length ? draft.valueAt(index++) : ABSENT,
  );
};

/** Moves stored values, so the elements need no drafts. */
const reverse = (draft: ArrayDraft): unknown => {
  const { elements, visible } = draft;
  if (elements.length < 2 || elements.isSparse) return Array.prototype.reverse.call(visible);
  draft.touch();
  elements.join().reverse();
  return visible;
};

/** Sorts a draft of an array. Like the native method, it reads all elements, sorts them, and then writes them back. */
const sort = (draft: ArrayDraft, given: unknown[]): unknown => {
  const { elements, scope, visible } = draft;
  const { length } = elements;
  const compare = given[0] as undefined;
  if (length < 2 || elements.isSparse) return Array.prototype.sort.call(visible, compare);
  // oxlint-disable-next-line unicorn/no-array-sort
  const sorted = draft.slice(0, length).sort(compare);
  draft.touch();
  if (!elements.isSparse) elements.join();
  for (let index = 0; index < length; index++)
    if (index in sorted) elements.set(index, scope.store(sorted[index]));
    else if (index < elements.length) elements.set(index, ABSENT);
  return visible;
};

const methods = methodsOf(Array.prototype, {
  values,
  [Symbol.iterator]: values,
  includes: (draft, given) => search(draft, given, true) >= 0,
  indexOf: (draft, given) => search(draft, given, false),
  findIndex: (draft, given) => findEntry(draft, given)[0],
  find: (draft, given) => findEntry(draft, given)[1],
  forEach: (draft, given) => void visit(draft, given, () => false),
  some: (draft, given) => visit(draft, given, Boolean),
  every: (draft, given) => !visit(draft, given, (result) => !result),
  filter: (draft, given) => {
    const kept: unknown[] = [];
    visit(draft, given, (result, value) => {
      if (result) kept.push(value);
      return false;
    });
    return kept;
  },
  reverse,
  sort,
  push: (draft, items) => draft.replace(draft.elements.length, 0, items),
  unshift: (draft, items) => draft.replace(0, 0, items),
  pop: (draft) => draft.take(draft.elements.length - 1),
  shift: (draft) => draft.take(0),
  splice: (draft, given) => {
    const { length } = draft.elements;
    const start = positionOf(given[0], length);
    const count = Math.max(Math.min(given.length === 1 ? length : integerOf(given[1]), length - start), 0);
    const removed = draft.slice(start, count);
    draft.replace(start, count, given.slice(2));
    return removed;
  },
} satisfies Methods<ArrayDraft>);
