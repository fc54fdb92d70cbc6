import { appended, NONE } from '@gaios/core';

/**
 * A first-in, first-out queue. It lets go of an item as soon as that is taken, since a busy queue may never be empty.
 * `Array.prototype.shift` would do that too, but it moves all items of a long array.
 */
export class Queue<T> {
  #items: readonly (T | undefined)[] = NONE;
  #head = 0;

  get length(): number {
    return this.#items.length - this.#head;
  }

  get first(): T | undefined {
    return this.#items[this.#head];
  }

  get last(): T | undefined {
    return this.#items.at(-1);
  }

  push(item: T): void {
    this.#items = appended(this.#items, item);
  }

  shift(): T | undefined {
    if (this.length === 0) return undefined;
    const items = this.#items as (T | undefined)[];
    const item = items[this.#head];
    items[this.#head++] = undefined;
    if (2 * this.#head >= items.length) {
      this.#items = this.#head === items.length ? NONE : items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }

  takeAll(): T[] {
    const all = this.#items.slice(this.#head) as T[];
    this.#items = NONE;
    this.#head = 0;
    return all;
  }
}
