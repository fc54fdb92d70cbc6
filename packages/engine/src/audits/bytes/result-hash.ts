/**
 * A running hash of the results that a plain `StateMachine` has returned since the last round. It is meant to find
 * accidental differences, and costs nanoseconds for a small result. If you change how it hashes, raise `SCHEME` in
 * ../hashed-machine.ts.
 */

import { types } from 'node:util';
import zlib from 'node:zlib';
import { EXECUTED_BEFORE } from '@gaios/sm-base';
import { mix } from '@gaios/sm-base/internal';

/**
 * The most values that are hashed in one result. A string or a byte array counts as one more value for each
 * `BYTES_PER_VALUE`.
 */
const VALUES_MAX = 256;
const BYTES_PER_VALUE = 256;
/**
 * After this many results that exceed `VALUES_MAX`, no further results are hashed in the round. Even listing the keys
 * of a large object takes milliseconds.
 */
const LARGE_MAX = 4;
/** From this length on, strings and bytes are hashed with zlib, which is then faster than a loop. */
const LONG = 64;
/** The constants that a value adds to the hash of the form (`HashedResults.form`), by its type. */
const [NUMBER, BIGINT, BOOLEAN, OTHER] = [mix(10, 1), mix(10, 2), mix(10, 3), mix(10, 4)];
const FLOAT = new DataView(new ArrayBuffer(8));

/** The results of the operations that one node has proposed. */
export interface ProposerResults {
  count: number;
  hash: number;
}

export interface HashedResults {
  /**
   * The number of results. If two replicas have equally many results up to the same instance, these belong to the same
   * operations.
   */
  readonly count: number;
  readonly hash: string;
  /** A hash of the types, keys and texts in the results. Results that differ only in numbers and booleans have the same form. */
  readonly form: string;
  /** The value of the aspect `NUMBERS` (aspects.ts). */
  readonly numbers: string;
  /** The count and the hash of the results for each proposing node, by its id. */
  readonly byProposer: ReadonlyMap<number, Readonly<ProposerResults>>;
  /** Whether an operation had an `smCtx`, which only its proposer has. */
  readonly hadContext: boolean;
}

export class ResultHash {
  count = 0;
  /** Whether any result so far has contained an instance of a user's class. */
  hadInstance = false;
  #hash = 0;
  #form = 0;
  #numbers = 0;
  #hashed = 0;
  #byProposer = new Map<number, ProposerResults>();
  /** The entry of `#byProposer` that was used last. Operations of one node usually follow each other. */
  #ofLastProposer: ProposerResults | undefined;
  #lastProposer = 0;
  #hadContext = false;
  #large = 0;
  #valuesLeft = 0;

  add(result: unknown, proposer = 0, hadContext = false): void {
    if (result === EXECUTED_BEFORE) return void this.take();
    this.count++;
    this.#hadContext ||= hadContext;
    if (this.#large === LARGE_MAX) return;
    this.#hashed++;
    this.#valuesLeft = VALUES_MAX;
    try {
      const hash = this.#of(result);
      this.#hash = mix(this.#hash, hash);
      const own = (proposer === this.#lastProposer && this.#ofLastProposer) || this.#resultsOf(proposer);
      own.count++;
      own.hash = mix(own.hash, hash);
    } catch {
      // Ignore an error that a getter or a proxy in the result has thrown.
    }
    if (this.#valuesLeft < 0) this.#large++;
  }

  /** Returns the hashes of the results so far, and resets them. */
  take(): HashedResults {
    const taken = {
      count: this.count,
      hash: `${this.#hash}`,
      form: `${this.#form}`,
      numbers: `${this.#numbers}/${this.#hashed}`,
      byProposer: this.#byProposer,
      hadContext: this.#hadContext,
    };
    this.count = this.#hash = this.#form = this.#numbers = this.#hashed = this.#large = 0;
    this.#byProposer = new Map();
    this.#ofLastProposer = undefined;
    this.#hadContext = false;
    return taken;
  }

  #resultsOf(proposer: number): ProposerResults {
    let own = this.#byProposer.get(proposer);
    if (own === undefined) this.#byProposer.set(proposer, (own = { count: 0, hash: 0 }));
    this.#lastProposer = proposer;
    this.#ofLastProposer = own;
    return own;
  }

  /**
   * Returns the hash of one value. Anything that is not plain data, such as a function or a class instance, hashes to
   * 0.
   */
  #of(value: unknown): number {
    if (--this.#valuesLeft < 0) return 0;
    if (typeof value === 'number') {
      this.#inForm(NUMBER);
      FLOAT.setFloat64(0, value + 0);
      return this.#inNumbers(Number.isNaN(value) ? 1 : mix(mix(2, FLOAT.getInt32(0)), FLOAT.getInt32(4)));
    }
    if (typeof value === 'string') return this.#inForm(this.#ofBytes(value));
    this.#inForm(typeof value === 'bigint' ? BIGINT : typeof value === 'boolean' ? BOOLEAN : OTHER);
    if (typeof value === 'bigint') return this.#inNumbers(this.#ofBytes(`${value}`));
    if (typeof value !== 'object' || value === null) return value === true ? 3 : value === false ? 4 : 0;
    if (Array.isArray(value)) return this.#ofArray(value);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === null || Object.getPrototypeOf(prototype) === null) return this.#ofObject(value);
    if (types.isUint8Array(value)) return this.#inForm(this.#ofBytes(value));
    if (types.isMap(value) || types.isSet(value)) return this.#ofCollection(value);
    if (types.isDate(value)) return this.#inForm(this.#of(value.getTime()));
    this.hadInstance = true;
    return 0;
  }

  /** Adds a hash to the hash of the form, and returns its argument. The form is a sum, so the order does not matter. */
  #inForm(hash: number): number {
    this.#form = (this.#form + hash) | 0;
    return hash;
  }

  #inNumbers(hash: number): number {
    this.#numbers = (this.#numbers + hash) | 0;
    return hash;
  }

  #ofArray(items: readonly unknown[]): number {
    let hash = mix(5, items.length);
    for (let at = 0; at < items.length && this.#valuesLeft >= 0; at++) hash = mix(hash, this.#of(items[at]));
    return hash;
  }

  /**
   * Hashes an object regardless of the order of its keys, since a load may change that order. An object that exceeds
   * the limit hashes to 0, because the part that was read depends on the order.
   */
  #ofObject(object: object): number {
    let hash = 6;
    for (const key in object) {
      const item = (object as Record<string, unknown>)[key];
      if (item !== undefined) hash = (hash + mix(this.#inForm(this.#ofBytes(key)), this.#of(item))) | 0;
      if (this.#valuesLeft < 0) return 0;
    }
    return hash;
  }

  /** Hashes a Map or a Set regardless of its order, as `#ofObject` does for an object. */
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
