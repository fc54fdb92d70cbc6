/** A binary heap, lowest rank first. Each item knows its position, so any of them can be moved or removed. */

export interface HeapItem {
  /** The item's position in its heap, or -1 if it is in no heap. Only the heap may change this field. */
  heapIndex: number;
}

export class Heap<T extends HeapItem> {
  readonly #items: T[] = [];
  /**
   * The ranks of `#items`, in the same order. They have an array of their own, so that comparing them does not load
   * many items from memory.
   */
  readonly #ranks: number[] = [];
  readonly #breakTie: ((a: T, b: T) => boolean) | undefined;

  /**
   * `breakTie` says whether `a` comes before `b` at the same rank. Without it, the order of equal ranks depends on the
   * heap's history.
   */
  constructor(breakTie?: (a: T, b: T) => boolean) {
    this.#breakTie = breakTie;
  }

  get size(): number {
    return this.#items.length;
  }

  get first(): T | undefined {
    return this.#items[0];
  }

  /** The rank of the first item, or Infinity if the heap is empty. */
  get firstRank(): number {
    return this.#ranks[0] ?? Infinity;
  }

  /** Adds the item, or gives it a new rank. */
  set(item: T, rank: number): void {
    if (item.heapIndex >= 0) return this.#settle(item, rank, item.heapIndex);
    this.#ranks.push(rank);
    this.#place(item, rank, this.#up(item, rank, this.#items.push(item) - 1));
  }

  /** Removes the item. Does nothing if the item is in no heap. */
  remove(item: T): void {
    const at = item.heapIndex;
    if (at < 0) return;
    item.heapIndex = -1;
    const last = this.#items.pop() as T;
    const rank = this.#ranks.pop() as number;
    if (last !== item) this.#settle(last, rank, at);
  }

  /** Removes the first item and returns it. */
  pop(): T | undefined {
    const { first } = this;
    if (first !== undefined) this.remove(first);
    return first;
  }

  /** How many items have at most this rank. Stops counting at `countMax`. */
  countUpTo(rank: number, countMax: number): number {
    let count = 0;
    const open = [0];
    for (let at = open.pop(); at !== undefined && count < countMax; at = open.pop()) {
      if (at >= this.size || (this.#ranks[at] as number) > rank) continue;
      count++;
      open.push(2 * at + 1, 2 * at + 2);
    }
    return count;
  }

  #settle(item: T, rank: number, from: number): void {
    const at = this.#up(item, rank, from);
    this.#place(item, rank, at === from ? this.#down(item, rank, from) : at);
  }

  /**
   * Sifts up: moves down each ancestor that ranks behind the item, and returns the position that this frees for the
   * item.
   */
  #up(item: T, rank: number, from: number): number {
    let at = from;
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = this.#items[parentAt] as T;
      const parentRank = this.#ranks[parentAt] as number;
      if (!this.#isBefore(item, rank, parent, parentRank)) break;
      this.#place(parent, parentRank, at);
      at = parentAt;
    }
    return at;
  }

  #down(item: T, rank: number, from: number): number {
    const items = this.#items;
    const ranks = this.#ranks;
    let at = from;
    for (let child = 2 * at + 1; child < ranks.length; child = 2 * at + 1) {
      const right = child + 1;
      if (
        right < ranks.length &&
        this.#isBefore(items[right] as T, ranks[right] as number, items[child] as T, ranks[child] as number)
      )
        child = right;
      if (!this.#isBefore(items[child] as T, ranks[child] as number, item, rank)) break;
      this.#place(items[child] as T, ranks[child] as number, at);
      at = child;
    }
    return at;
  }

  #isBefore(a: T, rankOfA: number, b: T, rankOfB: number): boolean {
    return rankOfA === rankOfB ? this.#breakTie?.(a, b) === true : rankOfA < rankOfB;
  }

  #place(item: T, rank: number, at: number): void {
    this.#items[at] = item;
    this.#ranks[at] = rank;
    item.heapIndex = at;
  }
}
