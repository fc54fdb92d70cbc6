/** Writes heads and the items that hold no others, into a buffer that grows up to a limit. */

import * as cbor from './format.ts';
import { allocatePooled } from './pool.ts';
import { byteLengthOf, hasLoneSurrogate, WRITE_LOOP_MAX, writeUtf8, writeWtf8 } from './text.ts';

/** Thrown where the path is not known. The encoder turns it into a `GaiosError`. */
export class LimitExceeded extends Error {
  readonly limit: number;

  constructor(limit: number, unit: string) {
    super(`the limit is ${limit} ${unit}`);
    this.limit = limit;
  }
}

export const INITIAL_BYTES = 8192;
/** Up to this length, a loop copies faster than a view can be made. */
const COPY_LOOP_MAX = 64;
const float = new DataView(new ArrayBuffer(8));

/** Allocating a buffer takes longer than encoding a small value, so one is kept. A writer that uses it takes it away. */
let spare: Uint8Array | undefined;

export const headLength = (argument: number): number =>
  argument < 24 ? 1 : argument < 0x100 ? 2 : argument < 0x10000 ? 3 : argument < 2 ** 32 ? 5 : 9;

export class Writer {
  length = 0;
  /** Whether the limits of the format apply. */
  readonly isBounded: boolean;
  private bytes: Uint8Array;
  private readonly bytesMax: number;

  /** Without `bytesMax` there are no limits at all, and the caller drains the writer now and then. */
  constructor(bytesMax?: number) {
    this.isBounded = bytesMax !== undefined;
    this.bytesMax = bytesMax === undefined ? Infinity : Math.min(bytesMax, cbor.ENCODED_BYTES_MAX);
    this.bytes = spare ?? new Uint8Array(INITIAL_BYTES);
    spare = undefined;
  }

  /** Returns a copy of what was written. The writer must not be used afterwards. */
  finish(): Uint8Array {
    if (this.bytes.length === INITIAL_BYTES) spare = this.bytes;
    return this.bytes.slice(0, this.length);
  }

  /** Like `finish`, but the copy is a part of a pool, and has `headerBytes` zeros in front. */
  finishPooled(headerBytes: number): Uint8Array {
    if (this.bytes.length === INITIAL_BYTES) spare = this.bytes;
    const copy = allocatePooled(headerBytes + this.length);
    if (this.length > COPY_LOOP_MAX) copy.set(this.bytes.subarray(0, this.length), headerBytes);
    else for (let at = 0; at < this.length; at++) copy[headerBytes + at] = this.bytes[at]!;
    return copy;
  }

  /** Returns a copy of what was written, and begins anew. */
  drain(): Uint8Array {
    const piece = this.bytes.slice(0, this.length);
    this.length = 0;
    return piece;
  }

  byte(byte: number): void {
    const at = this.reserve(1);
    this.bytes[at] = byte;
  }

  raw(bytes: Uint8Array): void {
    // Even copying nothing fails if the buffer of the source was transferred.
    if (bytes.length === 0) return;
    const at = this.reserve(bytes.length);
    this.bytes.set(bytes, at);
  }

  /** Always in the shortest form (RFC 8949, section 4.2.1). */
  head(major: number, argument: number): void {
    if (argument < 24) this.byte(major | argument);
    else if (argument < 0x100) this.fixed(major | 24, argument, 1);
    else if (argument < 0x10000) this.fixed(major | 25, argument, 2);
    else if (argument < 2 ** 32) this.fixed(major | 26, argument, 4);
    else this.long(major | 27, Math.floor(argument / 2 ** 32), argument >>> 0);
  }

