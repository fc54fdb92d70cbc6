/** The iterator of a draft. Like a native one, it has the helpers of `Iterator`, and a `break` does not end it. */

import { inspect } from 'node:util';
import { ABSENT, isObject, type Draft } from './draft.ts';

export type Iterated = 'keys' | 'values' | 'entries';

export class DraftIterator implements IterableIterator<unknown> {
  readonly #draft: Draft;
  readonly #what: Iterated;
  #step: (() => unknown) | undefined;
  #count = 0;

  /** `step` returns the next value, or `ABSENT` at the end. */
  constructor(draft: Draft, what: Iterated, step: () => unknown) {
    this.#draft = draft;
    this.#what = what;
    this.#step = step;
  }

  next(): IteratorResult<unknown> {
    this.#draft.checkOpen();
    const value = this.#step === undefined ? ABSENT : this.#step();
    this.#count++;
    if (value !== ABSENT) return { value, done: false };
    this.#step = undefined;
    return { value: undefined, done: true };
  }

  [Symbol.iterator](): this {
    return this;
  }

  /** A native iterator that has taken as many steps. */
  [inspect.custom](): unknown {
    const copy = this.#draft.inspect();
    if (!isObject(copy)) return copy;
    const native = (copy as Set<unknown>)[this.#what]();
    for (let count = 0; count < this.#count; count++) native.next();
    return native;
  }
}

Object.setPrototypeOf(
  DraftIterator.prototype,
  Object.getPrototypeOf(Object.getPrototypeOf([].values())) as object,
);
