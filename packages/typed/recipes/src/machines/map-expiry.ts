/** The two forms of a key's expiry: a duration, which pauses during an outage, and a date, which does not. */

import type { Schema } from '@gaios/schemas/internal';
import { DATE_MIN_MS } from '../shared/dates.ts';
import { ownFunction } from '@gaios/machine/internal';
import { described, duration, integer, object, optional, type Field, type Shape } from './parts/schemas.ts';

/** When a key expires. It has at most one of these fields, and none if the key stays for good. */
export interface MapExpiry {
  /** The key's date, in ms since 1970. */
  readonly expiresAt?: number;
  /** What is left of the key's time to live, ms. The cluster counts it down in steps of up to 10 seconds. */
  readonly ttlMs?: number;
  /** The key lives as long as its client. */
  readonly ephemeral?: true;
}

const DATE_MAX_MS = 8.64e15;
const inRange = integer(DATE_MIN_MS, DATE_MAX_MS);
const date = described<number>(
  inRange.json,
  (value) =>
    inRange(value) && 'must be a valid date, in milliseconds since 1970 (not seconds, and not a duration)',
);

export const ttl = optional(duration(1));
const expiryFields = { ttlMs: ttl, expiresAt: optional(date) };
export type NewExpiry = Shape<typeof expiryFields>;

/** The schema of a command that takes these fields, and either form of an expiry. */
export const withExpiry = <Fields extends Record<string, Field<unknown>>>(
  fields: Fields,
): Schema<Shape<Fields & typeof expiryFields>, Shape<Fields & typeof expiryFields>> => {
  const standard = object({ ...fields, ...expiryFields })['~standard'];
  const validate: typeof standard.validate = (value) => {
    const { ttlMs, expiresAt } = Object(value) as NewExpiry;
    if (ttlMs === undefined || expiresAt === undefined) return standard.validate(value);
    return { issues: [{ message: 'pass either ttlMs or expiresAt, not both' }] };
  };
  return { '~standard': { ...standard, validate: ownFunction(validate) } };
};
