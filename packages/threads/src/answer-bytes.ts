/**
 * The result of one query as bytes. `node:v8` can write every result, but takes longer to start than a quick query takes to run.
 * So a Buffer is written as it is, and a small result as JSON if that gives the same copy.
 */

import { deserialize, serialize } from 'node:v8';
import { notPlain } from './channel.ts';

/** The first byte of whatever `node:v8` writes, and the first byte of a Buffer. JSON begins with neither, and is never empty. */
const [OF_V8, OF_BUFFER] = [0xff, 0xfe];
const VALUES_MAX = 64;
/** A longer text is faster to copy than to escape. */
const TEXT_LENGTH_MAX = 1_024;

const isJsonPrimitive = (value: unknown): boolean => {
  if (typeof value === 'string') return value.length <= TEXT_LENGTH_MAX;
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  return typeof value === 'boolean' || value === null;
};

/** Undefined unless this is a plain object, or a short array without holes or named properties. */
const membersOf = (value: object): unknown[] | undefined => {
  if (Object.getPrototypeOf(value) === Object.prototype) return Object.values(value);
  if (Object.getPrototypeOf(value) !== Array.prototype) return undefined;
  const items = value as unknown[];
  return items.length < VALUES_MAX && Object.keys(items).length === items.length ? items : undefined;
};

/** Whether JSON keeps all of the value. It would not keep that an object occurs twice. */
const isSmallJson = (root: unknown): boolean => {
  const values = [root];
  for (let at = 0; at < values.length; at++) {
    const value = values[at];
    if (isJsonPrimitive(value)) continue;
    const members = typeof value === 'object' && values.indexOf(value) === at && membersOf(value as object);
    if (!members || values.length + members.length > VALUES_MAX) return false;
    for (const member of members) values.push(member);
  }
  return true;
};

/** @throws GaiosError INVALID_ARGUMENT */
export const toBytes = (result: unknown): Buffer => {
  try {
    if (result === undefined) return Buffer.alloc(0);
    if (Buffer.isBuffer(result)) return Buffer.concat([Buffer.of(OF_BUFFER), result]);
    return isSmallJson(result) ? Buffer.from(JSON.stringify(result)) : serialize(result);
  } catch (cause) {
    throw notPlain(cause);
  }
};

/** The result may share the memory of `bytes`. @throws GaiosError INVALID_ARGUMENT */
export const fromBytes = (bytes: Buffer): unknown => {
  try {
    if (bytes.length === 0) return undefined;
    if (bytes[0] === OF_BUFFER) return bytes.subarray(1);
    return bytes[0] === OF_V8 ? deserialize(bytes) : JSON.parse(bytes.toString());
  } catch (cause) {
    throw notPlain(cause);
  }
};
