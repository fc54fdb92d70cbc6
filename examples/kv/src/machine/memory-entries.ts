/** The entries in memory. */

import { DeadlineHeap, type Deadline } from './deadline-heap.ts';
import { NEVER, type Entries, type Entry } from './kv-entries.ts';
import type { SnapshotRecord } from './kv-snapshot.ts';
import { BulkText, bytesOf, type Bulk } from '../resp/reply.ts';

/** The key of the Map: a string with one character per byte, because a Map compares Buffers by identity. */
const nameOf = (key: Buffer): string => key.toString('latin1');
const keyOf = (name: string): Buffer => Buffer.from(name, 'latin1');

/**
 * Values up to this length are kept as strings, too. A Buffer costs two hundred bytes of objects, and retains the 8 KiB
 * slab that it was cut from. Longer values are better kept outside of V8's heap.
 */
export const TEXT_BYTES_MAX = 1024;

/** Deleting a key searches its chunk, and finding a position skips whole chunks. */
const CHUNK_LENGTH_MAX = 512;

type Kept = string | Buffer;

const toBulk = (kept: Kept): Bulk => (typeof kept === 'string' ? new BulkText(kept) : kept);
const toBytes = (kept: Kept): Buffer => bytesOf(toBulk(kept));

class MemoryEntry implements Entry {
  readonly name: string;
  kept: Kept;
  /** The chunk that lists this entry. */
  chunk: MemoryEntry[] | undefined = undefined;
  deadline: Deadline | undefined = undefined;

  constructor(name: string, kept: Kept) {
    this.name = name;
    this.kept = kept;
  }

  get value(): Bulk {
    return toBulk(this.kept);
  }

  get deadlineMs(): number {
    return this.deadline?.atMs ?? NEVER;
  }
}

export class MemoryEntries implements Entries {
  clockMs = 0;
  readonly #entries = new Map<string, MemoryEntry>();
  /** The keys in the order of their creation, which snapshots keep. The position of a key is its rank in this order. */
  #chunks: MemoryEntry[][] = [];
  #deadlines = new DeadlineHeap();

  get size(): number {
    return this.#entries.size;
  }

  get earliestMs(): number {
    return this.#deadlines.first?.atMs ?? NEVER;
  }

  get(key: Buffer): Entry | undefined {
    return this.#entries.get(nameOf(key));
  }

  deadlineOf(key: Buffer): number | undefined {
    return this.get(key)?.deadlineMs;
  }

  countDeadlines(upToMs: number): number {
    return this.#deadlines.countUpTo(upToMs);
  }

  set(key: Buffer, value: Buffer, keepsDeadline: boolean): void {
    const kept = value.length <= TEXT_BYTES_MAX ? value.toString('latin1') : Buffer.from(value);
    this.keep(nameOf(key), kept, keepsDeadline);
  }

  /** Like `set`, for a key and a value that have their form in memory already. */
  keep(name: string, kept: Kept, keepsDeadline: boolean): void {
    const entry = this.#entries.get(name);
    if (entry === undefined) this.#entries.set(name, this.#list(new MemoryEntry(name, kept)));
    else {
      entry.kept = kept;
      if (!keepsDeadline) this.#dropDeadline(entry);
    }
  }

  setDeadline(key: Buffer, deadlineMs: number): void {
    const entry = this.#entries.get(nameOf(key));
    if (entry === undefined) return;
    this.#dropDeadline(entry);
    if (deadlineMs !== NEVER) entry.deadline = this.#deadlines.add(entry.name, deadlineMs);
  }

  setClock(nowMs: number): void {
    this.clockMs = nowMs;
  }

  delete(key: Buffer): boolean {
    return this.#delete(nameOf(key));
  }

  deleteExpired(nowMs: number, count: number): void {
    for (let left = count; left > 0; left--) {
      const { first } = this.#deadlines;
      if (first === undefined || first.atMs > nowMs) return;
      this.#delete(first.name);
    }
  }

  clear(): void {
    this.#entries.clear();
    this.#chunks = [];
    this.#deadlines = new DeadlineHeap();
  }

  /** A snapshot of the whole state. */
  copy(): Iterable<SnapshotRecord> {
    // The copy can share the values, because they are never changed in place.
    const names = [...this.#entries.keys()];
    const values = Array.from(this.#entries.values(), ({ kept }) => kept);
    const deadlines = this.#deadlines.all();
    const { clockMs } = this;
    return (function* (): Generator<SnapshotRecord> {
      for (const [at, name] of names.entries()) {
        yield { kind: 'value', key: keyOf(name), value: toBytes(values[at] ?? '') };
      }
      for (const { name, atMs } of deadlines) yield { kind: 'deadline', key: keyOf(name), atMs };
      if (deadlines.length > 0) yield { kind: 'clock', atMs: clockMs };
    })();
  }

  keys(): Buffer[] {
    return [...this.#entries.keys()].map(keyOf);
  }

  page(position: number, count: number): { keys: Buffer[]; next: number } {
    const end = position === 0 ? this.size : Math.min(position, this.size);
    const start = Math.max(0, end - count);
    const found: MemoryEntry[] = [];
    let rank = 0;
    for (const chunk of this.#chunks) {
      if (rank >= end) break;
      if (rank + chunk.length > start) found.push(...chunk.slice(Math.max(0, start - rank), end - rank));
      rank += chunk.length;
    }
    return { keys: found.toReversed().map(({ name }) => keyOf(name)), next: start };
  }

  *sorted(): Iterable<readonly [Buffer, Buffer]> {
    for (const name of [...this.#entries.keys()].toSorted()) {
      yield [keyOf(name), toBytes(this.#entries.get(name)?.kept ?? '')];
    }
  }

  /** Appends an entry to the last chunk. */
  #list(entry: MemoryEntry): MemoryEntry {
    let chunk = this.#chunks.at(-1);
    if (chunk === undefined || chunk.length === CHUNK_LENGTH_MAX) this.#chunks.push((chunk = []));
    chunk.push(entry);
    entry.chunk = chunk;
    return entry;
  }

  #delete(name: string): boolean {
    const entry = this.#entries.get(name);
    if (entry === undefined) return false;
    this.#entries.delete(name);
    this.#dropDeadline(entry);
    entry.chunk?.splice(entry.chunk.indexOf(entry), 1);
    const areMostlyEmpty = (this.#chunks.length - 1) * CHUNK_LENGTH_MAX > 4 * this.size;
    if (areMostlyEmpty) {
      this.#chunks = [];
      for (const each of this.#entries.values()) this.#list(each);
    }
    return true;
  }

  #dropDeadline(entry: MemoryEntry): void {
    if (entry.deadline === undefined) return;
    this.#deadlines.remove(entry.deadline);
    entry.deadline = undefined;
  }
}
