/**
 * Encodes what a machine returned, for the results that are remembered under clients' request ids
 * (docs/internals/protocol.md, "Exactly once"). These results are part of the replicated state and of every checkpoint,
 * so equal results have equal bytes on every replica.
 *
 * Plain data decodes to an equal value, except that the order of an object's keys may change. The functions below differ
 * in what they do with a Buffer, a lone surrogate and a Date. Everything else is not encoded: functions, instances of other
 * classes, and values that are too large or too deep. A repeat of such a request is told that it was executed and that
 * its result is lost.
 */

import { GaiosError } from '@gaios/sm-base';
import { dateAt, isPlainDate } from '@gaios/sm-base/internal';

/**
 * The size in bytes of the largest result that is remembered. There is a limit because a table of clients may hold
 * several hundred thousand results.
 */
export const RESULT_BYTES_MAX = 1 << 20;
/**
 * The deepest nesting of arrays and objects in a result. The limit also ends the encoding of a value that contains
 * itself.
 */
const DEPTH_MAX = 32;
/** The deepest nesting from cluster version 3 on. A handle delivers results of the same depth. */
const DEPTH_MAX_WITH_DATES = 64;
/** The limits of size and depth for a result that replicas only compare, and do not remember. */
export const COMPARED_BYTES_MAX = 64 << 20;
export const COMPARED_DEPTH_MAX = 256;
/**
 * The bits that are written for every NaN. Replicas could differ otherwise, since the bits of `0 / 0` depend on whether
 * V8 has compiled the code yet.
 */
const NAN_BITS = 0x7ff8_0000_0000_0000n;
/** Matches a surrogate that is not part of a pair. With the flag `u`, a pair is one character, and does not match. */
const LONE_SURROGATE = /\p{Surrogate}/u;

const tags = {
  undefined: 0,
  null: 1,
  false: 2,
  true: 3,
  number: 4,
  string: 5,
  bytes: 6,
  array: 7,
  object: 8,
  bigint: 9,
  map: 10,
  set: 11,
  // Only `encodeExactly` and `encodeWithDates` write the three tags below.
  buffer: 12,
  utf16: 13,
  entries: 14,
  // Only `encodeWithDates` writes this tag, which 0.12.0 cannot read.
  date: 15,
} as const;

/** Returns undefined if the result is not plain data, or is too large or too deep. A lone surrogate becomes U+FFFD. */
export const encodeResult = (result: unknown): Uint8Array | undefined =>
  encoded(result, new Writer(RESULT_BYTES_MAX, DEPTH_MAX));

/**
 * Encodes the result of a request under cluster version 1 or 2. It works like `encodeResult`, but returns undefined if
 * a string has a lone surrogate.
 */
export const encodeToRemember = (result: unknown): Uint8Array | undefined => {
  const writer = new Writer(RESULT_BYTES_MAX, DEPTH_MAX);
  const bytes = encoded(result, writer);
  return writer.hasChangedText ? undefined : bytes;
};

/**
 * Encodes like `encodeResult`, but preserves Buffers and lone surrogates. So a repeated request gets the same result as
 * the first one did. This encodes the results of sessions under cluster version 1 or 2.
 */
export const encodeExactly = (result: unknown): Uint8Array | undefined =>
  encoded(result, new Writer(RESULT_BYTES_MAX, DEPTH_MAX, { isExact: true }));

/**
 * Encodes the result of a request from cluster version 3 on. It works like `encodeExactly`, but also takes Dates and
 * deeper nesting.
 */
export const encodeWithDates = (result: unknown): Uint8Array | undefined =>
  encoded(result, new Writer(RESULT_BYTES_MAX, DEPTH_MAX_WITH_DATES, { isExact: true, keepsDates: true }));

/**
 * Encodes a result that replicas compare. It gives the same bytes as `encodeResult`, but has higher limits of size and
 * depth. Returns undefined if the result cannot be encoded even so.
 */
export const encodeToCompare = (result: unknown): Uint8Array | undefined =>
  encoded(result, new Writer(COMPARED_BYTES_MAX, COMPARED_DEPTH_MAX));

const encoded = (result: unknown, writer: Writer): Uint8Array | undefined => {
  try {
    return writer.value(result, 0) ? writer.bytes() : undefined;
  } catch {
    // A getter or proxy in the result threw, so treat the result as not encodable. The operation was executed all the
    // same, and the group must go on.
    return undefined;
  }
};

