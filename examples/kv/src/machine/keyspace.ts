/**
 * The entries as commands see them: without the keys that have expired.
 *
 * Only the log decides that a key has expired. An operation whose agreed time has reached a deadline records that time
 * in the state, and queries go by the recorded time. No clock of a node takes part, and the recorded time never
 * decreases. So a key that has expired in one state has expired in all later ones, whenever it is deleted.
 */

import { NEVER, type Entries, type Entry, type ReadEntries } from './kv-entries.ts';

/** Expired keys that are deleted for each new deadline. With more than one, writers cannot outrun the deletion. */
const DELETED_PER_DEADLINE = 2;

export class ReadKeyspace<E extends ReadEntries = ReadEntries> {
  readonly entries: E;
  readonly nowMs: number;
  /** The earliest deadline among the keys that were found. Answers that rest on them hold only until then. */
  validUntilMs = NEVER;

  constructor(entries: E, nowMs: number) {
    this.entries = entries;
    this.nowMs = nowMs;
  }

  get(key: Buffer): Entry | undefined {
    const entry = this.entries.get(key);
    return entry !== undefined && this.#isLive(entry.deadlineMs) ? entry : undefined;
  }

  /** Undefined if the key does not exist. */
  deadlineOf(key: Buffer): number | undefined {
    const deadlineMs = this.entries.deadlineOf(key);
    return deadlineMs !== undefined && this.#isLive(deadlineMs) ? deadlineMs : undefined;
  }

  has(key: Buffer): boolean {
    return this.deadlineOf(key) !== undefined;
  }

  /** Those of the stored keys that have not expired. */
  live(keys: Buffer[]): Buffer[] {
    return this.entries.earliestMs === NEVER ? keys : keys.filter((key) => this.has(key));
  }

  count(): number {
    this.validUntilMs = this.entries.earliestMs;
    return this.entries.size - this.entries.countDeadlines(this.nowMs);
  }

  #isLive(deadlineMs: number): boolean {
    if (deadlineMs <= this.nowMs) return false;
    if (deadlineMs < this.validUntilMs) this.validUntilMs = deadlineMs;
    return true;
  }
}

/** The keys for one operation. */
export class Keyspace extends ReadKeyspace<Entries> {
  constructor(entries: Entries, nowMs: number) {
    super(entries, nowMs);
    if (entries.earliestMs <= nowMs) entries.setClock(nowMs);
  }

  /** Sets a value without a deadline. */
  set(key: Buffer, value: Buffer): void {
    this.entries.set(key, value, false);
  }

  /** Sets the value that was computed from `old`, and keeps the deadline of that. */
  update(key: Buffer, old: Entry | undefined, value: Buffer): void {
    this.entries.set(key, value, old !== undefined);
  }

  /** The key must exist. */
  setDeadline(key: Buffer, deadlineMs: number): void {
    if (deadlineMs <= this.nowMs) return void this.entries.delete(key);
    this.entries.setDeadline(key, deadlineMs);
    if (deadlineMs === NEVER) return;
    this.entries.setClock(this.nowMs);
    this.entries.deleteExpired(this.nowMs, DELETED_PER_DEADLINE);
  }

  /** Returns whether the key existed. */
  delete(key: Buffer): boolean {
    const mayExist = this.entries.earliestMs > this.nowMs || this.has(key);
    return this.entries.delete(key) && mayExist;
  }
}
