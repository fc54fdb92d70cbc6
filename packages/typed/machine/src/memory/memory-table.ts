/** A table in memory: those of a strict machine, and the timers of every machine. */

import { Heap, type HeapItem } from '@gaios/sm-base';
import type { Table } from '../replica/store.ts';

interface Entry<Row> extends HeapItem {
  readonly value: Row;
  readonly rank: number;
  /** The order of putting. */
  readonly order: number;
}

const wasPutBefore = (a: Entry<unknown>, b: Entry<unknown>): boolean => a.order < b.order;

export class MemoryTable<Row> implements Table<Row> {
  /** In the order of putting, which a snapshot keeps. */
  readonly #rows = new Map<string, Entry<Row>>();
  readonly #heap = new Heap<Entry<Row>>(wasPutBefore);
  #puts = 0;

  get(key: string): Row | undefined {
    return this.#rows.get(key)?.value;
  }

  put(key: string, value: Row, rank = 0): void {
    this.delete(key);
    const entry = { value, rank, order: ++this.#puts, heapIndex: -1 };
    this.#rows.set(key, entry);
    this.#heap.set(entry, rank);
  }

  delete(key: string): boolean {
    const entry = this.#rows.get(key);
    if (entry !== undefined) this.#heap.remove(entry);
    return this.#rows.delete(key);
  }

  /** The first row. */
  get head(): Row | undefined {
    return this.#heap.first?.value;
  }

  /** Asking for more than one row sorts the table. */
  first(countMax: number): readonly Row[] {
    if (countMax === 1 && this.#rows.size > 0) return [this.head as Row];
    const sorted = [...this.#rows.values()].toSorted((a, b) => (a.rank === b.rank ? 0 : a.rank - b.rank));
    return sorted.slice(0, countMax).map(({ value }) => value);
  }

  lastRank(): number {
    let last = -Infinity;
    for (const { rank } of this.#rows.values()) last = Math.max(last, rank);
    return last;
  }

  /** How many rows have at most this rank. Stops counting at `countMax`. */
  countUpTo(rank: number, countMax: number): number {
    return this.#heap.countUpTo(rank, countMax);
  }

  all(): ReadonlyMap<string, Entry<Row>> {
    return this.#rows;
  }
}
