/** A node tells its peers in which groups it cannot execute. A stalled group has no leader, so the log cannot. */

export interface StallReport {
  readonly groupIdx: number;
  readonly smId: number;
  /** The instance that fails. 0: the stall does not depend on one. */
  readonly instanceId: number;
  /** A checksum of the error's message. 0: the replica has stopped because it differs. */
  readonly cause: number;
  /** Whether the sender has seen all voters stalled in this way. */
  readonly isShared: boolean;
}

/** Replaces the sender's last message. */
export interface StallsMessage {
  readonly kind: 'Stalls';
  readonly reports: readonly StallReport[];
}
