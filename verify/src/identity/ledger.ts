/** Checks the answers that the callers of production get, and what production has in the end. */

import { violated } from '@gaios/testkit-base/internal';

export class Ledger {
  /** The acknowledged items, by their position in the list, from 1. */
  readonly #acknowledged = new Map<number, string>();
  #highest = 0;

  get size(): number {
    return this.#acknowledged.size;
  }

  /** Call before an item is added. The result takes the position with which it is acknowledged. @throws SimViolation */
  begin(item: string): (position: number) => void {
    const before = this.#highest;
    return (position) => {
      const other = this.#acknowledged.get(position);
      if (other !== undefined || position <= before)
        violated('acknowledged', `${item} gets position ${position}, although ${before} were acknowledged`);
      this.#acknowledged.set(position, item);
      this.#highest = Math.max(this.#highest, position);
    };
  }

  /** `items` are from a linearizable read that began when `count` items were acknowledged. @throws SimViolation */
  check(items: readonly string[], count: number): void {
    const foreign = items.find((item) => !item.startsWith('production'));
    if (foreign !== undefined) violated('two clusters', `production has executed ${foreign}`);
    for (const [position, item] of [...this.#acknowledged].slice(0, count))
      if (items[position - 1] !== item)
        violated('acknowledged', `production has acknowledged ${item}, but does not have it`);
  }
}
