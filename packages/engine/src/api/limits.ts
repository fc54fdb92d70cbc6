/** Fixed limits that options are checked against, and that several parts of the runtime share. */

export const NODE_ID_MAX = 65_535;
/**
 * The most nodes in the option `nodes`. Each pair of nodes costs connections and heartbeats, and Paxos groups are
 * small.
 */
export const NODES_MAX = 128;
export const GROUP_COUNT_MAX = 65_536;
/** The highest index of a group. */
export const GROUP_MAX = GROUP_COUNT_MAX - 1;
/** The highest instance id, and so the highest version of a membership. */
export const INSTANCE_MAX = 2 ** 47 - 1;
/** The longest timeout of a call, ms. A call must end, so Infinity is refused. */
export const TIMEOUT_MAX_MS = 24 * 3_600_000;

/**
 * The longest sleep of the computer that may go unnoticed, ms. A node detects a sleep when the computer's uptime gains
 * more than this on the monotonic clock, since the uptime is known only to a hundredth of a second. To be safe from a
 * shorter sleep, a leader subtracts this time from each peer's support for its lease.
 */
export const SLEEP_SLACK_MS = 50;

/** The highest `masterPriority`, and the default. */
export const PRIORITY_MAX = 10;

/**
 * How long a routine state may last without a sign of progress before it counts as a problem, ms. Such states are the
 * absence of a member that has shut down cleanly, and a joining node that makes no progress. This time affects only
 * warnings and the console's verdict.
 */
export const GRACE_MS = 60_000;
