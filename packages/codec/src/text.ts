/**
 * Strings as bytes. A string with a lone surrogate has no UTF-8 form, so it becomes WTF-8, which writes such a surrogate
 * as UTF-8 would write a character with its number.
 */

const encoder = new TextEncoder();
// Without `ignoreBOM`, a leading U+FEFF would be dropped.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Up to these lengths, a loop is faster than a call into the engine. */
export const WRITE_LOOP_MAX = 48;
const READ_LOOP_MAX = 32;

export const hasLoneSurrogate = (text: string): boolean => /\p{Cs}/u.test(text);

/**
 * The code point at an index within the text. In Node.js 24 and 26, once Maglev has compiled a call of `codePointAt`, it
 * reads past the end of a slice that ends within a pair of surrogates.
 */
export const pointAt = (text: string, index: number): number => {
  const unit = text.charCodeAt(index);
  if ((unit & 0xfc00) !== 0xd800 || index + 1 === text.length) return unit;
  const next = text.charCodeAt(index + 1);
  return (next & 0xfc00) === 0xdc00 ? 0x10000 + ((unit & 0x3ff) << 10) + (next & 0x3ff) : unit;
};

/** The length in UTF-8 and in WTF-8 alike. */
export const byteLengthOf = (text: string): number => {
  if (text.length > WRITE_LOOP_MAX && !/[\u0080-\uffff]/.test(text)) return text.length;
  let length = 0;
  for (let index = 0; index < text.length; index++) {
    const point = pointAt(text, index);
    length += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
    if (point > 0xffff) index++;
  }
  return length;
};

let exactFits = 0;

/**
 * How many texts this thread has written at which `encodeInto` can stop early: they are not ASCII, and end where the buffer
 * does. The count is the same on every version of Node.js.
 */
export const countExactFits = (): number => exactFits;

/**
 * Writes a text that has no lone surrogate. Since Node.js 25.4, `encodeInto` can stop before the end of a text that fits
 * (nodejs/node#65994). The loop then writes the whole text again.
 */
export const writeUtf8 = (text: string, bytes: Uint8Array, offset: number): void => {
  if (text.length <= WRITE_LOOP_MAX) return writeWtf8(text, bytes, offset);
  const { read, written } = encoder.encodeInto(text, bytes.subarray(offset));
  const isShort = read < text.length;
  if (isShort || (written > read && offset + written === bytes.length)) exactFits++;
  if (isShort) writeWtf8(text, bytes, offset);
};

export const writeWtf8 = (text: string, bytes: Uint8Array, offset: number): void => {
  let at = offset;
  for (let index = 0; index < text.length; index++) {
    const point = pointAt(text, index);
    if (point < 0x80) {
      bytes[at++] = point;
      continue;
    }
    if (point < 0x800) bytes[at++] = 0xc0 | (point >> 6);
    else {
      if (point < 0x10000) bytes[at++] = 0xe0 | (point >> 12);
      else {
        bytes[at++] = 0xf0 | (point >> 18);
        bytes[at++] = 0x80 | ((point >> 12) & 0x3f);
        index++;
      }
      bytes[at++] = 0x80 | ((point >> 6) & 0x3f);
    }
    bytes[at++] = 0x80 | (point & 0x3f);
  }
};

export const isContinuation = (byte: number | undefined): boolean => ((byte ?? 0) & 0xc0) === 0x80;

/** `undefined` if the bytes are not UTF-8. */
export const readUtf8 = (bytes: Uint8Array, start: number, end: number): string | undefined => {
  const short = end - start <= READ_LOOP_MAX ? readAscii(bytes, start, end) : undefined;
  try {
    return short ?? decoder.decode(bytes.subarray(start, end));
  } catch {
    return undefined;
  }
};

/**
 * A cache of recently decoded strings. Keys and names repeat, and V8 finds a property much faster by a string that it
 * has seen.
 */
const recent: string[] = Array.from({ length: 1024 }, () => '');
/** The slot of a string depends on so many of its last bytes. */
const HASHED_MAX = 8;
const unitsByLength = Array.from({ length: READ_LOOP_MAX + 1 }, (_, length) =>
  Array.from({ length }, () => 0),
);

const readAscii = (bytes: Uint8Array, start: number, end: number): string | undefined => {
  const length = end - start;
  let hash = length;
  for (let at = Math.max(start, end - HASHED_MAX); at < end; at++)
    hash = (Math.imul(31, hash) + bytes[at]!) | 0;
  const slot = hash & (recent.length - 1);
  const known = recent[slot]!;
  let isSame = known.length === length;
  for (let index = 0; isSame && index < length; index++)
    isSame = known.charCodeAt(index) === bytes[start + index];
  if (isSame) return known;
  const units = unitsByLength[length]!;
  let bits = 0;
  for (let index = 0; index < length; index++) bits |= units[index] = bytes[start + index]!;
  if (bits >= 0x80) return undefined;
  return (recent[slot] = String.fromCharCode.apply(null, units));
};

/** `undefined` if the bytes are not WTF-8, which forbids writing a pair as two lone surrogates. */
export const readWtf8 = (bytes: Uint8Array): string | undefined => {
  let text = '';
  let start = 0;
  let afterLead = false;
  for (let at = 0; at + 2 < bytes.length; at++) {
    if (bytes[at] !== 0xed || (bytes[at + 1]! & 0xe0) !== 0xa0 || !isContinuation(bytes[at + 2])) continue;
    const unit = 0xd000 | ((bytes[at + 1]! & 0x3f) << 6) | (bytes[at + 2]! & 0x3f);
    const before = readUtf8(bytes, start, at);
    if (before === undefined || (afterLead && before === '' && unit >= 0xdc00)) return undefined;
    text += before + String.fromCharCode(unit);
    afterLead = unit < 0xdc00;
    start = at + 3;
  }
  const rest = readUtf8(bytes, start, bytes.length);
  return rest === undefined ? undefined : text + rest;
};

/**
 * Reads WTF-8, and repairs what Gaios wrote before 0.6.0 for a slice that ends within a pair (see `pointAt`). Measuring
 * the text, writing it, or both took its last surrogate for the whole pair. If only measuring did, a stray byte follows
 * the text. A stray byte below 0x80 cannot be told from a character, and stays.
 */
export const readCutWtf8 = (bytes: Uint8Array): string | undefined => {
  const text = readWtf8(bytes);
  if (text !== undefined) {
    // Both: without a lone surrogate, the text would have been written as UTF-8.
    const endsWithPair = (bytes.at(-4) ?? 0) >= 0xf0;
    return endsWithPair && !hasLoneSurrogate(text) ? text.slice(0, -1) : text;
  }
  // Only measuring.
  if (bytes.at(-4) === 0xed && (bytes.at(-3)! & 0xf0) === 0xa0) return readWtf8(bytes.subarray(0, -1));
  // Only writing: three of the pair's four bytes had room, and they hold all of the first surrogate.
  if ((bytes.at(-3) ?? 0) < 0xf0) return undefined;
  const whole = new Uint8Array(bytes.length + 1).fill(0x80);
  whole.set(bytes);
  return readWtf8(whole)?.slice(0, -1);
};
