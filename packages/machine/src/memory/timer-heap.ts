/** Timers by time and then by order of setting, in a binary heap from which any of them can be removed. */

import type { StoredTimer } from '../replica/store.ts';

export interface HeapEntry {
  readonly timer: StoredTimer;
  index: number;
}

const isBefore = ({ timer: a }: HeapEntry, { timer: b }: HeapEntry): boolean =>
  a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order);

export class TimerHeap {
  readonly #entries: HeapEntry[] = [];

  get first(): StoredTimer | undefined {
    return this.#entries[0]?.timer;
  }

  add(timer: StoredTimer): HeapEntry {
    const entry = { timer, index: this.#entries.length };
    this.#entries.push(entry);
    this.#up(entry);
    return entry;
  }

  remove(entry: HeapEntry): void {
    const last = this.#entries.pop() as HeapEntry;
    if (last === entry) return;
    last.index = entry.index;
    this.#entries[last.index] = last;
    this.#up(last);
    this.#down(last);
  }

  countDue(nowMs: number, countMax: number): number {
    let count = 0;
    const open = [0];
    for (let index = open.pop(); index !== undefined && count < countMax; index = open.pop()) {
      if ((this.#entries[index]?.timer.dueMs ?? Infinity) > nowMs) continue;
      count++;
      open.push(2 * index + 1, 2 * index + 2);
    }
    return count;
  }

  #up(entry: HeapEntry): void {
    while (entry.index > 0) {
      const parent = this.#entries[(entry.index - 1) >> 1] as HeapEntry;
      if (!isBefore(entry, parent)) return;
      this.#swap(entry, parent);
    }
  }

  #down(entry: HeapEntry): void {
    for (;;) {
      const left = this.#entries[2 * entry.index + 1];
      const right = this.#entries[2 * entry.index + 2];
      const child = left !== undefined && right !== undefined && isBefore(right, left) ? right : left;
      if (child === undefined || !isBefore(child, entry)) return;
      this.#swap(entry, child);
    }
  }

  #swap(a: HeapEntry, b: HeapEntry): void {
    const { index } = a;
    a.index = b.index;
    b.index = index;
    this.#entries[a.index] = a;
    this.#entries[b.index] = b;
  }
}
