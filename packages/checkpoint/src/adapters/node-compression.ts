/** Compression with node:zlib. Uses raw deflate without a header, since chunks have their own checksum. */

import { promisify } from 'node:util';
import { deflateRaw, deflateRawSync, inflateRaw, inflateRawSync } from 'node:zlib';
import type { Compression } from '../base/compression.ts';

/** The fastest level. On a fast network, stronger compression would take longer than it saves. */
const LEVEL = 1;

/**
 * Incompressible data grows by some bytes. The output buffer has room for them, since each further buffer takes another
 * round trip through the event loop.
 */
const GROWTH_BYTES = 1024;

const deflateOnThread = promisify<Uint8Array, object, Uint8Array>(deflateRaw);
const inflateOnThread = promisify<Uint8Array, object, Uint8Array>(inflateRaw);

/** zlib does not accept a maximum of 0. */
const bound = (lengthMax: number): { readonly maxOutputLength: number } => ({
  maxOutputLength: Math.max(1, lengthMax),
});

/** Uses libuv's thread pool, so that the event loop is not blocked. */
export const threadCompression: Compression = {
  deflate: (bytes) => deflateOnThread(bytes, { level: LEVEL, chunkSize: bytes.length + GROWTH_BYTES }),
  inflate: (bytes, lengthMax) => inflateOnThread(bytes, bound(lengthMax)),
};

/** Runs synchronously, so that simulated runs are repeatable. */
export const directCompression: Compression = {
  deflate: (bytes) => Promise.resolve(deflateRawSync(bytes, { level: LEVEL })),
  // Called inside the promise's executor, so that an exception of zlib rejects the promise.
  inflate: (bytes, lengthMax) => new Promise((resolve) => resolve(inflateRawSync(bytes, bound(lengthMax)))),
};
