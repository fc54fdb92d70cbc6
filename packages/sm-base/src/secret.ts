/** Strips the characters that editors and shells add to a secret that is kept in a file. */

const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];
/** Tab, line feed, carriage return and space. */
const WHITE_SPACE = new Set([0x09, 0x0a, 0x0d, 0x20]);

/** A view of the bytes without a leading UTF-8 byte order mark, and without white space at either end. */
export function trimSecret(bytes: Uint8Array): Uint8Array {
  const text = BYTE_ORDER_MARK.every((byte, at) => bytes[at] === byte)
    ? bytes.subarray(BYTE_ORDER_MARK.length)
    : bytes;
  const isKept = (byte: number): boolean => !WHITE_SPACE.has(byte);
  return text.subarray(Math.max(0, text.findIndex(isKept)), text.findLastIndex(isKept) + 1);
}
