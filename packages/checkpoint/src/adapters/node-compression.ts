/** Compression with node:zlib. Uses raw deflate without a header, since chunks have their own checksum. */

import { promisify } from 'node:util';
import { deflateRaw, deflateRawSync, inflateRaw, inflateRawSync } from 'node:zlib';
import type { Compression } from '../base/compression.ts';

/** The fastest level. On a fast network, stronger compression would take longer than it saves. */
const LEVEL = 1;

/**
 * The extra room in the output buffer of deflate, since incompressible data grows by some bytes. Without it, zlib would
 * need a second buffer, which takes another round trip through the event loop.
 */
const GROWTH_BYTES = 1024;

const deflateOnThread = promisify<Uint8Array, object, Uint8Array>(deflateRaw);
const inflateOnThread = promisify<Uint8Array, object, Uint8Array>(inflateRaw);

/**
 * Returns the zlib option that limits the size of the output. The limit is at least 1, since zlib does not accept 0.
 */
const bound = (lengthMax: number): { readonly maxOutputLength: number } => ({
  maxOutputLength: Math.max(1, lengthMax),
});

/** Compresses on libuv's thread pool, so that the event loop is not blocked. */
export const threadCompression: Compression = {
  deflate: (bytes) => deflateOnThread(bytes, { level: LEVEL, chunkSize: bytes.length + GROWTH_BYTES }),
  inflate: (bytes, lengthMax) => inflateOnThread(bytes, bound(lengthMax)),
};

/** Compresses synchronously on the calling thread, so that simulated runs are repeatable. */
export const directCompression: Compression = {
  deflate: (bytes) => Promise.resolve(deflateRawSync(bytes, { level: LEVEL })),
  // Called inside the promise's executor, so that an exception of zlib rejects the promise.
  inflate: (bytes, lengthMax) => new Promise((resolve) => resolve(inflateRawSync(bytes, bound(lengthMax)))),
};
