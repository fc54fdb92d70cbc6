/**
 * Keeps the clients that have dropped out of the `ClientTable` for one more hour (docs/internals/protocol.md, "Request
 * ids"). There may be a million of them, so they are not stored as objects. They are byte records (records.ts) in the
 * buckets of a hash table, oldest first, and a checkpoint writes the buckets as they are.
 */

import { GaiosError, NO_BYTES } from '@gaios/sm-base';
import {
  bytesToWrite,
  eraseResults,
  indexOfClient,
  measure,
  readRecord,
  resultBytesAt,
  sizeAt,
  storedAt,
  writeRecord,
  type Row,
} from './records.ts';

/** The interval between two ticks. It is also the most by which one tick advances the table's clock. */
export const TICK_MS = 60_000;
/**
 * How long a client is kept: an hour, plus one tick, since the first tick may come right after the client was added.
 */
const KEPT_MS = 3_600_000 + TICK_MS;
/** How many of its latest requests are kept for each client. Its earlier requests count as expired. */
const REQUESTS_KEPT = 8;
/** The limit for all results together. */
const RESULTS_BYTES_MAX = 128 * 1024 * 1024;
/** A result is kept if it takes no more than this part of the room that is left, so that large ones never displace small ones. */
const SHARE_OF_ROOM = 1 / 1024;
/**
 * The number of buckets. It is a part of the stored format, as is the hash function in `#bucketOf`. With a million
 * clients, a lookup reads about 5 kB.
 */
const BUCKETS = 8_192;
/** How many bytes of buckets one call of `eraseMore` goes through. That takes a few milliseconds. */
const ERASE_STEP_BYTES = 1024 * 1024;

export interface SilentState {
  /** The seed of the hash function. */
  readonly seed: number;
  /** The table's own clock: the sum of the times that the ticks have counted. */
  readonly clockMs: number;
  /** The agreed time of the last tick. Before the first tick, it is the time at which the first client was added. */
  readonly tickMs: number;
  readonly buckets: readonly Uint8Array[];
}

/** @throws GaiosError STORAGE_DAMAGED */
export const measureSilent = ({ buckets }: SilentState): { count: number; resultBytes: number } => {
  const total = { count: 0, resultBytes: 0 };
  for (const bucket of buckets) {
    const measured = buckets.length === BUCKETS ? measure(bucket) : undefined;
    if (measured === undefined)
      throw new GaiosError('STORAGE_DAMAGED', 'the request ids in this checkpoint are invalid');
    total.count += measured.count;
    total.resultBytes += measured.resultBytes;
  }
  return total;
};

export class SilentClients {
  readonly #seed: number;
  #clockMs: number;
  #tickMs: number;
  /** The records of each bucket. An array may have spare room, and `#ends` says where its records end. */
  readonly #buckets: Uint8Array[];
  readonly #ends: Uint32Array;
  /**
   * For each bucket, 1 if a checkpoint may still be reading its records. Such a bucket is copied before a record is
   * overwritten.
   */
  readonly #isFrozen = new Uint8Array(BUCKETS).fill(1);
  /**
   * For each bucket, 1 if its results up to the instance `#erasesUpTo` have yet to be erased. They are erased before
   * the bucket is next read.
   */
  readonly #isUnerased = new Uint8Array(BUCKETS);
  #erasesUpTo = 0;
  #size: number;
  #resultBytes: number;
  /** The clientId that was looked for last, as UTF-8. */
  readonly #id = Buffer.alloc(255);
  #idLength = 0;

