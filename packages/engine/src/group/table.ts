/** The groups that run on this node, by index. Groups come and go, and indexes may be free. */

import type { Group } from './group.ts';

export class GroupTable {
  readonly #groups = new Map<number, Group>();
  #all: readonly Group[] | undefined;

  get size(): number {
    return this.#groups.size;
  }

  /**
   * All groups, in the order of their indexes. Each change makes a new array, so callers may iterate while groups come
   * and go.
   */
  get all(): readonly Group[] {
    this.#all ??= [...this.#groups.values()].toSorted((a, b) => a.groupIdx - b.groupIdx);
    return this.#all;
  }

  at(groupIdx: number): Group | undefined {
    return this.#groups.get(groupIdx);
  }

  add(group: Group): void {
    this.#groups.set(group.groupIdx, group);
    this.#all = undefined;
  }

  delete(groupIdx: number): void {
    this.#groups.delete(groupIdx);
    this.#all = undefined;
  }
}
