/** The limits for decoded data. Senders stay far below them, because of the windows in the protocol. */

/** Instances have 47 bits. */
export const INSTANCE_MAX = 2 ** 47 - 1;

export const NODE_MAX = 65_535;
export const GROUP_MAX = 65_535;
export const U32_MAX = 2 ** 32 - 1;
export const DURATION_MS_MAX = 24 * 3_600_000;

/** One framed value or forwarded proposal: the 50 MiB of `largeValueMode`, and room for the frame. */
export const VALUE_BYTES_MAX = 56 * 1024 * 1024;

/** One payload can have several values of the maximum size. This is more than one turn ever sends to a peer. */
export const PAYLOAD_BYTES_MAX = 256 * 1024 * 1024;

/**
 * The number of fields in all messages of a payload. Each decoded object needs at least one field, so a payload full of
 * empty elements, which have two bytes each, cannot take more than some 150 MB of memory. Ten thousand groups with an
 * `Accept` each need a tenth of this limit.
 */
export const PAYLOAD_FIELDS_MAX = 2 ** 21;

/**
 * The number of fields in the framework's state: 10,000 clients with 64 results of five fields each have 3.3 million,
 * and so have as many sessions. Wide sessions add at most 100,000 results.
 */
export const FRAMEWORK_FIELDS_MAX = 2 ** 23;

/**
 * Copies from packages/checkpoint/src/base/limits.ts, from which this package may import only types. A test compares them.
 */
export const CHUNK_BYTES_MAX = 1024 * 1024;
export const MANIFEST_BYTES_MAX = 4 * 1024 * 1024;
export const HASH_PAGE_BYTES = 128 * 1024;

/** A forwarded call has an argument of at most 1 MiB. */
export const FORWARDED_REQUEST_BYTES_MAX = 2 * 1024 * 1024;
/** Its answer may be a page of events, whose size a machine does not limit. */
export const FORWARDED_ANSWER_BYTES_MAX = 32 * 1024 * 1024;