  number(value: number): void {
    if (Object.is(value, -0)) this.fixed(cbor.FLOAT16, 0x8000, 2);
    else if (Number.isSafeInteger(value)) {
      if (value >= 0) this.head(cbor.UNSIGNED, value);
      else this.head(cbor.NEGATIVE, -1 - value);
    } else if (Number.isFinite(value)) {
      float.setFloat64(0, value);
      this.long(cbor.FLOAT64, float.getUint32(0), float.getUint32(4));
    }
    // The bits of a NaN depend on the processor and on how it was computed, so they are not copied.
    else this.fixed(cbor.FLOAT16, Number.isNaN(value) ? 0x7e00 : value > 0 ? 0x7c00 : 0xfc00, 2);
  }

  /** In seconds (RFC 8949, section 3.4.2). A double is within half a millisecond of every date, so nothing is lost. */
  date(date: Date): void {
    this.head(cbor.TAG, cbor.TAG_EPOCH_TIME);
    this.number(date.getTime() / 1000);
  }

  /** Even a small one is a bignum, so that it does not come back as a number. */
  bigint(value: bigint): void {
    const magnitude = value < 0n ? -1n - value : value;
    const digits = magnitude === 0n ? '' : magnitude.toString(16);
    const length = Math.ceil(digits.length / 2);
    if (length > cbor.BIGINT_BYTES_MAX && this.isBounded)
      throw new LimitExceeded(cbor.BIGINT_BYTES_MAX, 'bytes in a bigint');
    this.head(cbor.TAG, value < 0n ? cbor.TAG_NEGATIVE_BIGNUM : cbor.TAG_BIGNUM);
    this.head(cbor.BYTES, length);
    const even = digits.padStart(2 * length, '0');
    for (let at = 0; at < even.length; at += 2) this.byte(Number.parseInt(even.slice(at, at + 2), 16));
  }

  string(text: string): void {
    if (text.length <= WRITE_LOOP_MAX && this.tryShortAscii(text)) return;
    // A string that cannot fit is refused before it is read.
    this.requireRoom(text.length);
    const length = byteLengthOf(text);
    if (length > cbor.TEXT_BYTES_MAX && this.isBounded)
      throw new LimitExceeded(cbor.TEXT_BYTES_MAX, 'bytes in a string');
    const isUtf8 = length === text.length || !hasLoneSurrogate(text);
    if (!isUtf8) this.head(cbor.TAG, cbor.TAG_WTF8);
    this.head(isUtf8 ? cbor.TEXT : cbor.BYTES, length);
    const at = this.reserve(length);
    if (isUtf8) writeUtf8(text, this.bytes, at);
    else writeWtf8(text, this.bytes, at);
  }

  requireRoom(count: number): void {
    if (this.length + count > this.bytesMax) throw new LimitExceeded(this.bytesMax, 'bytes');
  }

  /** Most strings are short ASCII, whose head is known without measuring them first. */
  private tryShortAscii(text: string): boolean {
    const { length } = text;
    const before = this.length;
    this.head(cbor.TEXT, length);
    const at = this.reserve(length);
    const { bytes } = this;
    let bits = 0;
    for (let index = 0; index < length; index++) bits |= bytes[at + index] = text.charCodeAt(index);
    if (bits >= 0x80) this.length = before;
    return bits < 0x80;
  }

  private fixed(initial: number, argument: number, size: number): void {
    const at = this.reserve(1 + size);
    this.bytes[at] = initial;
    for (let index = 0; index < size; index++) this.bytes[at + size - index] = argument >>> (8 * index);
  }

  private long(initial: number, high: number, low: number): void {
    this.fixed(initial, high, 4);
    this.fixed(low >>> 24, low, 3);
  }

  /** Returns the offset of the reserved bytes. It may replace `this.bytes`. */
  private reserve(count: number): number {
    this.requireRoom(count);
    const at = this.length;
    this.length += count;
    if (this.length > this.bytes.length) {
      const larger = new Uint8Array(Math.min(Math.max(this.length, 2 * this.bytes.length), this.bytesMax));
      larger.set(this.bytes);
      if (this.bytes.length === INITIAL_BYTES) spare = this.bytes;
      this.bytes = larger;
    }
    return at;
  }
}
