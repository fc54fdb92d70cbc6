/**
 * The keys of one group. They are kept by slot, and in a list in the order of their last changes. An operation only moves
 * its key to the end of that list. The hash, the live queries and the alarms each read the list when they need it.
 *
 * The members are not `#private`, so that a node can copy an empty table to test a snapshot.
 */

import { hash } from 'node:crypto';
import { digestOf } from './digest.ts';
import { encodeRecord, STEP_BYTES } from './records.ts';

/** A key is hashed once this many changes have passed it by. So few keys are left for `stateHash`, for which the group waits. */
const QUIET_CHANGES = 20_000;
/** The live queries are told of this many deletions or changes at most. Beyond that, all of them run again. */
const CHANGES_MAX = 10_000;

/**
 * Returns the number that stands for a key in a `Map`. In Node.js 26, a `Map` puts its strings into V8's string table,
 * which each full garbage collection walks in one pause. A million strings make that pause about 200 ms long.
 */
export const idOf = (key: string): bigint => BigInt(`0x${hash('sha256', key).slice(0, 32)}`);

export interface Entry {
  readonly key: string;
  readonly slot: number;
  readonly state: object;
  /** The instance of the last change. */
  instanceId: number;
  /** Rises along the list. Like the next field, it counts on this replica only, and is no part of the state. */
  position: number;
  /** The number of changes. */
  changes: number;
  /** The digest that the table's sum includes for this key. */
  digest: number;
  older: Entry | undefined;
  newer: Entry | undefined;
}

/** Is called before a slot gains or loses a key, and before the state of `entry` changes. */
export type ChangeObserver = (slot: number, entry?: Entry) => void;

export class KeyTable {
  readonly slots = new Map<number, Map<bigint, Entry>>();
  readonly observers = new Set<ChangeObserver>();
  /** Tells this table from others, whose positions mean something else. It is set when it is first needed. */
  id: string | undefined;
  /** The position of the last change. */
  position = 0;
  size = 0;
  private oldest: Entry | undefined;
  private newest: Entry | undefined;
  /** This entry and all newer ones have changed since their digests were computed. */
  private unhashed: Entry | undefined;
  private sum = 0;
  private quietChanges = QUIET_CHANGES;
  private deletions: (readonly [key: string, instanceId: number])[] = [];
  /** The deletions up to this instance are no longer listed. */
  private forgottenUpTo = 0;

  get(slot: number, key: string): Entry | undefined {
    return this.slots.get(slot)?.get(idOf(key));
  }

  /** The table must not have the key. */
  add(slot: number, key: string, state: object, instanceId: number): Entry {
    for (const observer of this.observers) observer(slot);
    const [older, newer] = [undefined, undefined];
    const entry: Entry = { key, slot, state, instanceId, position: 0, changes: 0, digest: 0, older, newer };
    let entries = this.slots.get(slot);
    if (entries === undefined) this.slots.set(slot, (entries = new Map()));
    entries.set(idOf(key), entry);
    this.size++;
    this.append(entry);
    return entry;
  }

  /** Call this before the state of the entry is changed. */
  touch(entry: Entry, instanceId: number): void {
    for (const observer of this.observers) observer(entry.slot, entry);
    entry.instanceId = instanceId;
    this.unlink(entry);
    this.append(entry);
  }

  delete(entry: Entry, instanceId: number): void {
    for (const observer of this.observers) observer(entry.slot);
    const entries = this.slots.get(entry.slot);
    entries?.delete(idOf(entry.key));
    this.size--;
    if (entries?.size === 0) this.slots.delete(entry.slot);
    this.unlink(entry);
    this.setDigest(entry, 0);
    if (this.deletions.push([entry.key, instanceId]) > CHANGES_MAX)
      this.forgottenUpTo = this.deletions.splice(0, CHANGES_MAX / 2).at(-1)?.[1] ?? 0;
  }

  /** The keys of a slot that come after `after`, in their order. */
  keysOf(slot: number, after: string): string[] {
    const keys = Array.from(this.slots.get(slot)?.values() ?? [], ({ key }) => key);
    return keys.filter((key) => key > after).toSorted();
  }

  /** The answer to a `ChangesQuery`. */
  changedAfter(instanceId: number): (readonly [key: string, instanceId: number])[] | undefined {
    if (instanceId < this.forgottenUpTo) return undefined;
    const changes = this.deletions.slice(this.deletions.findLastIndex(([, at]) => at <= instanceId) + 1);
    for (let entry = this.newest; entry !== undefined && entry.instanceId > instanceId; entry = entry.older)
      if (changes.push([entry.key, entry.instanceId]) > CHANGES_MAX) return undefined;
    return changes;
  }

  /** The first entry after a position. `last` is the entry that had this position, and saves the search if it still has. */
  after(position: number, last?: Entry): Entry | undefined {
    if (last?.position === position) return last.newer;
    if (position < (this.oldest?.position ?? 0)) return this.oldest;
    let first: Entry | undefined;
    for (let entry = this.newest; entry !== undefined && entry.position > position; entry = entry.older)
      first = entry;
    return first;
  }

  /** Hashes the oldest changed key, and returns the size of its record, or 0 if there is none. `record` saves encoding it. */
  hashNext(record?: Uint8Array): number {
    const entry = this.unhashed;
    if (entry === undefined) return 0;
    record ??= encodeRecord(entry.key, entry.state);
    this.setDigest(entry, digestOf(record));
    this.unhashed = entry.newer;
    return record.length;
  }

  hashQuietKeys(): void {
    try {
      while (this.position - (this.unhashed?.position ?? Infinity) > this.quietChanges) this.hashNext();
    } catch {
      // A state is not plain data. That must not fail an operation, so it is left for `stateHash` to report.
      this.quietChanges = Infinity;
    }
  }

  /** Hashes the changed keys in steps. Returns the sum of the digests of all keys, which does not depend on their order. */
  *hashInSteps(): Generator<void, Uint8Array> {
    for (let size = 0; this.unhashed !== undefined;) {
      if ((size += this.hashNext()) < STEP_BYTES) continue;
      size = 0;
      yield;
    }
    return Buffer.from((this.sum >>> 0).toString(16));
  }

  private setDigest(entry: Entry, digest: number): void {
    this.sum = (this.sum - entry.digest + digest) | 0;
    entry.digest = digest;
  }

  private append(entry: Entry): void {
    entry.position = ++this.position;
    entry.changes++;
    entry.older = this.newest;
    if (this.newest === undefined) this.oldest = entry;
    else this.newest.newer = entry;
    this.newest = entry;
    this.unhashed ??= entry;
  }

  private unlink(entry: Entry): void {
    const { older, newer } = entry;
    if (older === undefined) this.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.newest = older;
    else newer.older = older;
    if (this.unhashed === entry) this.unhashed = newer;
    entry.older = entry.newer = undefined;
  }
}
