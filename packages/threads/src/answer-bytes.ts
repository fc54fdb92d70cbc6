/**
 * The result of one query as bytes. `node:v8` can write every result, but takes longer to start than a quick query takes to run.
 * So a Buffer is written as it is, and a small result as JSON if that gives the same copy.
 */

import { deserialize, serialize } from 'node:v8';
import { notPlain } from './channel.ts';
import { isSmallJson } from './small-json.ts';

/** The first byte of whatever `node:v8` writes, and the first byte of a Buffer. JSON begins with neither, and is never empty. */
const [OF_V8, OF_BUFFER] = [0xff, 0xfe];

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