  /**
   * Takes over the buckets of `state` without copying them. A bucket is copied when it first changes, which each does
   * within an hour.
   * @throws GaiosError STORAGE_DAMAGED
   */
  constructor(state: SilentState) {
    const { seed, clockMs, tickMs, buckets } = state;
    ({ count: this.#size, resultBytes: this.#resultBytes } = measureSilent(state));
    this.#seed = seed;
    this.#clockMs = clockMs;
    this.#tickMs = tickMs;
    this.#buckets = Array.from({ length: BUCKETS }, (_, index) =>
      buckets[index]?.length ? buckets[index] : NO_BYTES,
    );
    this.#ends = Uint32Array.from(this.#buckets, ({ length }) => length);
  }

  get size(): number {
    return this.#size;
  }

  get(clientId: string): Row | undefined {
    const index = this.#bucketOf(clientId);
    const at = this.#indexIn(index);
    return at < 0 ? undefined : readRecord(this.#buckets[index]!, at, clientId);
  }

  /** Removes a client, and returns its row. */
  take(clientId: string): Row | undefined {
    const index = this.#bucketOf(clientId);
    const at = this.#indexIn(index);
    if (at < 0) return undefined;
    const bucket = this.#toChange(index);
    const [row, size, end] = [readRecord(bucket, at, clientId), sizeAt(bucket, at), this.#ends[index]!];
    this.#count(bucket, at, -1);
    bucket.copyWithin(at, at + size, end);
    this.#ends[index] = end - size;
    return row;
  }

  /** Adds a client, which must not be in the table yet. */
  add(given: Row): void {
    const row = this.#shortened(given);
    const index = this.#bucketOf(row.clientId);
    const at = this.#ends[index]!;
    const needed = at + bytesToWrite(row, this.#idLength);
    if (needed > this.#buckets[index]!.length) this.#reallocate(index, needed + (at >> 3));
    const bucket = this.#buckets[index]!;
    const id = this.#id.subarray(0, this.#idLength);
    this.#ends[index] = writeRecord(bucket, at, row, id, Math.ceil(this.#clockMs / 1000));
    this.#count(bucket, at, 1);
  }

  /**
   * Advances the table's clock by at most `TICK_MS`, and forgets the clients whose hour is over. The leader spaces the
   * ticks by its monotonic clock, so a client is not forgotten early if the agreed time jumps ahead.
   */
  tick(nowMs: number): void {
    this.#clockMs += Math.min(nowMs - this.#tickMs, TICK_MS);
    this.#tickMs = nowMs;
    const lastSecond = (this.#clockMs - KEPT_MS) / 1000;
    for (const [index, bucket] of this.#buckets.entries()) {
      const end = this.#ends[index]!;
      let at = 0;
      for (; at < end && storedAt(bucket, at) <= lastSecond; at += sizeAt(bucket, at))
        this.#count(bucket, at, -1);
      if (at === 0) continue;
      this.#buckets[index] = bucket.subarray(at);
      this.#ends[index] = end - at;
      if (2 * (end - at) < bucket.buffer.byteLength) this.#reallocate(index, end - at);
    }
  }

  /** Drops the results of the instances up to this one. A large table leaves most of that work to `eraseMore`. */
  erase(upTo: number): void {
    while (this.eraseMore());
    this.#isUnerased.fill(1);
    this.#erasesUpTo = upTo;
    this.eraseMore();
  }

  /** Does one step of the erasing that `erase` has put off. Returns whether more is left to do. */
  eraseMore(): boolean {
    let index = this.#isUnerased.indexOf(1);
    for (let bytes = 0; index >= 0 && bytes < ERASE_STEP_BYTES; index = this.#isUnerased.indexOf(1, index)) {
      bytes += this.#ends[index]!;
      this.#eraseIn(index);
    }
    return index >= 0;
  }

  /** Returns a snapshot of the table, which later changes of the table do not affect. */
  state(): SilentState {
    while (this.eraseMore());
    this.#isFrozen.fill(1);
    const buckets = this.#buckets.map((bucket, index) => bucket.subarray(0, this.#ends[index]));
    return { seed: this.#seed, clockMs: this.#clockMs, tickMs: this.#tickMs, buckets };
  }

  #eraseIn(index: number): void {
    const end = this.#isUnerased[index] === 1 ? this.#ends[index]! : 0;
    this.#isUnerased[index] = 0;
    if (end === 0) return;
    this.#ends[index] = eraseResults(this.#toChange(index), end, this.#erasesUpTo);
    this.#resultBytes -= end - this.#ends[index];
  }

  #shortened(row: Row): Row {
    const { clientId, forgottenUpTo, results } = row;
    const bytesMax = (RESULTS_BYTES_MAX - this.#resultBytes) * SHARE_OF_ROOM;
    const fits = ({ result }: Row['results'][number]): boolean => (result?.length ?? 0) <= bytesMax;
    if (results.length <= REQUESTS_KEPT && results.every(fits)) return row;
    return {
      clientId,
      forgottenUpTo: Math.max(forgottenUpTo, results.at(-REQUESTS_KEPT - 1)?.number ?? 0),
      results: results
        .slice(-REQUESTS_KEPT)
        .map((each) => (fits(each) ? each : { ...each, result: undefined })),
    };
  }

  #count(bucket: Uint8Array, at: number, sign: 1 | -1): void {
    this.#size += sign;
    this.#resultBytes += sign * resultBytesAt(bucket, at);
  }

  /**
   * Returns the index of a client's bucket. It also leaves the encoded id in `#id`, and does any erasing that is
   * pending in the bucket. Callers choose their ids, but do not know the seed, so they cannot make all ids fall into
   * one bucket.
   */
  #bucketOf(clientId: string): number {
    this.#idLength = this.#id.write(clientId);
    let hash = this.#seed;
    for (let at = 0; at < this.#idLength; at++) {
      hash = Math.imul(hash ^ this.#id[at]!, 0x9e37_79b1);
      hash ^= hash >>> 15;
    }
    const index = (Math.imul(hash, 0x85eb_ca6b) >>> 16) % BUCKETS;
    this.#eraseIn(index);
    return index;
  }

  #indexIn(index: number): number {
    return indexOfClient(this.#buckets[index]!, this.#ends[index]!, this.#id, this.#idLength);
  }

  /**
   * Returns a bucket so that its records may be overwritten. It first copies the bucket if a checkpoint may be reading
   * it.
   */
  #toChange(index: number): Uint8Array {
    if (this.#isFrozen[index] === 1) this.#reallocate(index, this.#buckets[index]!.length);
    return this.#buckets[index]!;
  }

  #reallocate(index: number, length: number): void {
    const copy = new Uint8Array(length);
    copy.set(this.#buckets[index]!.subarray(0, this.#ends[index]));
    this.#buckets[index] = copy;
    this.#isFrozen[index] = 0;
  }
}
