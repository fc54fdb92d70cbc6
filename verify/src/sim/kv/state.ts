/**
 * The state of the simulator's key-value machines: a map from text keys to text values, with a digest and an encoding.
 */

import { Hash53 } from '@gaios/testkit-base/internal';

/** `id` makes the bytes of every proposal unique. */
export type KvOperation =
  | { readonly id: string; readonly kind: 'set'; readonly key: string; readonly value: string }
  | {
      readonly id: string;
      readonly kind: 'cas';
      readonly key: string;
      readonly expected: string;
      readonly value: string;
    };

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export const encodeKv = (operation: KvOperation): Uint8Array => encoder.encode(JSON.stringify(operation));
export const decodeKv = (value: Uint8Array): KvOperation => JSON.parse(decoder.decode(value)) as KvOperation;

/**
 * The value of a key after an operation. A missing key has the value ''. A `cas` has an effect only if the key had the
 * expected value.
 */
export const applyKv = (before: string, operation: KvOperation): string =>
  operation.kind === 'set' || operation.expected === before ? operation.value : before;

export class KvState {
  readonly #values: Map<string, string>;
  /** The XOR of the hashes of all entries, so that an operation can update it without visiting all entries. */
  readonly #hash: Uint32Array;

  constructor(entries: Iterable<readonly [string, string]> = []) {
    this.#values = new Map();
    this.#hash = new Uint32Array(2);
    for (const [key, value] of entries) this.#put(key, value);
  }

  static decode(bytes: Uint8Array): KvState {
    return new KvState(JSON.parse(decoder.decode(bytes)) as [string, string][]);
  }

  /** Executes an operation, and returns the previous value of its key. */
  execute(value: Uint8Array): string {
    const operation = decodeKv(value);
    const before = this.get(operation.key);
    const after = applyKv(before, operation);
    if (after !== before) this.#put(operation.key, after);
    return before;
  }

  get(key: string): string {
    return this.#values.get(key) ?? '';
  }

  get entries(): readonly (readonly [string, string])[] {
    return [...this.#values];
  }

  copy(): KvState {
    return new KvState(this.#values);
  }

  digest(): Uint8Array {
    return new Uint8Array(this.#hash.slice().buffer);
  }

  /** Equal states give equal bytes. With `wanted`, only these keys are encoded. */
  encode(wanted: (key: string) => boolean = () => true): Uint8Array {
    const entries = this.entries.filter(([key]) => wanted(key)).toSorted(([a], [b]) => (a < b ? -1 : 1));
    return encoder.encode(JSON.stringify(entries));
  }

  #put(key: string, value: string): void {
    this.#mix(key, this.get(key));
    this.#mix(key, value);
    this.#values.set(key, value);
  }

  #mix(key: string, value: string): void {
    if (value === '') return;
    const hash = new Hash53();
    hash.text(key);
    hash.text(value);
    this.#hash[0] = (this.#hash[0] ?? 0) ^ (hash.value >>> 0);
    this.#hash[1] = (this.#hash[1] ?? 0) ^ Math.floor(hash.value / 2 ** 32);
  }
}

/** Where a machine keeps its state beyond the end of its process. */
export class KvFile {
  /** The state is saved when this many instances are new. */
  readonly every: number;
  /** The state includes all instances up to this one. */
  instanceId = 0;
  state = new KvState();

  constructor(every: number) {
    this.every = every;
  }

  copy(): KvFile {
    const copy = new KvFile(this.every);
    copy.save(this.state, this.instanceId);
    return copy;
  }

  clear(): void {
    this.save(new KvState(), 0);
  }

  save(state: KvState, instanceId: number): void {
    this.instanceId = instanceId;
    this.state = state.copy();
  }
}
