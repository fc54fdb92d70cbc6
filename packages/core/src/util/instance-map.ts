import { appended, NONE, withoutFirst } from './lists.ts';

/**
 * A map for a few instances, sorted by instance. Nearly always, instances are added at the end and removed from the
 * front. Most groups have one at a time, so the first one is kept apart from the lists.
 *
 * A Map would waste memory here, because it would be filled and emptied all the time. V8 keeps each table that a Map
 * has outgrown or shrunk from, with its contents, as long as it keeps the table before it. The table of a Map that
 * existed at the last full collection is kept until the next one, and so are all that followed it.
 */
export class InstanceMap<T> implements Iterable<[number, T]> {
  /** 0: the map is empty. */
  #firstId = 0;
  #first: T | undefined;
  #otherIds: readonly number[] = NONE;
  #others: readonly T[] = NONE;

  constructor(entries: Iterable<readonly [number, T]> = []) {
    for (const [instanceId, item] of entries) this.set(instanceId, item);
  }

  get size(): number {
    return this.#firstId === 0 ? 0 : 1 + this.#otherIds.length;
  }

  get(instanceId: number): T | undefined {
    if (instanceId === this.#firstId) return this.#first;
    const at = this.#from(instanceId);
    return at < this.#otherIds.length && this.#otherIds[at] === instanceId ? this.#others[at] : undefined;
  }

  set(instanceId: number, item: T): this {
    if (this.#firstId === 0 || instanceId <= this.#firstId) {
      if (instanceId < this.#firstId) {
        this.#otherIds = [this.#firstId, ...this.#otherIds];
        this.#others = [this.#first as T, ...this.#others];
      }
      this.#firstId = instanceId;
      this.#first = item;
      return this;
    }
    const at = this.#from(instanceId);
    if (at === this.#otherIds.length) {
      this.#otherIds = appended(this.#otherIds, instanceId);
      this.#others = appended(this.#others, item);
      return this;
    }
    const replaced = this.#otherIds[at] === instanceId ? 1 : 0;
    this.#otherIds = this.#otherIds.toSpliced(at, replaced, instanceId);
    this.#others = this.#others.toSpliced(at, replaced, item);
    return this;
  }

  delete(instanceId: number): boolean {
    if (instanceId === this.#firstId) {
      this.#firstId = this.#otherIds.length === 0 ? 0 : (this.#otherIds[0] as number);
      this.#first = this.#others.length === 0 ? undefined : this.#others[0];
      this.#otherIds = withoutFirst(this.#otherIds);
      this.#others = withoutFirst(this.#others);
      return true;
    }
    const at = this.#from(instanceId);
    if (at === this.#otherIds.length || this.#otherIds[at] !== instanceId) return false;
    this.#otherIds = this.#otherIds.toSpliced(at, 1);
    this.#others = this.#others.toSpliced(at, 1);
    return true;
  }

  clear(): void {
    this.#firstId = 0;
    this.#first = undefined;
    this.#otherIds = NONE;
    this.#others = NONE;
  }

  /** The same instances, with `change` applied to each item. */
  map<U>(change: (item: T) => U): InstanceMap<U> {
    return new InstanceMap([...this].map(([instanceId, item]) => [instanceId, change(item)]));
  }

  keys(): readonly number[] {
    return this.#firstId === 0 ? NONE : [this.#firstId, ...this.#otherIds];
  }

  values(): readonly T[] {
    return this.#firstId === 0 ? NONE : [this.#first as T, ...this.#others];
  }

  *[Symbol.iterator](): Iterator<[number, T]> {
    const items = this.values();
    for (const [at, instanceId] of this.keys().entries()) yield [instanceId, items[at] as T];
  }

  /** The index of the first of the others that is not below this instance. */
  #from(instanceId: number): number {
    const ids = this.#otherIds;
    let [from, to] = [0, ids.length];
    if (to === 0 || instanceId > (ids[to - 1] as number)) return to;
    // Without gaps, the instance is here.
    const likely = instanceId - (ids[0] as number);
    if (likely <= 0) return 0;
    if (likely < to && ids[likely] === instanceId) return likely;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if ((ids[middle] as number) < instanceId) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}

/** Also recognizes maps from another copy of this module: replicas with a planted bug are loaded from one. */
export const isInstanceMap = (value: object): value is InstanceMap<unknown> =>
  value.constructor.name === InstanceMap.name;
