/** The fixed limits of this package, with their reasons. Limits that can be configured are in options.ts. */

const KiB = 1024;
const MiB = 1024 * KiB;

/** Files are compared in blocks of this size, which is the page size of SQLite and of most file systems. */
export const BLOCK_BYTES = 4 * KiB;
/** The first 128 bits of SHA-256. A collision is practically impossible, and the whole file is verified afterwards. */
export const BLOCK_HASH_BYTES = 16;
/** A page of block hashes is 128 KiB for 32 MiB of a file, so that comparing a base of any size takes little memory. */
export const HASH_PAGE_BLOCKS = 8192;
export const HASH_PAGE_BYTES = HASH_PAGE_BLOCKS * BLOCK_HASH_BYTES;
/** Smaller files are sent whole, since that is faster than asking for their hashes. */
export const DIFFERENCE_BYTES_MIN = 64 * KiB;

/** The longest part of a file that a received chunk may cover. Sent chunks cover `chunkBytes` (options.ts). */
export const CHUNK_BYTES_MAX = MiB;
/** A receiver queues at most this many chunks that it has not written yet. It drops further ones. */
export const RECEIVE_QUEUE_BYTES = 16 * MiB;
export const RECEIVE_QUEUE_CHUNKS = 1024;
/** With more chunks that have a wrong checksum, a transfer fails: this is no accident any more. */
export const BAD_CHUNKS_MAX = 100;

/** A manifest is sent and kept in memory as a whole. This is enough for some 20,000 files. */
export const MANIFEST_BYTES_MAX = 4 * MiB;
export const FILES_MAX = 20_000;
export const MACHINES_MAX = 10_000;
/** The framework's state is read as a whole. Most of it are the last results of clients' requests. */
export const FRAMEWORK_BYTES_MAX = 1024 * MiB;
/** The maximum size of one file and of all files together. */
export const SIZE_MAX = Number.MAX_SAFE_INTEGER;
/**
 * In UTF-8. File systems allow 255 bytes for a name and 4096 for an absolute path, part of which is the data folder.
 */
export const NAME_BYTES_MAX = 255;
export const PATH_BYTES_MAX = 1024;
export const PATH_DEPTH_MAX = 16;

/** The size of a single read or write, unless noted otherwise. */
export const COPY_BYTES = 256 * KiB;
/** Disk space left for the log, enough for some of its segments, until somebody makes room. */
export const LOG_ROOM_BYTES = 256 * MiB;
