/** The draft of a map, or of a set, which counts as a map whose values are all `undefined`. */

import {
  ABSENT,
  callable,
  isObject,
  methodsOf,
  type Adopt,
  type Key,
  type Methods,
  type Scope,
} from './draft.ts';
import { DraftIterator, type Iterated } from './iterator.ts';
import { KeyedDraft } from './keyed-draft.ts';
import { checkCount, KeyPosition, type PathNode } from './path.ts';
import { setOperations } from './set-operations.ts';
import { standIns } from './stand-in.ts';

export type Collection = Map<unknown, unknown> | Set<unknown>;

export class CollectionDraft extends KeyedDraft {
  readonly base: Collection;
  /**
   * The keys of the base, as far as any iterator has come. Iterators begin at `first`, before which all are deleted.
   * Otherwise a loop that takes and deletes the oldest entry would pass all deleted ones each time.
   */
  #order: { readonly keys: unknown[]; readonly rest: Iterator<unknown>; first: number } | undefined;

  constructor(scope: Scope, kind: 'map' | 'set', base: object, parent: PathNode | undefined, at: unknown) {
    super(scope, kind, parent, at);
    this.base = base as Collection;
  }

  protected override createVisible(): object {
    if (!this.scope.features.completeDrafts) return super.createVisible();
    return this.kind === 'map' ? mapStandIn(this) : setStandIn(this);
  }

  get size(): number {
    return this.base.size + this.growth;
  }

  prepare(adopt: Adopt): void {
    const { changed, added } = this;
    checkCount(this, this.size);
    changed?.forEach((value, key) => value === ABSENT || changed.set(key, adopt(value, this, key)));
    if (added === undefined) return;
    const adopted = new Map<unknown, unknown>();
    let index = this.size - added.size;
    added.forEach((value, key) =>
      adopted.set(adopt(key, this, this.#position(index++)), adopt(value, this, key)),
    );
    this.added = adopted;
  }

  apply(): void {
    const { base } = this;
    if (this.isCleared) base.clear();
    this.changed?.forEach((value, key) =>
      value === ABSENT ? base.delete(key) : this.#putInBase(key, value),
    );
    this.added?.forEach((value, key) => {
      try {
        this.#putInBase(key, value);
      } catch {
        // V8 counts deleted entries towards the greatest size, and a replica that has loaded a snapshot has none.
        const entries = [...base.entries(), [key, value]];
        base.clear();
        for (const entry of entries) this.#putInBase(entry[0], entry[1]);
      }
    });
  }

  shallowCopy(): object {
    return this.kind === 'map'
      ? new Map(this.iterate('entries') as Iterable<[unknown, unknown]>)
      : new Set(this.iterate('keys'));
  }

  clear(): void {
    this.touch();
    this.isCleared = true;
    this.changed = undefined;
    this.added?.clear();
    this.growth = -this.base.size;
  }

  /** The visible value under a stored key. */
  valueAt(key: unknown): unknown {
    const stored = this.find(key);
    return stored === ABSENT ? undefined : this.scope.show(stored, this, key);
  }

  /** Sees the changes that are made meanwhile, as a native iterator does. */
  iterate(what: Iterated): DraftIterator {
    const nextKey = this.#cursor();
    const isMap = this.kind === 'map';
    let index = -1;
    return new DraftIterator(this, what, () => {
      const stored = nextKey();
      if (stored === ABSENT) return ABSENT;
      index++;
      if (isMap && what === 'values') return this.valueAt(stored);
      const key = isObject(stored) ? this.scope.show(stored, this, this.#position(index)) : stored;
      return what === 'entries' ? [key, isMap ? this.valueAt(stored) : key] : key;
    });
  }

  protected prototype(): object {
    return this.kind === 'map' ? Map.prototype : Set.prototype;
  }

  protected baseValue(key: unknown): unknown {
    const value = this.kind === 'map' ? (this.base as Map<unknown, unknown>).get(key) : undefined;
    return value !== undefined || this.base.has(key) ? value : ABSENT;
  }

  read(key: Key, receiver: unknown): unknown {
    if (key === 'size') return this.size;
    return (
      (this.kind === 'map' ? mapMethods : setMethods)(this, key) ??
      Reflect.get(this.prototype(), key, receiver)
    );
  }

  #position(index: number): unknown {
    return this.kind === 'map' ? new KeyPosition(index) : index;
  }

  #putInBase(key: unknown, value: unknown): void {
    if (this.kind === 'map') (this.base as Map<unknown, unknown>).set(key, value);
    else (this.base as Set<unknown>).add(key);
  }

  /** Returns a function that gives the next stored key, or `ABSENT`. */
  #cursor(): () => unknown {
    const order = (this.#order ??= { keys: [], rest: this.base.keys(), first: 0 });
    const { keys } = order;
    let index = order.first;
    let added: Iterator<unknown> | undefined;
    return () => {
      for (; index < this.base.size && !this.isCleared; index++) {
        if (index === keys.length) keys.push(order.rest.next().value);
        if (this.changed?.get(keys[index]) !== ABSENT) return keys[index++];
        if (index === order.first) order.first++;
      }
      const next = (added ??= this.added?.keys())?.next();
      return next === undefined || next.done === true ? ABSENT : next.value;
    };
  }
}

const has = (draft: CollectionDraft, [key]: unknown[]): boolean =>
  draft.find(draft.scope.keyOf(key)) !== ABSENT;

const put = (draft: CollectionDraft, key: unknown, value: unknown): unknown => {
  draft.put(draft.scope.store(key), draft.scope.store(value));
  return value;
};

const get = (draft: CollectionDraft, given: unknown[]): unknown => draft.valueAt(draft.scope.keyOf(given[0]));

const sharedMethods: Methods<CollectionDraft> = {
  has,
  delete: (draft, [key]) => draft.remove(draft.scope.keyOf(key)),
  clear: (draft) => draft.clear(),
  keys: (draft) => draft.iterate('keys'),
  values: (draft) => draft.iterate('values'),
  entries: (draft) => draft.iterate('entries'),
  [Symbol.iterator]: (draft) => draft.iterate(draft.kind === 'map' ? 'entries' : 'keys'),
  forEach: (draft, [callback, self]) => {
    const call = callable(callback);
    for (const [key, value] of draft.iterate('entries') as Iterable<unknown[]>)
      call.call(self, value, key, draft.visible);
  },
};

const mapTable: Methods<CollectionDraft> = {
  ...sharedMethods,
  get,
  set: (draft, given) => {
    put(draft, given[0], given[1]);
    return draft.visible;
  },
  getOrInsert: (draft, given) => (has(draft, given) ? get(draft, given) : put(draft, given[0], given[1])),
  getOrInsertComputed: (draft, given) => {
    const compute = callable(given[1]);
    const key = given[0] === 0 ? 0 : given[0];
    return has(draft, given) ? get(draft, given) : put(draft, key, compute(key));
  },
};

const setTable: Methods<CollectionDraft> = {
  ...sharedMethods,
  ...setOperations,
  add: (draft, [member]) => {
    put(draft, member, undefined);
    return draft.visible;
  },
};

const mapStandIn = standIns(Map, mapTable);
const setStandIn = standIns(Set, setTable);
// For the proxies of revision 1.
const mapMethods = methodsOf(Map.prototype, mapTable);
const setMethods = methodsOf(Set.prototype, setTable);
