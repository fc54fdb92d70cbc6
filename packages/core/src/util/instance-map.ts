import { appended, NONE, withoutFirst } from './lists.ts';

/**
 * A map for a few instances, sorted by instance id. Nearly always, instances are added at the end and removed from the
 * front. Most groups have one instance at a time, so the first is stored in fields of its own, outside the arrays.
 *
 * A built-in Map would waste memory here, because it would be filled and emptied all the time. Whenever V8 resizes a
 * Map, the old hash table keeps the new one alive, with its contents. A table that existed at the last full garbage
 * collection stays until the next one, and so does the whole chain of tables after it.
 */
export class InstanceMap<T> implements Iterable<[number, T]> {
  /** The lowest instance id in the map, or 0 if the map is empty. */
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

  /** Returns a new map with the same instances, and with `change` applied to each item. */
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

  /**
   * Returns the index of the first id in `#otherIds` that is at least `instanceId`, or the length of that list if there
   * is none.
   */
  #from(instanceId: number): number {
    const ids = this.#otherIds;
    let from = 0;
    let to = ids.length;
    if (to === 0 || instanceId > (ids[to - 1] as number)) return to;
    // Before the binary search, try the index that the instance has if the ids are consecutive.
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

/**
 * Whether a value is an `InstanceMap`. It compares class names and avoids `instanceof`, because tests with a planted
 * bug load their replicas from another copy of this module.
 */
export const isInstanceMap = (value: object): value is InstanceMap<unknown> =>
  value.constructor.name === InstanceMap.name;
