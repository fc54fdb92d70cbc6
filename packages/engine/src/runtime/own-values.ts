/**
 * Copies the values of a call, since the caller may fill its arrays again before they are sent. What is going to be refused, as
 * too large or as no bytes, is returned as it is.
 */

import { isBytes } from '../requests/validate-proposal.ts';

export const ownValue = (value: Uint8Array, bytesMax: number): Uint8Array => {
  if (!isBytes(value) || value.length > bytesMax) return value;
  // A small Buffer comes from a pool, which is faster than memory of its own.
  const { buffer, byteOffset, length } = Buffer.from(value);
  return new Uint8Array(buffer, byteOffset, length);
};

export const ownValues = (values: readonly Uint8Array[], bytesMax: number): readonly Uint8Array[] => {
  const bytes = values.reduce((sum, value) => sum + (isBytes(value) ? value.length : 0), 0);
  return bytes > bytesMax ? values : values.map((value) => ownValue(value, bytesMax));
};
