/**
 * The statements that have changed an open transaction, in memory. Running them again restores it after a rollback.
 *
 * The log is one flat array, mostly of small integers and shared objects. It outlives the young generation, so an object for
 * each statement would make the garbage collector the largest cost of a command.
 */

import { types } from 'node:util';

import { packed, type SqlParameters } from '../base/machine-database.ts';
import { REDO_BYTES, REDO_BYTES_PER_ITEM } from '../base/settings.ts';

export type Redo<S> = (statement: S, parameters: readonly unknown[]) => unknown;

/** Markers in the log. They precede a bigint as a number, a blob as Latin-1 text, and a `Redo` with its statement. */
const INTEGER = Symbol('integer');
const BLOB = Symbol('blob');
const RUN = Symbol('run');

export class RedoLog {
  /** For each statement, its parameters, and then `RUN`. */
  #items: unknown[] = [];
  /** The size of the texts, blobs and named parameters. */
  #dataBytes = 0;
  #bytesMax: number = REDO_BYTES.min;
  #isComplete = true;

  get length(): number {
    return this.#items.length;
  }

  get bytes(): number {
    return this.#items.length * REDO_BYTES_PER_ITEM + this.#dataBytes;
  }

  /** Lets the log grow to this size, within the limits of `REDO_BYTES`. */
  allow(bytes: number): void {
    this.#bytesMax = Math.max(REDO_BYTES.min, Math.min(bytes, REDO_BYTES.max));
  }

  /** Call this after the statement has succeeded. False if the log cannot take it, and so is incomplete from here on. */
  add<S>(redo: Redo<S>, statement: S, parameters: readonly unknown[]): boolean {
    for (let at = 0; at < parameters.length; at++) this.#addParameter(parameters[at]);
    this.#items.push(RUN, redo, statement);
    return this.#isComplete && this.bytes <= this.#bytesMax;
  }

  /** Runs the statements that were added between two values of `length`. */
  replay(from: number, to: number = this.length): void {
    const items = this.#items;
    const parameters: unknown[] = [];
    for (let at = from; at < to; at++) {
      const item = items[at];
      if (item === INTEGER) parameters.push(BigInt(items[++at] as number));
      else if (item === BLOB) parameters.push(Buffer.from(items[++at] as string, 'latin1'));
      else if (item === RUN)
        (items[++at] as Redo<unknown>)(items[++at], packed(parameters.splice(0) as SqlParameters));
      else parameters.push(item);
    }
  }

  /** Goes back to an earlier `length`. */
  truncate(length: number): void {
    this.#items.length = Math.min(length, this.length);
  }

  clear(): void {
    this.#items = [];
    this.#dataBytes = 0;
    this.#isComplete = true;
  }

  /**
   * A handler may change a buffer, an array or an object after its statement, so the log keeps copies. Copying must not
   * call a getter or a proxy, since other replicas may make no copy.
   */
  #addParameter(parameter: unknown): void {
    if (typeof parameter !== 'object' || parameter === null || ArrayBuffer.isView(parameter))
      this.#addValue(parameter);
    else if (types.isProxy(parameter)) this.#isComplete = false;
    // better-sqlite3 binds the elements of an array as if they were passed one by one.
    else if (Array.isArray(parameter))
      for (let at = 0; at < parameter.length; at++) this.#addValue(this.#property(parameter, at));
    else this.#items.push(this.#copyOfNamed(parameter));
  }

  #addValue(value: unknown): void {
    if (typeof value === 'string') this.#dataBytes += value.length;
    const integer = typeof value === 'bigint' ? Number(value) : undefined;
    if (Number.isSafeInteger(integer)) this.#items.push(INTEGER, integer);
    else if (ArrayBuffer.isView(value)) this.#items.push(BLOB, this.#bytesOf(value).toString('latin1'));
    else this.#items.push(value);
  }

  /** better-sqlite3 binds any typed array as a blob. It binds no other object, so the statement has not used such a one. */
  #copyOfNamed(parameters: object): object {
    const copy = Object.create(null) as Record<string, unknown>;
    for (const name of Object.getOwnPropertyNames(parameters)) {
      const value = this.#property(parameters, name);
      this.#dataBytes += 2 * REDO_BYTES_PER_ITEM + (typeof value === 'string' ? value.length : 0);
      if (ArrayBuffer.isView(value)) copy[name] = Buffer.from(this.#bytesOf(value));
      else copy[name] = typeof value === 'object' ? null : value;
    }
    return copy;
  }

  #property(owner: object, key: string | number): unknown {
    const property = Object.getOwnPropertyDescriptor(owner, key) ?? {};
    if (!('value' in property)) this.#isComplete = false;
    return property.value;
  }

  /** Counts a blob, and returns its bytes. A blob that overflows the log is not worth copying. */
  #bytesOf(blob: ArrayBufferView): Buffer {
    this.#dataBytes += blob.byteLength;
    if (this.bytes > this.#bytesMax) return Buffer.alloc(0);
    return Buffer.isBuffer(blob) ? blob : Buffer.from(blob.buffer, blob.byteOffset, blob.byteLength);
  }
}
