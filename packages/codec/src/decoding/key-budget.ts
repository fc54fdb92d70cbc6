/**
 * Bounds what the keys of one argument may cost V8, out of proportion to their bytes. It counts work and not time, so
 * every node judges an argument alike.
 *
 * V8 seeds its hash of ordinary strings, but not the hashes that `hashOf` repeats (`Object::GetSimpleHash` and
 * `StringHasher`). A sender can therefore put all keys of a `Map` or `Set` into one bucket, and filling it then takes
 * quadratic time.
 */

import { GaiosError } from '@gaios/sm-base';

type Collection = ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>;

/** A hash table as V8 has it, reduced to how many keys each bucket holds. */
interface Table {
  readonly buckets: Uint32Array;
  size: number;
}

/** About 2,900 keys in one bucket. Keys that are spread evenly need fewer than two comparisons each. */
const COMPARISONS_MAX = 2 ** 22;
/** A collection of up to this size is fast whatever its keys are. */
const SMALL_SIZE = 16;
const KEYS_PER_BUCKET = 2;
/** V8 hashes a longer string by its length alone. */
const HASHED_LENGTH_MAX = 16_383;

/** About 200 MB. */
const SLOTS_MAX = 2 ** 24;
/** V8 keeps the integer keys of an object in an array until one is this far beyond its capacity. */
const GAP_MAX = 1_024;
/** Beyond this length, it gives up an array that is mostly empty. */
const SPARSE_LENGTH_MAX = 5_000;

const INDEX = /^(?:0|[1-9]\d{0,9})$/;
const double = new DataView(new ArrayBuffer(8));

/** Thomas Wang's hash of 32 bits. */
const hash32 = (key: number): number => {
  const a = Math.imul(key, 0x7fff) - 1;
  const b = Math.imul(a ^ (a >>> 12), 5);
  const c = Math.imul(b ^ (b >>> 4), 2057);
  return c ^ (c >>> 16);
};

/** Thomas Wang's hash of 64 bits. */
const hash64 = (key: bigint): number => {
  const a = BigInt.asUintN(64, key * 0x3ffffn - 1n);
  const b = BigInt.asUintN(64, (a ^ (a >> 31n)) * 21n);
  const c = BigInt.asUintN(64, (b ^ (b >> 11n)) * 65n);
  return Number(BigInt.asUintN(30, c ^ (c >> 22n)));
};

/** Undefined if a sender cannot know the hash. Only the low 24 bits are right, which is enough to find the bucket. */
export const hashOf = (key: unknown): number | undefined => {
  if (typeof key === 'bigint') return hash64(BigInt.asUintN(64, key < 0n ? -key : key));
  if (typeof key === 'string') {
    if (key.length > HASHED_LENGTH_MAX) return key.length;
    // Only recent releases of Node.js seed the hash of an array index.
    return INDEX.test(key) ? Number(key) : undefined;
  }
  if (typeof key !== 'number') return undefined;
  if ((key | 0) === key) return hash32(key);
  double.setFloat64(0, key);
  return hash64(double.getBigUint64(0));
};

const tableOf = (collection: Collection): Table => {
  const { size } = collection;
  const buckets = new Uint32Array(2 ** Math.ceil(Math.log2(size / KEYS_PER_BUCKET)));
  for (const key of collection.keys()) {
    const hash = hashOf(key);
    if (hash !== undefined) buckets[hash & (buckets.length - 1)]!++;
  }
  return { buckets, size };
};

/** A copy gets its integer keys in ascending order, and its array grows as in `JSObject::NewElementsCapacity`. */
const highestInArray = (indexes: readonly number[]): number => {
  let [highest, capacity] = [0, 0];
  for (const index of indexes.toSorted((a, b) => a - b)) {
    if (index - capacity >= GAP_MAX) break;
    if (index >= capacity) capacity = (index + 1) * 1.5 + 16;
    highest = index;
  }
  return highest;
};

const tooCostly = (why: string): GaiosError =>
  new GaiosError('INVALID_ARGUMENT', `the argument has too many ${why}`);

export class KeyBudget {
  #comparisons = 0;
  #slots = 0;
  #tables: Map<Collection, Table> | undefined;

  /** Call it after each `add` or `set`, also of a key that was there. @throws GaiosError INVALID_ARGUMENT */
  countKey(collection: Collection, key: unknown): void {
    const { size } = collection;
    if (size <= SMALL_SIZE) return;
    const tables = (this.#tables ??= new Map<Collection, Table>());
    let table = tables.get(collection);
    if (table === undefined || size > KEYS_PER_BUCKET * table.buckets.length)
      tables.set(collection, (table = tableOf(collection)));
    const isNew = size > table.size;
    table.size = size;
    const hash = hashOf(key);
    if (hash === undefined) return;
    const bucket = hash & (table.buckets.length - 1);
    this.#comparisons += table.buckets[bucket]!;
    if (isNew) table.buckets[bucket]!++;
    if (this.#comparisons > COMPARISONS_MAX)
      throw tooCostly(
        'keys with the same hash in a Map or Set, which would block the node; send them as an array',
      );
  }

  /**
   * Call it with the keys of each object that may have integer keys. The decoder stores `{ 1000: 0 }` compactly, but every
   * copy, such as a schema makes, takes 12 KB.
   * @throws GaiosError INVALID_ARGUMENT
   */
  countObject(keys: readonly string[]): void {
    const indexes = keys.filter((key) => INDEX.test(key)).map(Number);
    this.#slots += Math.min(highestInArray(indexes), SPARSE_LENGTH_MAX);
    if (this.#slots > SLOTS_MAX)
      throw tooCostly('objects with integer keys, which would exhaust the memory; send them as Maps');
  }
}
