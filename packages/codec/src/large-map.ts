/**
 * A map and a set of any size that never hold the thread for long. A `Map` takes at most 2^24 entries, and copies all of
 * them whenever it grows. So the entries are spread over parts of a fixed size, which a lookup tries in turn.
 */

import type { Pinned } from './lazy.ts';

/** The last growth of a part takes some 30 ms. With smaller parts, lookups would take most of the time of a large walk. */
const PART_ENTRIES = 2 ** 20;
const RESERVED_FROM_ENTRIES = 2 ** 14;
/** In V8, on 64 bits. */
const MAP_ENTRY_BYTES = 28;
const SET_ENTRY_BYTES = 20;

type Room = Pick<Pinned, 'reserve'> | undefined;

/** A hash table doubles when its size passes a power of two. */
const reserveGrowth = (room: Room, size: number, entryBytes: number): void => {
  if (size >= RESERVED_FROM_ENTRIES && (size & (size - 1)) === 0) room?.reserve(2 * size * entryBytes);
};

export class LargeMap<Key extends object, Value extends {}> {
  size = 0;
  private readonly parts = [new Map<Key, Value>()];
  private readonly room: Room;

  constructor(room?: Room) {
    this.room = room;
  }

  get(key: Key): Value | undefined {
    // Most lookups that succeed are for a recent key.
    for (let index = this.parts.length - 1; index >= 0; index--) {
      const value = this.parts[index]!.get(key);
      if (value !== undefined) return value;
    }
    return undefined;
  }

  /** The key must be new. */
  add(key: Key, value: Value): void {
    if (this.size === this.parts.length * PART_ENTRIES) this.parts.push(new Map());
    reserveGrowth(this.room, this.size % PART_ENTRIES, MAP_ENTRY_BYTES);
    this.parts[this.parts.length - 1]!.set(key, value);
    this.size++;
  }

  /** The key must be known. */
  replace(key: Key, value: Value): void {
    this.parts.findLast((part) => part.has(key))!.set(key, value);
  }
}

export class LargeSet {
  size = 0;
  private readonly full: Set<object>[] = [];
  private last = new Set<object>();
  private readonly room: Room;

  constructor(room?: Room) {
    this.room = room;
  }

  /** Returns whether it was new. */
  add(member: object): boolean {
    for (const part of this.full) if (part.has(member)) return false;
    const { size } = this.last;
    if (this.last.add(member).size === size) return false;
    if (++this.size % PART_ENTRIES === 0) {
      this.full.push(this.last);
      this.last = new Set();
    }
    reserveGrowth(this.room, this.last.size, SET_ENTRY_BYTES);
    return true;
  }

  /** In the order of adding. */
  *[Symbol.iterator](): Generator<object> {
    for (const part of [...this.full, this.last]) yield* part;
  }
}
