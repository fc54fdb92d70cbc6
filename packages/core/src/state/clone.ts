/**
 * Copies and compares whole states of a replica. The simulator and the model checker use this to return to an earlier
 * state, and to recognize a state that they have already seen.
 */

import { isInstanceMap } from '../util/instance-map.ts';
import type { ReplicaState } from './state.ts';

const copy = (value: unknown): unknown => {
  if (value instanceof Uint8Array || typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copy);
  if (value instanceof Set) return new Set([...value].map(copy));
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, copy(item)]));
  if (isInstanceMap(value)) return value.map(copy);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copy(item)]));
};

/** A deep copy. Byte arrays are shared, since they never change. */
export const cloneState = (state: ReplicaState): ReplicaState => copy(state) as ReplicaState;

const key = (value: unknown): string => {
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return `<${value.join()}>`;
  if (Array.isArray(value)) return `[${value.map(key).join()}]`;
  if (value instanceof Set) return `(${[...value].map(key).toSorted().join()})`;
  if (value instanceof Map || isInstanceMap(value)) {
    return `{${[...(value as Iterable<[unknown, unknown]>)]
      .map(([k, item]) => `${key(k)}:${key(item)}`)
      .toSorted()
      .join()}}`;
  }
  return `{${Object.entries(value)
    .map(([k, item]) => `${k}:${key(item)}`)
    .toSorted()
    .join()}}`;
};

/** A canonical text of a state. Two states have the same key if and only if they are equal. */
export const stateKey = (state: ReplicaState): string => key(state);