/** @throws GaiosError STORAGE_DAMAGED if `encodeResult` did not write `bytes` */
export const decodeResult = (bytes: Uint8Array): unknown => {
  const reader = new Reader(bytes);
  const value = reader.value(0);
  if (!reader.isAtEnd) throw damaged();
  return value;
};

const damaged = (): GaiosError => new GaiosError('STORAGE_DAMAGED', 'not a result');

/**
 * Returns the built-in type of an object, such as `Map` from `[object Map]`. Unlike `instanceof`, this works for
 * objects of every realm.
 */
const kindOf = (value: object): string => Object.prototype.toString.call(value).slice(8, -1);

/** Whether the object is no instance of a class: its prototype is null or the end of the chain. */
const isPlain = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

const SPARE_BYTES = 4_096;
/** Up to this many bytes, the result is copied in a loop, which is faster than making a `subarray` to copy from. */
const LOOP_BYTES_MAX = 128;
/**
 * The buffer of the last writer, kept for reuse. A writer clears this variable while it uses the buffer, since a getter
 * in a result may start another encoding.
 */
let spare: Buffer | undefined;

const takeSpare = (): Buffer => {
  const bytes = spare ?? Buffer.allocUnsafeSlow(SPARE_BYTES);
  spare = undefined;
  return bytes;
};

class Writer {
  /** Whether a string had a lone surrogate, which UTF-8 cannot represent. */
  hasChangedText = false;
  readonly #bytesMax: number;
  readonly #depthMax: number;
  readonly #isExact: boolean;
  readonly #keepsDates: boolean;
  #bytes = takeSpare();
  #used = 0;

  constructor(bytesMax: number, depthMax: number, options?: { isExact?: boolean; keepsDates?: boolean }) {
    this.#isExact = options?.isExact === true;
    this.#keepsDates = options?.keepsDates === true;
    this.#bytesMax = bytesMax;
    this.#depthMax = depthMax;
  }

  /** Returns a copy of what was written, and ends the use of this writer. */
  bytes(): Uint8Array {
    const [written, used] = [this.#bytes, this.#used];
    if (written.length === SPARE_BYTES) spare = written;
    if (used > LOOP_BYTES_MAX) return new Uint8Array(written.subarray(0, used));
    const copy = new Uint8Array(used);
    for (let at = 0; at < used; at++) copy[at] = written[at]!;
    return copy;
  }

  /** Returns false if the value cannot be encoded. */
  value(value: unknown, depth: number): boolean {
    if (depth > this.#depthMax || this.#used > this.#bytesMax) return false;
    if (value === null) return this.#tag(tags.null);
    if (value === undefined) return this.#tag(tags.undefined);
    if (typeof value === 'boolean') return this.#tag(value ? tags.true : tags.false);
    if (typeof value === 'number') return this.#tag(tags.number) && this.#number(value);
    if (typeof value === 'string' && this.#isExact && LONE_SURROGATE.test(value))
      return this.#tag(tags.utf16) && this.#part(Buffer.from(value, 'utf16le'));
    if (typeof value === 'string') return this.#tag(tags.string) && this.#text(value);
    if (typeof value === 'bigint') return this.#tag(tags.bigint) && this.#text(value.toString());
    return typeof value === 'object' && this.#object(value, depth + 1);
  }

  #object(value: object, depth: number): boolean {
    if (Array.isArray(value)) return this.#list(tags.array, value, depth);
    const kind = kindOf(value);
    if (this.#isExact && Buffer.isBuffer(value)) return this.#tag(tags.buffer) && this.#part(value);
    if (kind === 'Uint8Array') return this.#tag(tags.bytes) && this.#part(value as Uint8Array);
    if (kind === 'Set') return this.#list(tags.set, [...(value as Set<unknown>)], depth);
    if (kind === 'Map') return this.#list(tags.map, [...(value as Map<unknown, unknown>)].flat(), depth);
    if (kind === 'Date' && this.#keepsDates)
      return isPlainDate(value) && this.#tag(tags.date) && this.#number((value as Date).getTime());
    if (!isPlain(value)) return false;
    const entries = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1));
    if (this.#isExact && entries.some(([key]) => LONE_SURROGATE.test(key)))
      return this.#list(tags.entries, entries.flat(), depth);
    this.#tag(tags.object);
    this.#count(entries.length);
    return entries.every(([key, item]) => this.#text(key) && this.value(item, depth));
  }

  #list(tag: number, items: readonly unknown[], depth: number): boolean {
    this.#tag(tag);
    this.#count(items.length);
    for (let i = 0; i < items.length; i++) if (!this.value(items[i], depth)) return false;
    return true;
  }

  #tag(tag: number): true {
    this.#reserve(1);
    this.#used = this.#bytes.writeUInt8(tag, this.#used);
    return true;
  }

  #number(value: number): true {
    this.#reserve(8);
    this.#used = Number.isNaN(value)
      ? this.#bytes.writeBigUInt64LE(NAN_BITS, this.#used)
      : this.#bytes.writeDoubleLE(value, this.#used);
    return true;
  }

  #count(count: number): void {
    this.#reserve(4);
    this.#used = this.#bytes.writeUInt32LE(count, this.#used);
  }

