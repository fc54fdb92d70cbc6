/**
 * Copies the values of a call, since the caller may overwrite its arrays before they are sent. A value that is too
 * large or is not bytes is returned without a copy, since the call is going to be refused.
 */

import { allocateUnsafe } from '../adapters/memory.ts';
import { isBytes } from '../requests/validate-proposal.ts';

export const ownValue = (value: Uint8Array, bytesMax: number): Uint8Array =>
  isBytes(value) && value.length <= bytesMax ? copyOfValue(value) : value;

export const copyOfValue = (value: Uint8Array): Uint8Array => {
  const copy = allocateUnsafe(value.length);
  copy.set(value);
  return copy;
};

export const ownValues = (values: readonly Uint8Array[], bytesMax: number): readonly Uint8Array[] => {
  const bytes = values.reduce((sum, value) => sum + (isBytes(value) ? value.length : 0), 0);
  return bytes > bytesMax ? values : values.map((value) => ownValue(value, bytesMax));
};
