/** The table of keys, values and deadlines, as both state machines provide it. It includes keys that have expired. */

import type { Bulk } from '../resp/reply.ts';

/** The deadline of a key that does not expire. Other deadlines are in agreed time, ms since 1970. */
export const NEVER = Number.POSITIVE_INFINITY;

export interface Entry {
  readonly value: Bulk;
  readonly deadlineMs: number;
}

export interface ReadEntries {
  readonly size: number;
  /** The earliest deadline. */
  readonly earliestMs: number;
  /** The agreed time as far as the state has recorded it (keyspace.ts). It has no meaning without deadlines. */
  readonly clockMs: number;
  get(key: Buffer): Entry | undefined;
  /** Undefined if the key does not exist. */
  deadlineOf(key: Buffer): number | undefined;
  countDeadlines(upToMs: number): number;
  /** In the order of their creation. */
  keys(): Buffer[];
  /**
   * Up to `count` keys below a position, from the newest to the oldest, and the position at which to go on. Position 0
   * is both beginning and end. Positions are the same on all replicas, and that of a key never rises. So a scan misses
   * no key, and new keys cannot keep it from ending.
   */
  page(position: number, count: number): { readonly keys: Buffer[]; readonly next: number };
  /** In the order of the keys' bytes. */
  sorted(): Iterable<readonly [key: Buffer, value: Buffer]>;
}

export interface Entries extends ReadEntries {
  /** Copies key and value. */
  set(key: Buffer, value: Buffer, keepsDeadline: boolean): void;
  /** The key must exist. */
  setDeadline(key: Buffer, deadlineMs: number): void;
  /** Call it only while there are deadlines. */
  setClock(nowMs: number): void;
  /** Returns whether the key existed. */
  delete(key: Buffer): boolean;
  /** Deletes up to `count` keys with deadlines up to `nowMs`, in the order of deadline and key. */
  deleteExpired(nowMs: number, count: number): void;
  clear(): void;
}
