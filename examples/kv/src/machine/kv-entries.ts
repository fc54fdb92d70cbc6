/** The map of keys and values as operations and reads use it, and the version in memory. */

import { BulkText, bytesOf, type Bulk } from '../resp/reply.ts';

export interface ReadEntries {
  readonly size: number;
  get(key: Buffer): Bulk | undefined;
  has(key: Buffer): boolean;
  /** In the order of their creation. */
  keys(): Buffer[];
  /** In the order of the keys' bytes. */
  sorted(): Iterable<readonly [key: Buffer, value: Buffer]>;
}

export interface Entries extends ReadEntries {
  /** Copies key and value. */
  set(key: Buffer, value: Buffer): void;
  /** Returns whether the key existed. */
  delete(key: Buffer): boolean;
  clear(): void;
}

/** The key of the Map: a string with one character per byte, because a Map compares Buffers by identity. */
const nameOf = (key: Buffer): string => key.toString('latin1');

/**
 * Values up to this length are kept as strings, too. A Buffer costs two hundred bytes of objects, and retains the 8 KiB
 * slab that it was cut from. Longer values are better kept outside of V8's heap.
 */
const TEXT_BYTES_MAX = 1024;

type Kept = string | Buffer;

const toBulk = (kept: Kept): Bulk => (typeof kept === 'string' ? new BulkText(kept) : kept);
const toBytes = (kept: Kept): Buffer => bytesOf(toBulk(kept));

export class MemoryEntries implements Entries {
  readonly #values = new Map<string, Kept>();

  get size(): number {
    return this.#values.size;
  }

  get(key: Buffer): Bulk | undefined {
    const kept = this.#values.get(nameOf(key));
    return kept === undefined ? undefined : toBulk(kept);
  }

  has(key: Buffer): boolean {
    return this.#values.has(nameOf(key));
  }

  set(key: Buffer, value: Buffer): void {
    const kept = value.length <= TEXT_BYTES_MAX ? value.toString('latin1') : Buffer.from(value);
    this.#values.set(nameOf(key), kept);
  }

  delete(key: Buffer): boolean {
    return this.#values.delete(nameOf(key));
  }

  clear(): void {
    this.#values.clear();
  }

  /** A snapshot of all entries, in the order of their creation. */
  copy(): Iterable<readonly [key: Buffer, value: Buffer]> {
    // The copy can share the values, because they are never changed in place.
    const values = new Map(this.#values);
    return (function* () {
      for (const [name, kept] of values) yield [Buffer.from(name, 'latin1'), toBytes(kept)] as const;
    })();
  }

  keys(): Buffer[] {
    return [...this.#values.keys()].map((name) => Buffer.from(name, 'latin1'));
  }

  *sorted(): Iterable<readonly [Buffer, Buffer]> {
    for (const name of [...this.#values.keys()].toSorted()) {
      yield [Buffer.from(name, 'latin1'), toBytes(this.#values.get(name) ?? '')];
    }
  }
}
