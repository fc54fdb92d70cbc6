/** `@gaios/recipes/opt-in/internal`: data that every node loads, since any node may forward a client's call of the map. */

import { MAP_SM_ID } from './ids.ts';

/** The members whose work each of these calls does. With a date that has passed, a call also does that of `delete`. */
export const COUNTERS_AND_EXPIRY: ReadonlyMap<string, readonly string[]> = new Map([
  ['getKeyExpiry', ['get']],
  ['setWithExpiry', ['set']],
  ['setKeyExpiry', ['set']],
  ['incrementCount', ['set', 'get']],
]);

/** See `TypedCaller.optIn`. */
export const optIn: { readonly smId: number; readonly names: readonly string[] } = {
  smId: MAP_SM_ID,
  names: [...COUNTERS_AND_EXPIRY.keys()],
};
