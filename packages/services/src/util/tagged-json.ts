/**
 * Tagged JSON: a value that JSON lacks is an object with one key, such as `{"$bigint": "5"}`. These tags are the same
 * wherever Gaios reads or writes users' values.
 *
 * The client port (clients/json.ts) and the `gaios` command (backups/src/replay/json.ts) differ in the rest, and both
 * spellings are released. The port wraps an object that looks like a tag in `$object`, and repeats what is shared. The
 * command doubles the `$` of a key, and numbers what is shared.
 */

import { types } from 'node:util';
import { dateOfText, textOfDate } from '@gaios/codec';
import type { KeyBudget } from '@gaios/codec/internal';
import { GaiosError } from '@gaios/sm-base';

/** The content is a string, `true`, or a new array whose elements may need tags themselves. */
export type Tagged = readonly [tag: string, content: string | true | readonly unknown[]];

/** Undefined if the value needs no tag, or has none. A `Buffer` counts as bytes unless `keepsBuffers` is set. */
export const tagOf = (value: unknown, keepsBuffers = false): Tagged | undefined => {
  if (value === undefined) return ['$undefined', true];
  if (typeof value === 'bigint') return ['$bigint', `${value}`];
  if (Object.is(value, -0)) return ['$number', '-0'];
  if (typeof value === 'number' && !Number.isFinite(value)) return ['$number', `${value}`];
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  if (types.isMap(value)) return ['$map', Array.from(value)];
  if (types.isSet(value)) return ['$set', Array.from(value)];
  if (types.isDate(value)) return ['$date', textOfDate(value)];
  if (!ArrayBuffer.isView(value)) return undefined;
  const base64 = Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64');
  return [keepsBuffers && Buffer.isBuffer(value) ? '$buffer' : '$bytes', base64];
};

/** Makes the value from the content of a tag. `read` does that for the elements. @throws GaiosError INVALID_ARGUMENT */
export type TagReader = (json: unknown, read: (json: unknown) => unknown, budget: KeyBudget) => unknown;

/** Converting digits takes more than linear time. */
const BIGINT = /^-?\d{1,4096}$/;
const BASE64 = /^[\w+/-]*={0,2}$/;
const NUMBERS = ['NaN', 'Infinity', '-Infinity', '-0'];

/** `Buffer` would drop a last character that makes no byte. */
const isBase64 = (text: string): boolean => BASE64.test(text) && text.replace(/=+$/, '').length % 4 !== 1;

export const malformed = (tag: string, what: string): never => {
  throw new GaiosError('INVALID_ARGUMENT', `${tag} takes ${what}`);
};

const bufferOf = (tag: string, json: unknown): Buffer =>
  typeof json === 'string' && isBase64(json) ? Buffer.from(json, 'base64') : malformed(tag, 'base64');

export const tagReaders: Readonly<Record<string, TagReader>> = {
  $undefined: () => undefined,
  $number: (json) =>
    NUMBERS.includes(json as string)
      ? Number(json)
      : malformed('$number', `one of the strings ${NUMBERS.join(', ')}`),
  $bigint: (json) =>
    typeof json === 'string' && BIGINT.test(json)
      ? BigInt(json)
      : malformed('$bigint', 'a string of at most 4096 digits'),
  $bytes: (json) => new Uint8Array(bufferOf('$bytes', json)),
  $set: (json, read, budget) => {
    if (!Array.isArray(json)) return malformed('$set', 'an array');
    const set = new Set();
    for (const element of json.map(read)) budget.countKey(set.add(element), element);
    return set;
  },
  $map: (json, read, budget) => {
    if (!Array.isArray(json) || !json.every((pair) => Array.isArray(pair) && pair.length === 2))
      return malformed('$map', 'an array of [key, value]');
    const map = new Map();
    for (const [key, value] of (json as unknown[][]).map((pair) => pair.map(read)))
      budget.countKey(map.set(key, value), key);
    return map;
  },
  $date: dateOfText,
  $buffer: (json) => bufferOf('$buffer', json),
};