  #text(text: string): boolean {
    this.hasChangedText ||= LONE_SURROGATE.test(text);
    const isAscii = Buffer.byteLength(text) === text.length;
    if (!isAscii) return this.#part(Buffer.from(text));
    if (!this.#beginPart(text.length)) return false;
    this.#used += this.#bytes.write(text, this.#used, 'latin1');
    return true;
  }

  #part(part: Uint8Array): boolean {
    if (!this.#beginPart(part.length)) return false;
    this.#bytes.set(part, this.#used);
    this.#used += part.length;
    return true;
  }

  /** Writes the length of a part, and makes room for its bytes. */
  #beginPart(length: number): boolean {
    if (this.#used + length > this.#bytesMax) return false;
    this.#count(length);
    this.#reserve(length);
    return true;
  }

  #reserve(count: number): void {
    if (this.#used + count <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(2 * this.#bytes.length, this.#used + count));
    larger.set(this.#bytes.subarray(0, this.#used));
    if (this.#bytes.length === SPARE_BYTES) spare = this.#bytes;
    this.#bytes = larger;
  }
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  value(depth: number): unknown {
    if (depth > DEPTH_MAX_WITH_DATES) throw damaged();
    const tag = this.#bytes.readUInt8(this.#take(1));
    switch (tag) {
      case tags.undefined:
        return undefined;
      case tags.null:
        return null;
      case tags.false:
        return false;
      case tags.true:
        return true;
      case tags.number:
        return this.#bytes.readDoubleLE(this.#take(8));
      case tags.date:
        return dateAt(this.#bytes.readDoubleLE(this.#take(8)));
      case tags.string:
        return this.#text();
      case tags.bytes:
        return new Uint8Array(this.#part());
      case tags.buffer:
        return Buffer.from(this.#part());
      case tags.utf16:
        return this.#part().toString('utf16le');
      case tags.entries:
        return Object.fromEntries(this.#pairs(depth + 1));
      case tags.bigint:
        return this.#bigint();
      case tags.array:
        return this.#list(depth + 1);
      case tags.set:
        return new Set(this.#list(depth + 1));
      case tags.map:
        return new Map(this.#pairs(depth + 1));
      case tags.object:
        return this.#object(depth + 1);
      default:
        throw damaged();
    }
  }

  #object(depth: number): object {
    const entries: [string, unknown][] = [];
    for (let left = this.#count(); left > 0; left--) entries.push([this.#text(), this.value(depth)]);
    // Use `fromEntries`, because it treats a key `__proto__` like any other, while an assignment would set the
    // prototype.
    return Object.fromEntries(entries);
  }

  #list(depth: number): unknown[] {
    const items: unknown[] = [];
    for (let left = this.#count(); left > 0; left--) items.push(this.value(depth));
    return items;
  }

  #pairs(depth: number): [unknown, unknown][] {
    const items = this.#list(depth);
    if (items.length % 2 !== 0) throw damaged();
    return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i], items[2 * i + 1]]);
  }

  #bigint(): bigint {
    const text = this.#text();
    if (!/^-?\d+$/.test(text)) throw damaged();
    return BigInt(text);
  }

  #text(): string {
    return this.#part().toString();
  }

  #part(): Buffer {
    const length = this.#count();
    const at = this.#take(length);
    return this.#bytes.subarray(at, at + length);
  }

  /**
   * Reads a count or a length. Each element takes at least one byte, so a count above the remaining bytes means that
   * the data is damaged.
   */
  #count(): number {
    const count = this.#bytes.readUInt32LE(this.#take(4));
    if (count > this.#bytes.length - this.#at) throw damaged();
    return count;
  }

  #take(count: number): number {
    const at = this.#at;
    if (at + count > this.#bytes.length) throw damaged();
    this.#at += count;
    return at;
  }
}
