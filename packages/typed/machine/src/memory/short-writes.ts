/**
 * Recognizes the texts that Gaios 0.7.0 and earlier could write wrongly on Node.js 25.4 and later (CHANGELOG.md, "Changed texts"). The last
 * one or two bytes of such a text, or of one of its pieces, kept what the buffer held before. As a rule, that was zeros.
 */

import { decodeValue } from '@gaios/codec';
import { INITIAL_BYTES, partsOf, WRITE_LOOP_MAX } from '@gaios/codec/internal';
import { GaiosError, type Slices } from '@gaios/sm-base';
import { readSnapshot } from './snapshot.ts';

/** A shorter encoding never reaches the end of its buffer. */
export const SHORT_WRITE_BYTES_MIN = INITIAL_BYTES;

/** Either a character of two bytes is missing, or an ASCII character soon after such a one. */
const LOST_END = /\0\0$|[^\0-\x7f].{0,2}\0.?$/s;

/** Whether those versions could write this text wrongly, or may have done so. */
export const isProneToShortWrite = (text: string): boolean =>
  text.length > WRITE_LOOP_MAX && /[\0\u0080-\uffff]/.test(text);

/** Whether a text has the zeros that a short write leaves. Its author may have put them there, too. */
export const showsShortWrite = (text: string): boolean => {
  if (text.length <= WRITE_LOOP_MAX || !text.includes('\0')) return false;
  // The recipes keep encoded values as Latin-1 texts, and those often end with zeros.
  if (2 * text.length < SHORT_WRITE_BYTES_MIN && isEncodedValue(text)) return false;
  let end = 0;
  for (const part of partsOf(text)) {
    end += part.length;
    if (text[end - 1] === '\0' && LOST_END.test(text.slice(end - 4, end + 1))) return true;
  }
  return false;
};

/** Whether a decoded value has such a text anywhere. */
export const holdsShortWrite = (value: unknown): boolean => {
  if (typeof value === 'string') return showsShortWrite(value);
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false;
  const parts = value instanceof Map || value instanceof Set ? [...value] : Object.values(value);
  return parts.some(holdsShortWrite);
};

const isEncodedValue = (text: string): boolean => {
  if (/[\u0100-\uffff]/.test(text)) return false;
  try {
    decodeValue(Uint8Array.from(text, (character) => character.charCodeAt(0)));
    return true;
  } catch {
    return false;
  }
};

/** Whether a snapshot shows a short write. Rejects as `readSnapshot` does. */
export const hasShortWrite = async (pieces: Iterable<Uint8Array>, slices: Slices): Promise<boolean> => {
  let isFound = false;
  try {
    await readSnapshot('a machine', pieces, slices, (text) => void (isFound ||= showsShortWrite(text)));
    return isFound;
  } catch (error) {
    // In a buffer that was used before, other bytes than zeros were left.
    if (error instanceof GaiosError && error.message.endsWith('the text is not UTF-8')) return true;
    throw error;
  }
};
