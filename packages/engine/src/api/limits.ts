/** Fixed limits that options are checked against, and that several parts of the runtime share. */

export const NODE_ID_MAX = 65_535;
/** Each pair of nodes has its own connections and heartbeats, and Paxos groups are small. */
export const NODES_MAX = 128;
export const GROUP_COUNT_MAX = 65_536;
/** The highest index of a group. */
export const GROUP_MAX = GROUP_COUNT_MAX - 1;
/** The highest instance id, and so the highest version of a membership. */
export const INSTANCE_MAX = 2 ** 47 - 1;
/** The longest timeout of a call, ms. A call must end, so Infinity is refused. */
export const TIMEOUT_MAX_MS = 24 * 3_600_000;

/**
 * The uptime of the computer is known to a hundredth of a second. If it gains more than this on the monotonic clock,
 * ms, the computer slept. A shorter sleep goes unnoticed, so this much is subtracted from all support that is relied
 * on.
 */
export const SLEEP_SLACK_MS = 50;

/** The highest `masterPriority`, and the default. */
export const PRIORITY_MAX = 10;

/**
 * For how long a routine step is no trouble, although nothing shows that it goes on, ms: a member that has stopped in order
 * is away, or a node that joins makes no progress. It decides only about warnings and the console's verdict.
 */
export const GRACE_MS = 60_000;
