/** The fingerprint by which a repeat under an idempotency key is told from another call. */

import { createHash } from 'node:crypto';
import { decodeArgument, encodeValue } from '@gaios/codec';
import { encodeParsed } from '@gaios/codec/internal';

/**
 * It is stored, so it never changes. The order of an object's properties does not count, since a caller that encodes its
 * JSON again may not keep it.
 * @throws GaiosError NOT_DECODABLE, INVALID_ARGUMENT
 */
export const fingerprintOfCall = (name: string, input: Uint8Array): string =>
  createHash('sha256')
    .update(encodeValue(name))
    .update(encodeParsed(sorted(decodeArgument(input)), { exact: true, bytesMax: Infinity }))
    .digest('base64')
    .slice(0, 22);

const sorted = (value: unknown): unknown => {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sorted);
  if (value instanceof Map) return new Map(Array.from(value, ([key, each]) => [key, sorted(each)]));
  if (Object.prototype.toString.call(value) !== '[object Object]') return value;
  const fields = value as Record<string, unknown>;
  const keys = Object.keys(fields).toSorted();
  // Assigning is faster, but it would call the setter of `__proto__`, or fail if the prototype is frozen.
  if (keys.some((key) => key in Object.prototype))
    return Object.fromEntries(keys.map((key) => [key, sorted(fields[key])]));
  const copy: Record<string, unknown> = {};
  for (const key of keys) copy[key] = sorted(fields[key]);
  return copy;
};
