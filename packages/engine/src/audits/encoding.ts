/** Encodes and validates the JSON that comparisons and checkpoint markers write to the log. */

import { parseJson } from '@gaios/sm-base';

/** The most machines in one report. A report with more is ignored. */
const MACHINES_MAX = 1_000;
const TEXT_MAX = 128;

export const encodeJson = (value: object): Uint8Array => new TextEncoder().encode(JSON.stringify(value));

/**
 * Parses a value, and passes it to `check`. Returns undefined if the value is invalid, or comes from a later version of
 * Gaios. All replicas decide this in the same way.
 */
export const decodeJson = <Value>(bytes: Uint8Array, check: (said: never) => Value): Value | undefined => {
  try {
    return check(parseJson(new TextDecoder().decode(bytes)) as never);
  } catch {
    return undefined;
  }
};

export const isCount = (value: unknown): value is number => Number.isSafeInteger(value);

export const isShortText = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= TEXT_MAX;

/** Whether the value is an object that maps the ids of machines to hashes. */
export const areHashes = (value: unknown): value is Record<string, string> => {
  if (typeof value !== 'object' || value === null) return false;
  const hashes = Object.values(value);
  return hashes.length <= MACHINES_MAX && hashes.every(isShortText);
};
