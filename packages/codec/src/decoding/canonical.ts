/**
 * Finds the end of an item that would have the same bytes after decoding and encoding it again. Such an item can be passed
 * on as it is. The scan knows only the common kinds of data, and gives up on all others, which are then decoded as usual.
 * So it never changes what a value becomes, nor which error it causes.
 */

import * as cbor from '../format.ts';
import { readUtf8 } from '../text.ts';
import { headLength, INITIAL_BYTES } from '../writer.ts';

/** The depth that the item may reach within its value. The rest of the limit is left for what wraps the item later. */
const DEPTH_MAX = cbor.VALUE_DEPTH_MAX / 2;
/** Each key of an object is compared with all earlier ones. */
const KEYS_MAX = 64;
/** Beyond this length, the engine checks a text faster than a loop does. */
const TEXT_LOOP_MAX = 256;

const float = new DataView(new ArrayBuffer(8));

class Scanner {
  offset: number;
  private readonly bytes: Uint8Array;
  private readonly start: number;
  /** The hashes of the keys of all open objects, up to `keyCount`. */
  private readonly keys: number[] = [];
  private keyCount = 0;

  constructor(bytes: Uint8Array, offset: number) {
    this.bytes = bytes;
    this.start = this.offset = offset;
  }

  /** `depth` counts the containers around the item. */
  item(depth: number): boolean {
    if (this.offset >= this.bytes.length) return false;
    const initial = this.bytes[this.offset++]!;
    if (initial >= cbor.FALSE && initial <= cbor.UNDEFINED) return true;
    if (initial === cbor.FLOAT64) return this.fraction();
    if (initial >= cbor.TAG) return false;
    const argument = this.argument(initial);
    if (argument < 0) return false;
    const major = initial & cbor.MAJOR_MASK;
    if (major === cbor.UNSIGNED || major === cbor.NEGATIVE) return true;
    if (argument > this.bytes.length - this.offset) return false;
    if (major === cbor.TEXT) return this.text(argument);
    if (major === cbor.MAP) return depth < DEPTH_MAX && this.object(argument, depth + 1);
    if (major === cbor.ARRAY) return depth < DEPTH_MAX && this.array(argument, depth + 1);
    this.offset += argument;
    return true;
  }

  /** Returns -1 unless the head has its shortest form, and its argument is a safe integer with either sign. */
  private argument(initial: number): number {
    const info = initial & 0x1f;
    if (info < 24) return info;
    const size = 1 << (info - 24);
    if (info > 27 || size > this.bytes.length - this.offset) return -1;
    let argument = 0;
    for (let left = size; left > 0; left--) argument = argument * 256 + this.bytes[this.offset++]!;
    return headLength(argument) === 1 + size && argument < Number.MAX_SAFE_INTEGER ? argument : -1;
  }

  /** The encoder has shorter forms for the other numbers. */
  private fraction(): boolean {
    if (this.bytes.length - this.offset < 8) return false;
    for (let at = 0; at < 8; at++) float.setUint8(at, this.bytes[this.offset++]!);
    const value = float.getFloat64(0);
    return Number.isFinite(value) && !Number.isSafeInteger(value);
  }

  private text(length: number): boolean {
    const { bytes, offset: start } = this;
    const end = (this.offset += length);
    if (length <= TEXT_LOOP_MAX) {
      let bits = 0;
      for (let at = start; at < end; at++) bits |= bytes[at]!;
      if (bits < 0x80) return true;
    }
    const text = length <= cbor.TEXT_BYTES_MAX ? readUtf8(bytes, start, end) : undefined;
    // Further on, a text that is not ASCII must reach the encoder, so that `countExactFits` sees it.
    return text !== undefined && (text.length === length || end - this.start < INITIAL_BYTES);
  }

  private array(length: number, depth: number): boolean {
    for (let left = length; left > 0; left--) if (!this.item(depth)) return false;
    return length <= cbor.ENTRIES_MAX;
  }

  private object(size: number, depth: number): boolean {
    if (size > KEYS_MAX) return false;
    const first = this.keyCount;
    for (let left = size; left > 0; left--) if (!this.key(first) || !this.item(depth)) return false;
    this.keyCount = first;
    return true;
  }

  /** Gives up on a key that may be a repeat, and on one that begins with a digit, since an object lists integer keys first. */
  private key(first: number): boolean {
    const { bytes, keys } = this;
    const initial = bytes[this.offset++] ?? 0;
    const length = (initial & cbor.MAJOR_MASK) === cbor.TEXT ? this.argument(initial) : -1;
    const start = this.offset;
    const end = start + length;
    if (length < 0 || end > bytes.length) return false;
    if (length > 0 && bytes[start]! >= 0x30 && bytes[start]! <= 0x39) return false;
    let hash = length;
    let bits = 0;
    for (let at = start; at < end; at++) {
      bits |= bytes[at]!;
      hash = (Math.imul(31, hash) + bytes[at]!) & 0x3fff_ffff;
    }
    if (bits < 0x80 && length <= TEXT_LOOP_MAX) this.offset = end;
    else if (!this.text(length)) return false;
    const { keyCount } = this;
    for (let at = first; at < keyCount; at++) if (keys[at] === hash) return false;
    keys[this.keyCount++] = hash;
    return true;
  }
}

/** Returns the offset behind the item, or undefined if the scan gives up. `depth` counts the containers around the item. */
export const endOfCanonical = (bytes: Uint8Array, offset: number, depth: number): number | undefined => {
  const scanner = new Scanner(bytes, offset);
  return scanner.item(depth) ? scanner.offset : undefined;
};
