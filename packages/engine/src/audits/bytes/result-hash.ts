/**
 * A running hash of what a machine on bytes has returned since the last round. It is made to find accidents, and costs
 * nanoseconds for a small result. To change it, raise `SCHEME` in ../hashed-machine.ts.
 */

import { types } from 'node:util';
import zlib from 'node:zlib';
import { EXECUTED_BEFORE } from '@gaios/sm-base';
import { mix } from '@gaios/sm-base/internal';

/** So many values of a result count. A text or a byte array takes one more for each `BYTES_PER_VALUE`. */
const VALUES_MAX = 256;
const BYTES_PER_VALUE = 256;
/** The hashing of a round ends with so many larger results. Even listing the keys of a large object takes milliseconds. */
const LARGE_MAX = 4;
/** From this length on, zlib is faster than a loop. */
const LONG = 64;
const FLOAT = new DataView(new ArrayBuffer(8));

export interface HashedResults {
  /** Equally many results up to one instance are those of the same operations. */
  readonly count: number;
  readonly hash: string;
  /** Whether an operation had an `smCtx`, which only its proposer has. */
  readonly hadContext: boolean;
}

export class ResultHash {
  count = 0;
  /** Whether a result has ever had an instance of the user's classes. */
  hadInstance = false;
  #hash = 0;
  #hadContext = false;
  #large = 0;
  #valuesLeft = 0;

  add(result: unknown, hadContext = false): void {
    if (result === EXECUTED_BEFORE) return void this.take();
    this.count++;
    this.#hadContext ||= hadContext;
    if (this.#large === LARGE_MAX) return;
    this.#valuesLeft = VALUES_MAX;
    try {
      this.#hash = mix(this.#hash, this.#of(result));
    } catch {
      // A getter or a proxy has thrown.
    }
    if (this.#valuesLeft < 0) this.#large++;
  }

  /** Starts anew. */
  take(): HashedResults {
    const taken = { count: this.count, hash: `${this.#hash}`, hadContext: this.#hadContext };
    this.count = this.#hash = this.#large = 0;
    this.#hadContext = false;
    return taken;
  }

  /** What is no plain data counts as nothing. */
  #of(value: unknown): number {
    if (--this.#valuesLeft < 0) return 0;
    if (typeof value === 'number') {
      FLOAT.setFloat64(0, value + 0);
      return Number.isNaN(value) ? 1 : mix(mix(2, FLOAT.getInt32(0)), FLOAT.getInt32(4));
    }
    if (typeof value === 'string' || typeof value === 'bigint') return this.#ofBytes(`${value}`);
    if (typeof value !== 'object' || value === null) return value === true ? 3 : value === false ? 4 : 0;
    if (Array.isArray(value)) return this.#ofArray(value);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === null || Object.getPrototypeOf(prototype) === null) return this.#ofObject(value);
    if (types.isUint8Array(value)) return this.#ofBytes(value);
    if (types.isMap(value) || types.isSet(value)) return this.#ofCollection(value);
    if (types.isDate(value)) return this.#of(value.getTime());
    this.hadInstance = true;
    return 0;
  }

  #ofArray(items: readonly unknown[]): number {
    let hash = mix(5, items.length);
    for (let at = 0; at < items.length && this.#valuesLeft >= 0; at++) hash = mix(hash, this.#of(items[at]));
    return hash;
  }

  /** The order of the keys does not count, since a load may change it. So a part of an object says nothing. */
  #ofObject(object: object): number {
    let hash = 6;
    for (const key in object) {
      const item = (object as Record<string, unknown>)[key];
      if (item !== undefined) hash = (hash + mix(this.#ofBytes(key), this.#of(item))) | 0;
      if (this.#valuesLeft < 0) return 0;
    }
    return hash;
  }

  /** As for an object. */
  #ofCollection(items: Iterable<unknown>): number {
    let hash = 7;
    for (const item of items) {
      hash = (hash + mix(8, this.#of(item))) | 0;
      if (this.#valuesLeft < 0) return 0;
    }
    return hash;
  }

  #ofBytes(value: string | Uint8Array): number {
    const { length } = value;
    if (length >= LONG) {
      const end = Math.max(0, this.#valuesLeft + 1) * BYTES_PER_VALUE;
      this.#valuesLeft -= Math.floor(length / BYTES_PER_VALUE);
      if (length <= end) return zlib.crc32(value);
      return mix(
        length,
        zlib.crc32(typeof value === 'string' ? value.slice(0, end) : value.subarray(0, end)),
      );
    }
    let hash = mix(9, length);
    if (typeof value === 'string') for (let at = 0; at < length; at++) hash = mix(hash, value.charCodeAt(at));
    else for (let at = 0; at < length; at++) hash = mix(hash, value[at] as number);
    return hash;
  }
}
