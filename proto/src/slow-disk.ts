/** Sent to all peers in each heartbeat interval while the sender's disk is slow (packages/engine, peers/slow-disks.ts). */
export interface SlowDiskMessage {
  readonly kind: 'SlowDisk';
  /** How long a write to the sender's log takes, in whole ms. */
  readonly writeMs: number;
}
