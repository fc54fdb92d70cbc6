/** Reads heads and the items that hold no others. Every length is compared with the input before it is used. */

import { GaiosError } from '@gaios/sm-base';
import { endOfCanonical } from './canonical.ts';
import * as cbor from '../format.ts';
import { isContinuation, readCutWtf8, readUtf8, readWtf8 } from '../text.ts';

interface Runtime {
  readonly Buffer?: { from(memory: ArrayBufferLike): Uint8Array };
}

const float = new DataView(new ArrayBuffer(8));
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** IEEE 754 binary16: a sign, five bits of exponent and ten of fraction. */
const fromHalf = (bits: number): number => {
  const sign = bits & 0x8000 ? -1 : 1;
  const exponent = (bits >> 10) & 0x1f;
  const fraction = bits & 0x3ff;
  if (exponent === 0x1f) return fraction === 0 ? sign * Infinity : NaN;
  return (sign * (exponent === 0 ? fraction : (0x400 + fraction) * (1 << (exponent - 1)))) / 0x1000000;
};

/** The bits of a NaN could reach a state through a typed array, and engines differ in whether they keep them. */
const withoutPayload = (value: number): number => (Number.isNaN(value) ? NaN : value);

export class Reader {
  offset = 0;
  /** Where the item that is being read begins. Errors name it. */
  start = 0;
  /** Whether the bytes are the whole input, and the limits of the format apply. */
  readonly isBounded: boolean;
  /** Whether to repair texts that earlier versions wrote wrongly. Never set for the log, which must replay as it ran. */
  repairsText = false;
  protected bytes: Uint8Array;
  /** How many bytes of the input come before `bytes`. */
  protected base = 0;

  constructor(bytes: Uint8Array, isBounded = true) {
    this.bytes = bytes;
    this.isBounded = isBounded;
  }

  get remaining(): number {
    return this.bytes.length - this.offset;
  }

  refuse(reason: string, at: number = this.start): never {
    const offset = this.base + at;
    throw new GaiosError('NOT_DECODABLE', `the bytes cannot be decoded at offset ${offset}: ${reason}`, {
      facts: { offset },
    });
  }

  byte(): number {
    return this.bytes[this.take(1)]!;
  }

  /** Consumes the end of an item of indefinite length, if it comes next. */
  takeBreak(): boolean {
    if (this.bytes[this.offset] !== cbor.BREAK) return false;
    this.offset++;
    return true;
  }

  /** Beyond 2^53 the result is rounded, but stays beyond every safe integer. */
  argument(initial: number): number {
    const info = initial & 0x1f;
    if (info < 24) return info;
    if (info > 27) this.refuse(`0x${HEX[initial]} cannot begin this item`);
    return info === 27 ? this.unsigned(4) * 2 ** 32 + this.unsigned(4) : this.unsigned(1 << (info - 24));
  }

  /** The number of entries of an array or a map, or `Infinity` if a break ends it. */
  count(initial: number): number {
    if ((initial & 0x1f) === cbor.INDEFINITE) return Infinity;
    const count = this.argument(initial);
    if (count > this.remaining && this.isBounded) this.endsTooEarly();
    return count;
  }

  /** The initial byte of what a tag encloses. */
  content(major: number): number {
    const initial = this.byte();
    if ((initial & cbor.MAJOR_MASK) !== major) this.refuse('the tag encloses the wrong type');
    return initial;
  }

  integer(initial: number): number | bigint {
    const isNegative = initial >= cbor.NEGATIVE;
    const argument = this.argument(initial);
    const value = isNegative ? -1 - argument : argument;
    if (Number.isSafeInteger(value)) return value;
    this.offset -= 8;
    const exact = (BigInt(this.unsigned(4)) << 32n) | BigInt(this.unsigned(4));
    return isNegative ? -1n - exact : exact;
  }

  bignum(): bigint {
    const bytes = this.byteString(this.content(cbor.BYTES));
    if (bytes.length > cbor.BIGINT_BYTES_MAX && this.isBounded)
      this.refuse(`a bigint has more than ${cbor.BIGINT_BYTES_MAX} bytes`);
    // Shifting byte by byte would take quadratic time.
    return BigInt(`0x0${Array.from(bytes, (byte) => HEX[byte]).join('')}`);
  }

  /** `NaN` is the invalid date. */
  date(): Date {
    const initial = this.byte();
    const isFloat = initial >= cbor.FLOAT16 && initial <= cbor.FLOAT64;
    if (!isFloat && initial >= cbor.BYTES) this.refuse('the tag encloses the wrong type');
    const seconds = Number(isFloat ? this.simple(initial) : this.integer(initial));
    // Multiplying the whole number would round twice, and miss some distant dates by a millisecond.
    const whole = Math.floor(seconds);
    const date = new Date(1000 * whole + Math.round(1000 * (seconds - whole)));
    if (Number.isNaN(date.getTime()) && !Number.isNaN(seconds)) this.refuse('the time is beyond every Date');
    return date;
  }

