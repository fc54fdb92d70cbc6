/** Keys and values for the machine `Shards`. */

import { slotOfKey } from 'gaios/engine';
import { Shards } from './modules/log/shards.ts';

export { Shards };

export const SHARDS = 1;

export const valueOf = (key: string, ...numbers: number[]): Uint8Array =>
  Buffer.from(JSON.stringify([key, ...numbers]));

/** The first keys of a slot, sorted. */
export const keysIn = (slot: number, count: number): string[] => {
  const keys: string[] = [];
  for (let at = 0; keys.length < count; at++)
    if (slotOfKey(`key-${at}`, Shards.groups) === slot) keys.push(`key-${at}`);
  return keys.toSorted();
};
