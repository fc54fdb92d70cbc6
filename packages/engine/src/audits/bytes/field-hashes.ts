/**
 * Hashes of the fields of a small machine without a `stateHash`. They are a second witness for results that differ (witnesses.ts),
 * and prove nothing alone, since a field need not be state. A field counts only if it has changed since the start, which leaves
 * out settings such as the node's zone. Reading the fields runs no code of the user.
 */

import { types } from 'node:util';
import zlib from 'node:zlib';
import { SnapshotStateMachine, StateMachine } from '@gaios/sm-base';
import { mix } from '@gaios/sm-base/internal';
import { isOnThread } from '../../api/machine-results.ts';
import { NODE_WORK } from '../round-budget.ts';
import { FIELD, FLAG } from './aspects.ts';

/** One value takes this much of a round's work. */
const WORK_PER_VALUE = 10;
const BYTES_PER_VALUE = 256;
const DEPTH_MAX = 64;
/** Each field is a row in the log. */
const ROWS_MAX = 16;
const FLOAT = new DataView(new ArrayBuffer(8));
/** These keep no state of the user. */
const BASES = new Set<unknown>([StateMachine.prototype, SnapshotStateMachine.prototype]);
const IS_OPEN = new WeakMap<object, boolean>();

/** Whether the objects with this prototype have all their data in properties. A built-in class and `#private` members hide some. */
const isOpen = (prototype: object | null): boolean => {
  if (prototype === null || BASES.has(prototype)) return true;
  if (types.isProxy(prototype)) return false;
  const parent = Reflect.getPrototypeOf(prototype);
  if (parent === null) return true;
  if (!IS_OPEN.has(prototype)) {
    const Class: unknown = Reflect.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
    const source = typeof Class === 'function' ? Function.prototype.toString.call(Class) : '';
    IS_OPEN.set(prototype, /^class\b/.test(source) && !source.includes('.#') && isOpen(parent));
  }
  return IS_OPEN.get(prototype) === true;
};

/** The value of a property. It is undefined for a getter. */
const valueOf = (owner: object, key: string | number): unknown =>
  Reflect.getOwnPropertyDescriptor(owner, key)?.value;

/** Hashes values until they are too many, or one of them hides data. The order of keys does not count, since a load may change it. */
class Reader {
  #valuesLeft: number;

  constructor(workMax: number) {
    this.#valuesLeft = Math.min(workMax, NODE_WORK) / WORK_PER_VALUE;
  }

  get hasFailed(): boolean {
    return this.#valuesLeft < 0;
  }

  hash(value: unknown, depth = 0): number {
    if (--this.#valuesLeft < 0 || depth > DEPTH_MAX) return this.#fail();
    if (typeof value === 'number') {
      FLOAT.setFloat64(0, value + 0);
      return Number.isNaN(value) ? 1 : mix(mix(2, FLOAT.getInt32(0)), FLOAT.getInt32(4));
    }
    if (typeof value === 'string' || typeof value === 'bigint' || typeof value === 'boolean')
      return this.#ofBytes(`${value}`);
    if (typeof value !== 'object' || value === null) return 0;
    if (types.isProxy(value)) return this.#fail();
    if (ArrayBuffer.isView(value))
      return this.#ofBytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
    if (types.isDate(value)) return this.hash(structuredClone(value).getTime());
    if (types.isMap(value)) return this.#ofPairs(Map.prototype.entries.call(value), depth);
    if (types.isSet(value)) return this.#ofPairs(Set.prototype.entries.call(value), depth);
    if (Array.isArray(value)) return this.#ofArray(value, depth);
    if (!isOpen(Reflect.getPrototypeOf(value))) return this.#fail();
    const keys = Object.keys(value);
    if (keys.length > this.#valuesLeft) return this.#fail();
    const pairs = keys.map((key) => [key, valueOf(value, key)] as const);
    return this.#ofPairs(
      pairs.filter(([, item]) => item !== undefined),
      depth,
    );
  }

  #ofArray(items: readonly unknown[], depth: number): number {
    let hash = mix(3, items.length);
    for (let at = 0; at < items.length && !this.hasFailed; at++)
      hash = mix(hash, this.hash(valueOf(items, at), depth + 1));
    return hash;
  }

  #ofPairs(pairs: Iterable<readonly [unknown, unknown]>, depth: number): number {
    let hash = 4;
    for (const [key, item] of pairs) {
      if (this.hasFailed) break;
      hash = (hash + mix(mix(5, this.hash(key, depth + 1)), this.hash(item, depth + 1))) | 0;
    }
    return hash;
  }

  #ofBytes(bytes: string | Uint8Array): number {
    this.#valuesLeft -= Math.floor(bytes.length / BYTES_PER_VALUE);
    return this.hasFailed ? 0 : mix(6, zlib.crc32(bytes));
  }

  #fail(): number {
    this.#valuesLeft = -1;
    return 0;
  }
}

export class FieldHashes {
  readonly #machine: StateMachine;
  /** By aspect. It is undefined once the fields could not be read. */
  #initial: ReadonlyMap<string, number> | undefined;

  /** Call before the machine executes or loads anything. */
  constructor(machine: StateMachine, workMax: number) {
    this.#machine = machine;
    const isReadable =
      !types.isProxy(machine) && !isOnThread(machine) && isOpen(Reflect.getPrototypeOf(machine));
    if (isReadable) this.#initial = this.#read(workMax);
  }

  /** The hashes of the fields that have changed. There are none if a part of the state may be hidden, or if it has ever been large. */
  changed(workMax: number): (readonly [aspect: string, hash: number])[] {
    const present = this.#initial && this.#read(workMax);
    if (present === undefined) this.#initial = undefined;
    const changed = [...(present ?? [])].filter(([aspect, hash]) => this.#initial?.get(aspect) !== hash);
    return changed.length > ROWS_MAX ? [] : changed;
  }

  #read(workMax: number): Map<string, number> | undefined {
    const reader = new Reader(workMax);
    const hashes = new Map<string, number>();
    try {
      for (const key of Object.keys(this.#machine)) {
        const value = valueOf(this.#machine, key);
        const isFlag = value === null || !['number', 'bigint', 'object'].includes(typeof value);
        hashes.set(`${isFlag ? FLAG : FIELD}${key}`, reader.hash(value));
      }
    } catch {
      // A buffer was detached.
      return undefined;
    }
    return reader.hasFailed ? undefined : hashes;
  }
}
