/**
 * Hashes what handlers write, so that a restart can check single entries (packages/engine/README.md, "Unconfirmed outcomes").
 * Equal states may be reached by other writes, so replicas never compare this.
 */

import { mix, mixText } from './mix.ts';
import { hashOfLeaf } from './state.ts';

/** The way to a value in the state. */
interface Place {
  readonly parent: Place | undefined;
  readonly at: unknown;
}

/** How many of the last keys on that way count. */
const KEYS_MAX = 4;
/** Parameters may be in an array or an object, within the array of all parameters. */
const PARAMETER_DEPTH = 3;
const IS_QUERY = /^\s*select\b/i;

/** The contents of a new object are written one by one. */
const shallow = (value: unknown): number =>
  typeof value === 'object' && !(value instanceof Uint8Array || value instanceof Date)
    ? Number(value === null)
    : hashOfLeaf(value, undefined);

const ofParameters = (value: unknown, depth: number): number => {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || depth === 0)
    return shallow(value);
  if (Array.isArray(value))
    return value.reduce((hash: number, each) => mix(hash, ofParameters(each, depth - 1)), 0);
  // Other replicas would not call a getter a second time.
  return Object.entries(Object.getOwnPropertyDescriptors(value)).reduce(
    (hash, [name, property]) => mix(mixText(hash, name), shallow(property.value)),
    0,
  );
};

/** The order of the writes does not count. */
export class WriteHash {
  sum = 0;

  /** A value in memory. */
  value(value: unknown, parent: Place | undefined, at: unknown): void {
    let hash = mix(shallow(value), shallow(at));
    for (let place = parent, keys = 1; place !== undefined && keys < KEYS_MAX; place = place.parent, keys++)
      hash = mix(hash, shallow(place.at));
    this.sum = (this.sum + hash) | 0;
  }

  /** A statement of SQL. */
  statement(sql: string, parameters: unknown): void {
    if (!IS_QUERY.test(sql))
      this.sum = (this.sum + mixText(ofParameters(parameters, PARAMETER_DEPTH), sql)) | 0;
  }
}
