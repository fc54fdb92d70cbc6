/** Reads and checks the bodies of requests to the admin port. */

import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { GaiosError, parseJson } from '@gaios/sm-base';

/** A membership of 128 nodes with the longest possible names has about 45 KB. */
const BODY_BYTES_MAX = 65_536;

/** Rejects with INVALID_ARGUMENT. */
export const readBody = async (request: IncomingMessage): Promise<Buffer> => {
  const chunks: Buffer[] = [];
  let bytes = 0;
  // The request is not destroyed when its body is too large, so that it can still be answered.
  const parts: AsyncIterable<Buffer> = request.iterator({ destroyOnReturn: false });
  for await (const chunk of parts) {
    bytes += chunk.length;
    if (bytes > BODY_BYTES_MAX)
      throw invalid(`the request body is too large: the limit is ${BODY_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
};

export const invalid = (detail: string, facts: Readonly<Record<string, unknown>> = {}): GaiosError =>
  new GaiosError('INVALID_ARGUMENT', detail, { facts });

export type Fields = Readonly<Record<string, unknown>>;

/** @throws GaiosError INVALID_ARGUMENT */
export const parseBody = (body: Buffer): Fields => {
  if (!isUtf8(body)) throw invalid('the request body is not valid UTF-8');
  let value: unknown;
  try {
    value = parseJson(body.toString('utf8'));
  } catch (cause) {
    throw new GaiosError('INVALID_ARGUMENT', 'the request body is not valid JSON, or is nested too deeply', {
      cause,
    });
  }
  return fieldsOf(value, 'the body');
};

export const fieldsOf = (value: unknown, what: string): Fields => {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  throw invalid(`${what} is not an object`);
};

/** Refuses unknown fields, so that a misspelled `force` is noticed. @throws GaiosError INVALID_ARGUMENT */
export const onlyFields = (fields: Fields, allowed: readonly string[], what: string): void => {
  const unknown = Object.keys(fields).filter((name) => !allowed.includes(name));
  if (unknown.length > 0)
    throw invalid(`${what} has no field ${unknown.join(', ')}; the fields are ${allowed.join(', ')}`);
};

/** Returns undefined if the field is absent. @throws GaiosError INVALID_ARGUMENT */
export const integerField = (fields: Fields, name: string, min: number, max: number): number | undefined => {
  const value = fields[name];
  if (value === undefined) return undefined;
  if (Number.isInteger(value) && (value as number) >= min && (value as number) <= max) return value as number;
  throw invalid(`${name} is not an integer from ${min} to ${max}`, { [name]: value });
};

/** @throws GaiosError INVALID_ARGUMENT */
export const requiredInteger = (fields: Fields, name: string, min: number, max: number): number => {
  const value = integerField(fields, name, min, max);
  if (value === undefined) throw invalid(`${name} is missing`);
  return value;
};

export const booleanField = (fields: Fields, name: string): boolean => {
  const value = fields[name] ?? false;
  if (typeof value === 'boolean') return value;
  throw invalid(`${name} must be true or false`, { [name]: value });
};
