/**
 * The clients that have dropped out of the `ClientTable`, for an hour (docs/internals/protocol.md, "Request ids"). There may be a
 * million, so they are no objects. They are records in the buckets of a hash table, oldest first, and a checkpoint takes the
 * buckets as they are.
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

/** The most time that one tick counts, and the time between two. */
export const TICK_MS = 60_000;
/** An hour, and the first tick, which may come at once. */
const KEPT_MS = 3_600_000 + TICK_MS;
/** The requests that are kept of each client. Its earlier ones are expired. */
const REQUESTS_KEPT = 8;
/** The limit for all results together. */
const RESULTS_BYTES_MAX = 128 * 1024 * 1024;
/** A result is kept if it takes no more than this part of the room that is left, so that large ones never displace small ones. */
const SHARE_OF_ROOM = 1 / 1024;
/** Part of the stored format, like `bucketOf`. With a million clients, a search reads some 5 kB. */
const BUCKETS = 8_192;
/** Erasing the results in this much takes a few milliseconds. */
const ERASE_STEP_BYTES = 1024 * 1024;

export interface SilentState {
  /** Of the hash function. */
  readonly seed: number;
  /** The time that the ticks have counted. */
  readonly clockMs: number;
  /** The agreed time of the last tick, or of the first record. */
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
  /** Each has room behind its end. */
  readonly #buckets: Uint8Array[];
  readonly #ends: Uint32Array;
  /** 1: a checkpoint may still read the bucket up to its end. */
  readonly #isFrozen = new Uint8Array(BUCKETS).fill(1);
  /** 1: the bucket still has the results up to `#erasesUpTo`, which go before anybody sees it. */
  readonly #isUnerased = new Uint8Array(BUCKETS);
  #erasesUpTo = 0;
  #size: number;
  #resultBytes: number;
  /** The clientId that was looked for last, as UTF-8. */
  readonly #id = Buffer.alloc(255);
  #idLength = 0;

  /** Copies a bucket only when it changes, which each does within an hour. @throws GaiosError STORAGE_DAMAGED */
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

  /** The client must not be in the table. */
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
   * Lets time pass, and forgets the clients whose hour is over. The leader's monotonic clock spaces the ticks, so an agreed time that
   * jumps ahead shortens no hour.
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

  /** Does a step of the work that `erase` has left. Returns whether any is left still. */
  eraseMore(): boolean {
    let index = this.#isUnerased.indexOf(1);
    for (let bytes = 0; index >= 0 && bytes < ERASE_STEP_BYTES; index = this.#isUnerased.indexOf(1, index)) {
      bytes += this.#ends[index]!;
      this.#eraseIn(index);
    }
    return index >= 0;
  }

  /** The result stays as it is while the table changes. */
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

  /** Also sets `#id`, and erases what is due in the bucket. Callers choose the ids, but do not know the seed, so they cannot aim at one bucket. */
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

  /** A bucket whose records may be overwritten. */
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
