/** What the drafts of objects, maps and sets share: entries in the order of insertion, with the changes kept apart. */

import type { WriteHash } from '../hashes/writes.ts';
import { ABSENT, Draft } from './draft.ts';

export abstract class KeyedDraft extends Draft {
  /** Keys of the base with their new values, or with `ABSENT` once they are deleted. */
  changed: Map<unknown, unknown> | undefined;
  /** The entries after those of the base. A key that was deleted and set again is here, too. */
  added: Map<unknown, unknown> | undefined;
  /** No entry of the base is left. */
  isCleared = false;
  /** How many more entries there are than in the base. */
  growth = 0;

  /** The value in the base, or `ABSENT`. */
  protected abstract baseValue(key: unknown): unknown;

  hashRest(writes: WriteHash): void {
    if (this.isCleared) writes.value(ABSENT, this.parent, this.at);
    this.changed?.forEach((value, key) => value === ABSENT && writes.value(ABSENT, this, key));
  }

  /** The stored value, or `ABSENT`. */
  find(key: unknown): unknown {
    return this.added?.has(key) === true ? this.added.get(key) : this.inPlace(key);
  }

  put(key: unknown, stored: unknown): void {
    this.touch();
    if (this.inPlace(key) !== ABSENT) {
      (this.changed ??= new Map()).set(key, stored);
      return;
    }
    const added = (this.added ??= new Map());
    const { size } = added;
    this.growth += added.set(key, stored).size - size;
  }

  /** Returns whether there was such an entry. */
  remove(key: unknown): boolean {
    if (this.find(key) === ABSENT) return false;
    this.touch();
    if (this.added?.delete(key) !== true) (this.changed ??= new Map()).set(key, ABSENT);
    this.growth--;
    return true;
  }

  /** The stored value of an entry that is still where the base has it, or `ABSENT`. */
  private inPlace(key: unknown): unknown {
    if (this.isCleared) return ABSENT;
    return this.changed?.has(key) === true ? this.changed.get(key) : this.baseValue(key);
  }
}
