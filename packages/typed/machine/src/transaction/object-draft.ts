/** The draft of an object, with or without a prototype. */

import { ABSENT, type Adopt, type Key, type Scope } from './draft.ts';
import { KeyedDraft } from './keyed-draft.ts';
import { checkCount, notEncodable, reasons, type PathNode } from './path.ts';

export type Properties = Record<Key, unknown>;

export const emptyObject = (kind: string): Properties =>
  kind === 'dictionary' ? (Object.create(null) as Properties) : {};

export const setProperty = (object: Properties, key: Key, value: unknown): void => {
  // Assigning to an inherited name would call the setter of `__proto__`, or fail if the prototype is frozen.
  if (key in Object.prototype)
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  else object[key] = value;
};

/** Only a cache: counting the keys of an object takes as long as listing them, so a large one is counted once. */
const counts = new WeakMap<object, number>();
const CACHED_FROM_KEYS = 32;

const countOf = (object: object): number => {
  const count = counts.get(object) ?? Object.keys(object).length;
  if (count >= CACHED_FROM_KEYS) counts.set(object, count);
  return count;
};

/** For an object that is written without a draft. */
export const forgetCount = (object: object): void => void counts.delete(object);

export class ObjectDraft extends KeyedDraft {
  readonly base: Properties;

  constructor(
    scope: Scope,
    kind: 'object' | 'dictionary',
    base: object,
    parent: PathNode | undefined,
    at: unknown,
  ) {
    super(scope, kind, parent, at);
    this.base = base as Properties;
  }

  prepare(adopt: Adopt): void {
    const { changed, added, growth } = this;
    if (growth > 0) checkCount(this, countOf(this.base) + growth);
    changed?.forEach((value, key) => value === ABSENT || changed.set(key, adopt(value, this, key)));
    added?.forEach((value, key) => {
      if (typeof key === 'symbol') throw notEncodable(this, key, reasons.symbolKey);
      added.set(adopt(key, this, key), adopt(value, this, key));
    });
  }

  apply(): void {
    const { base, growth } = this;
    this.changed?.forEach((value, key) => {
      if (value === ABSENT) delete base[key as Key];
      else base[key as Key] = value;
    });
    this.added?.forEach((value, key) => setProperty(base, key as Key, value));
    if (growth !== 0 && counts.has(base)) counts.set(base, counts.get(base)! + growth);
  }

  shallowCopy(): object {
    const copy = emptyObject(this.kind);
    for (const key of this.keys()) setProperty(copy, key, this.read(key, this.visible));
    return copy;
  }

  protected prototype(): object | null {
    return this.kind === 'object' ? Object.prototype : null;
  }

  protected baseValue(key: unknown): unknown {
    return Object.hasOwn(this.base, key as Key) ? this.base[key as Key] : ABSENT;
  }

  read(key: Key, receiver: unknown): unknown {
    const stored = this.find(key);
    if (stored !== ABSENT) return this.scope.show(stored, this, key);
    return this.kind === 'object' ? Reflect.get(Object.prototype, key, receiver) : undefined;
  }

  protected override ownValue(key: Key): unknown {
    return this.find(key);
  }

  protected override keys(): Key[] {
    const { changed, added } = this;
    const all = Object.keys(this.base);
    const kept = changed === undefined ? all : all.filter((key) => changed.get(key) !== ABSENT);
    if (added === undefined) return kept;
    // An object lists the keys that are integers first, in ascending order.
    const ordered = emptyObject('dictionary');
    for (const key of [...kept, ...added.keys()]) ordered[key as Key] = true;
    return Reflect.ownKeys(ordered);
  }

  protected override write(key: Key, visible: unknown): void {
    this.put(key, this.scope.store(visible));
  }

  protected override erase(key: Key): boolean {
    this.remove(key);
    return true;
  }
}
