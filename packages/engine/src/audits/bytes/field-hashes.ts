/**
 * Hashes the fields of a small machine that has no `stateHash`. If the replicas' results differ, these hashes are a
 * second witness of a fork (witnesses.ts). They prove nothing alone, since a field need not be part of the replicated
 * state. A field counts only if it has changed since the start, which leaves out settings such as the node's zone.
 * Reading the fields runs none of the user's code.
 */

import { types } from 'node:util';
import zlib from 'node:zlib';
import { SnapshotStateMachine, StateMachine } from '@gaios/sm-base';
import { mix } from '@gaios/sm-base/internal';
import { isOnThread } from '../../api/machine-results.ts';
import { NODE_WORK } from '../round-budget.ts';
import { FIELD, FLAG } from './aspects.ts';

/** The units of work that hashing one value costs, out of a round's budget (round-budget.ts). */
const WORK_PER_VALUE = 10;
const BYTES_PER_VALUE = 256;
const DEPTH_MAX = 64;
/** The most changed fields that are reported. Each field adds a row to the report in the log. */
const ROWS_MAX = 16;
const FLOAT = new DataView(new ArrayBuffer(8));
/** The prototypes of Gaios's base classes. They keep none of the user's state, so `isOpen` need not inspect them. */
const BASES = new Set<unknown>([StateMachine.prototype, SnapshotStateMachine.prototype]);
const IS_OPEN = new WeakMap<object, boolean>();

/**
 * Whether the objects with this prototype keep all their data in ordinary properties. Built-in classes, and classes
 * with `#private` members, hide some of their data.
 */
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

/** Returns the value of an own property without running a getter. For a getter, it returns undefined. */
const valueOf = (owner: object, key: string | number): unknown =>
  Reflect.getOwnPropertyDescriptor(owner, key)?.value;

/**
 * Hashes values recursively. It fails if there are too many values, or if an object hides data (`isOpen`). The order of
 * keys does not affect the hash, since loading a checkpoint may change that order.
 */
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
  /** The hashes of the fields at the start, by aspect. It becomes undefined for good if the fields cannot be read. */
  #initial: ReadonlyMap<string, number> | undefined;

  /** Records the initial hashes of the fields. Call it before the machine executes or loads anything. */
  constructor(machine: StateMachine, workMax: number) {
    this.#machine = machine;
    const isReadable =
      !types.isProxy(machine) && !isOnThread(machine) && isOpen(Reflect.getPrototypeOf(machine));
    if (isReadable) this.#initial = this.#read(workMax);
  }

  /**
   * Returns the hashes of the fields that have changed since the start. It returns none if a part of the state may be
   * hidden, or if the state has ever been too large to hash.
   */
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
      // Reading a detached buffer throws. Treat the fields as unreadable then.
      return undefined;
    }
    return reader.hasFailed ? undefined : hashes;
  }
}
