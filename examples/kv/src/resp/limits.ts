/** All limits of the front end, with their reasons. */

const KIB = 1024;
const MIB = 1024 * KIB;

/** Longest argument of a command, and longest value. A Gaios node accepts as much by default. */
export const BULK_BYTES_MAX = 10 * MIB;
/** Largest operation: a value of full size, a key and the framing. Also the node's `valueBytesMax`. */
export const OPERATION_BYTES_MAX = BULK_BYTES_MAX + 64 * KIB;
/** Most arguments of one command, as in Redis. */
export const MULTIBULK_MAX = 1024 * 1024;
/** Longest inline command, and longest length line, as in Redis. */
export const INLINE_BYTES_MAX = 64 * KIB;
/** Largest request, counted with `ARGUMENT_OVERHEAD_BYTES`. Enough for a dozen arguments of full size. */
export const REQUEST_BYTES_MAX = 128 * MIB;
/** Total size of the elements of a reply. Without it, a request could ask for a large value a million times. */
export const REPLY_BYTES_MAX = 128 * MIB;
/** Memory that an argument, or a piece of one, needs besides its bytes. So a million empty arguments are not free. */
export const ARGUMENT_OVERHEAD_BYTES = 64;
/** Memory that each announced argument needs before it arrives. */
export const ARGUMENT_SLOT_BYTES = 8;
/** Memory for the requests of all connections together, complete or not. */
export const REQUESTS_BYTES_MAX = 512 * MIB;
/** Commands of one connection that run at once. Further ones wait in the socket. Enough to fill the log's batches. */
export const PIPELINE_MAX = 512;
/** Connections, as in Redis. */
export const CLIENTS_MAX = 10_000;
/** Replies up to this size are joined into one string before they are written. */
export const REPLY_JOIN_BYTES_MAX = 4 * KIB;
/** Size of the replies that are written before the socket is asked whether it accepts more. */
export const REPLIES_BYTES_MAX = MIB;
/** Idle time before TCP keep-alive probes a connection, so that vanished clients are noticed, ms. */
export const KEEP_ALIVE_MS = 60_000;
/** Time for the client to read the last replies after the server has ended a connection, ms. */
export const LINGER_MS = 1_000;
/**
 * Time for running commands at shutdown, ms. Above the default timeout of 5 s, so that each command gets its answer.
 */
export const DRAIN_MS_MAX = 7_000;
/** Time for the whole shutdown, ms. The README promises 20 s, and a slow machine needs some of that. */
export const STOP_MS_MAX = 15_000;
/**
 * Time to load the keys at the first start of a folder that was made from a checkpoint, ms. The longest timeout of a
 * node.
 */
export const LOAD_MS_MAX = 3_600_000;
/** Total size of writes that are proposed together. Larger writes gain nothing by it, and would only fail together. */
export const SHARED_WRITES_BYTES_MAX = 64 * KIB;
/** Number of writes that are proposed together. A node accepts 10,000 at once (`batchProposeMax`, `maxPending`). */
export const SHARED_WRITES_MAX = 1_000;
/**
 * Largest difference between the deadlines of writes that are proposed together, ms. The first deadline counts for all.
 */
export const SHARED_WRITES_SPREAD_MS = 50;
/** Most arguments of a command before AUTH, and the longest one, as in Redis. */
export const UNAUTHENTICATED_MULTIBULK_MAX = 10;
export const UNAUTHENTICATED_BULK_BYTES_MAX = 16 * KIB;
/** Memory of a connection's requests before AUTH. So `CLIENTS_MAX` strangers cannot use up `REQUESTS_BYTES_MAX`. */
export const UNAUTHENTICATED_BYTES_MAX = 32 * KIB;
/** Time for a connection to give the password, ms. Otherwise strangers could keep all connections for ever. */
export const AUTH_MS_MAX = 30_000;
/** Memory of the commands between MULTI and EXEC. They become one operation, which is smaller. */
export const TRANSACTION_BYTES_MAX = OPERATION_BYTES_MAX;
/** Keys that one SCAN examines, whatever its COUNT, and groups that it visits. */
export const SCAN_KEYS_MAX = 1_000;
export const SCAN_GROUPS_MAX = 16;
/** A read goes through the log if it finds a deadline this near, ms. The default of `tuning.maxClockSkewMs`. */
export const DEADLINE_NEAR_MS = 1_000;
/** Time between two looks for expired keys, ms. Commands do not depend on it; only the use of memory does. */
export const SWEEP_INTERVAL_MS = 500;
/** Time for the leader to delete an expired key, before the other nodes propose that, ms. */
export const SWEEP_GRACE_MS = 2_000;
/** Keys that one sweep deletes, so that it holds up no command for long. Never change it: logs are replayed with it. */
export const SWEEP_KEYS_MAX = 256;
