/**
 * Copies the values of a call, since the caller may fill its arrays again before they are sent. What is going to be refused, as
 * too large or as no bytes, is returned as it is.
 */

import { allocateUnsafe } from '../adapters/memory.ts';
import { isBytes } from '../requests/validate-proposal.ts';

export const ownValue = (value: Uint8Array, bytesMax: number): Uint8Array => {
  if (!isBytes(value) || value.length > bytesMax) return value;
  const copy = allocateUnsafe(value.length);
  copy.set(value);
  return copy;
};

export const ownValues = (values: readonly Uint8Array[], bytesMax: number): readonly Uint8Array[] => {
  const bytes = values.reduce((sum, value) => sum + (isBytes(value) ? value.length : 0), 0);
  return bytes > bytesMax ? values : values.map((value) => ownValue(value, bytesMax));
};
