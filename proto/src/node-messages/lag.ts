/** Messages about what holds up their sender: machines that lag (packages/engine, leadership/machine-lag.ts), and its disk. */

export interface LaggingGroup {
  readonly groupIdx: number;
  /** An instance that was chosen a moment ago. A replica that has executed it is current. */
  readonly instanceId: number;
}

export interface LagMessageMap {
  /** The groups in which the sender lags. Replaces the sender's last such message. */
  Lagging: { readonly groups: readonly LaggingGroup[] };
  /** Answers `Lagging`: those of its groups in which the sender is current, and could lead. */
  Current: { readonly groupIdxs: readonly number[] };
}

export type LagMessage = {
  [K in keyof LagMessageMap]: { readonly kind: K } & LagMessageMap[K];
}[keyof LagMessageMap];

/** Sent to all peers in each heartbeat interval while the sender's disk is slow, and once afterwards (packages/engine, peers/slow-disks.ts). */
export interface SlowDiskMessage {
  readonly kind: 'SlowDisk';
  /** How long a write to the sender's log takes, in whole ms. */
  readonly writeMs: number;
}

/** Sent to all peers every second while the sender's disk is nearly full, and once afterwards (packages/engine, space/disk-space.ts). */
export interface DiskSpaceMessage {
  readonly kind: 'DiskSpace';
  readonly isFull: boolean;
  /** On the volume of its machines. */
  readonly freeBytes?: number | undefined;
}
