/** Fixed limits that options are checked against, and that several parts of the runtime share. */

/**
 * The uptime of the computer is known to a hundredth of a second. If it gains more than this on the monotonic clock,
 * ms, the computer slept. A shorter sleep goes unnoticed, so this much is subtracted from all support that is relied
 * on.
 */
export const SLEEP_SLACK_MS = 50;

/**
 * The highest `masterPriority`. Nodes do not tell each other their priorities; one with a lower priority waits longer
 * before it campaigns.
 */
export const PRIORITY_MAX = 10;