  /** Major type 7. */
  simple(initial: number): unknown {
    switch (initial) {
      case cbor.FALSE:
        return false;
      case cbor.TRUE:
        return true;
      case cbor.NULL:
        return null;
      case cbor.UNDEFINED:
        return undefined;
      case cbor.FLOAT16:
        return fromHalf(this.unsigned(2));
      case cbor.FLOAT32:
        float.setUint32(0, this.unsigned(4));
        return withoutPayload(float.getFloat32(0));
      case cbor.FLOAT64:
        float.setUint32(0, this.unsigned(4));
        float.setUint32(4, this.unsigned(4));
        return withoutPayload(float.getFloat64(0));
      default:
        return this.refuse(`0x${HEX[initial]} begins no supported item`);
    }
  }

  /** Always a copy and a plain `Uint8Array`, which `slice` of a `Buffer` would not be. */
  byteString(initial: number): Uint8Array {
    if ((initial & 0x1f) === cbor.INDEFINITE) return this.joinChunks(cbor.BYTES);
    const start = this.take(this.argument(initial));
    return new Uint8Array(this.bytes.subarray(start, this.offset));
  }

  /** A plain `Uint8Array` on the memory of the input, unless the string comes in chunks. */
  view(initial: number): Uint8Array {
    if ((initial & 0x1f) === cbor.INDEFINITE) return this.joinChunks(cbor.BYTES);
    const length = this.argument(initial);
    const { buffer, byteOffset } = this.bytes;
    return new Uint8Array(buffer, byteOffset + this.take(length), length);
  }

  /** A `Buffer` with memory of its own, or a `Uint8Array` where there are no buffers. */
  buffer(): Uint8Array {
    const bytes = this.byteString(this.content(cbor.BYTES));
    return (globalThis as Runtime).Buffer?.from(bytes.buffer) ?? bytes;
  }

  text(initial: number): string {
    const joined = (initial & 0x1f) === cbor.INDEFINITE ? this.joinChunks(cbor.TEXT) : undefined;
    const length = joined?.length ?? this.argument(initial);
    const start = joined === undefined ? this.take(length) : 0;
    this.checkTextLength(length);
    return readUtf8(joined ?? this.bytes, start, start + length) ?? this.refuse('the text is not UTF-8');
  }

  wtf8(): string {
    const bytes = this.byteString(this.content(cbor.BYTES));
    this.checkTextLength(bytes.length);
    return (this.repairsText ? readCutWtf8 : readWtf8)(bytes) ?? this.refuse('the text is not WTF-8');
  }

  /** Consumes the next item and returns a view of it, if `endOfCanonical` finds its end. */
  canonicalItem(depth: number): Uint8Array | undefined {
    const { bytes, offset } = this;
    const end = endOfCanonical(bytes, offset, depth);
    if (end === undefined) return undefined;
    this.offset = end;
    return bytes.subarray(offset, end);
  }

  protected endsTooEarly(): never {
    return this.refuse('they end too early');
  }

  private checkTextLength(length: number): void {
    if (length > cbor.TEXT_BYTES_MAX && this.isBounded)
      this.refuse(`a string has more than ${cbor.TEXT_BYTES_MAX} bytes`);
  }

  /** Measures first and copies then, so that a great many chunks cost no memory. */
  private joinChunks(major: number): Uint8Array {
    const first = this.offset;
    let length = 0;
    while (!this.takeBreak()) length += this.chunk(major);
    const joined = new Uint8Array(length);
    this.offset = first;
    for (let at = 0; !this.takeBreak();) {
      const size = this.chunk(major);
      for (let from = this.offset - size; from < this.offset;) joined[at++] = this.bytes[from++]!;
    }
    return joined;
  }

  /** Skips a chunk and returns its length. RFC 8949, section 3.2.3. */
  private chunk(major: number): number {
    const initial = this.byte();
    if ((initial & cbor.MAJOR_MASK) !== major) this.refuse('a chunk has another type than its string');
    const length = this.argument(initial);
    const start = this.take(length);
    if (major === cbor.TEXT && length > 0 && isContinuation(this.bytes[start]))
      this.refuse('a chunk begins within a character');
    return length;
  }

  private unsigned(size: number): number {
    let value = 0;
    for (let at = this.take(size); at < this.offset; at++) value = (value << 8) | this.bytes[at]!;
    return value >>> 0;
  }

  /** Skips bytes and returns the offset of the first. */
  private take(count: number): number {
    if (count > this.remaining) this.endsTooEarly();
    this.offset += count;
    return this.offset - count;
  }
}
