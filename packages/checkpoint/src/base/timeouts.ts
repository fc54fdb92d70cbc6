/** The fixed times of checkpoints, holds and healing, in ms. Those of transfers are in options.ts. */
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
} as const;
