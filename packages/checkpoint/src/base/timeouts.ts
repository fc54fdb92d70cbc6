/**
 * The fixed timeouts and intervals of checkpoints, holds, purges and healing, in ms. The times that `TransferOptions`
 * can change are in options.ts.
 */
export const TIMEOUTS = {
  /**
   * The interval for polling a condition that sends no notification, such as the end of a hold or a free transfer slot.
   * It is also the delay before a retry after a disk error.
   */
  pollMs: 1_000,
  /** The delay before an overdue checkpoint, the check of a checkpoint, or a replay is tried again. */
  retryMs: 5_000,
  /**
   * How often a group asks for the progress of the peers for which it keeps old log. The interval is long, because a
   * thousand groups may be waiting for the same slow node.
   */
  askPeersMs: 10_000,
  /**
   * How long a node keeps a checkpoint after offering it, so that the checkpoint still exists when the peer accepts the
   * offer.
   */
  offerHoldMs: 2_000,
  /**
   * How long a node that has loaded a checkpoint waits at most for the sender to supply the log after it, if no other
   * peer has that log.
   */
  senderPatienceMs: 5_000,
  /** The longest wait for an acknowledgement before a sender repeats a message. */
  resendMaxMs: 30_000,
  /** How long a node keeps a checkpoint for a backup, unless the node that runs the backup renews the hold. */
  backupHoldMs: 120_000,
  /** How long a checkpoint waits at most for the log to become durable, if this node is the group's only voter. */
  flushMs: 2_000,
  /** How long the deletion of a group waits for the group's last checkpoint work to end. */
  lastWorkMs: 2_000,
  /**
   * How long a starting node retries file operations that fail for a lack of resources. After the start, they are
   * retried until the node stops.
   */
  openingMs: 10_000,
  /** The minimum time between two searches of the disk for folders that were set aside. */
  setAsideMs: 10_000,
  purge: {
    /**
     * How long a member waits for its step of the purge to end, before it answers a request anyway. Requests are kept
     * short, so that a lost message is noticed soon.
     */
    stepWaitMs: 1_000,
    /** The timeout of a request to a member. It includes `stepWaitMs`. */
    answerMs: 5_000,
    /**
     * The timeout of the last request of a purge. It is longer because that request lists the backups, which may be on
     * S3.
     */
    finishMs: 30_000,
    /** The delay before a request that got no answer is sent again. */
    askAgainMs: 250,
    /** The extra time after the timeout of a step, in which a member can report why the step has not ended. */
    reportMs: 2_000,
    /**
     * How long a purge waits before it deletes events, so that watchers can still fetch them, and messages in flight
     * can arrive.
     */
    graceMs: 2_000,
    /**
     * The first delay before a member retries a part of its step after a transient error. It is short, because most such
     * errors last only as long as a sync.
     */
    firstRetryMs: 5,
    /** The delay before a retry doubles each time, up to this. */
    retryMs: 200,
    /** The timeout of one proposal. */
    attemptMs: 5_000,
    /**
     * How long a member retries its proposals in one group. If the group has no leader for this long, the step fails
     * for that group, and the other groups go on.
     */
    proposingMs: 30_000,
    /** The interval between two checks of whether a purge is due. */
    dueMs: 2_000,
    /**
     * The longest delay before an unfinished purge is repeated. The delay doubles each time, because a member may be up
     * and still never answer, and each purge is much work for the other members.
     */
    repeatMaxMs: 3_600_000,
  },
} as const;
