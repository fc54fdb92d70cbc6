/** The fixed times of checkpoints, holds, purges and healing, in ms. Those that `TransferOptions` can change are in options.ts. */
export const TIMEOUTS = {
  /** Between two looks at something that reports no change, such as a hold or a free place, and after a failure of the disk. */
  pollMs: 1_000,
  /** Until a checkpoint that is owed, a check or a replay is tried again. */
  retryMs: 5_000,
  /** Between two questions to the peers for which log is held. A thousand groups may wait for the same slow node. */
  askPeersMs: 10_000,
  /** An offered checkpoint is held for this long, so that the offer is still good when it is taken. */
  offerHoldMs: 2_000,
  /** The longest wait for the sender's log after a load, while no other peer has that log. */
  senderPatienceMs: 5_000,
  /** The longest wait for an acknowledgement before a sender repeats a message. */
  resendMaxMs: 30_000,
  /** The holds of a backup lapse if its node has not renewed them for this long. */
  backupHoldMs: 120_000,
  /** How long the checkpoint of an only voter waits until the log has stored what is chosen. */
  flushMs: 2_000,
  /** How long the deletion of a group waits for what it is still writing. */
  lastWorkMs: 2_000,
  /** How long the start of a node waits for a shortage to pass. Later work waits until the node stops. */
  openingMs: 10_000,
  /** Between two searches for folders that were set aside. */
  setAsideMs: 10_000,
  purge: {
    /** How long a member's answer waits for its step to end. Short requests show soon whether a message was lost. */
    stepWaitMs: 1_000,
    /** The limit on a request to a member. It includes `stepWaitMs`. */
    answerMs: 5_000,
    /** The limit on the last request, which lists the backups. They may be on S3. */
    finishMs: 30_000,
    /** Until a request that got no answer is sent again. */
    askAgainMs: 250,
    /** The time for a member to say why its step has not ended. */
    reportMs: 2_000,
    /** Watchers get this long to fetch the events that are about to go, and messages to arrive. */
    graceMs: 2_000,
    /** Until a member repeats a part of its step after a transient error. Most last only as long as a sync, so the waits double from the first to the second. */
    firstRetryMs: 5,
    retryMs: 200,
    /** The limit on one proposal. */
    attemptMs: 5_000,
    /** A group without a leader for this long fails the step, and the other groups go on. */
    proposingMs: 30_000,
    /** Between two checks whether a purge is due. */
    dueMs: 2_000,
    /** A member may be up and still not answer. Each purge is much work for the others, so the waits double up to this. */
    repeatMaxMs: 3_600_000,
  },
} as const;
