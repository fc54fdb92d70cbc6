/** The types of checkpoints that users see. `checkpoint-types.ts` exports them. */

/** A checkpoint on this node's disk. */
export interface CheckpointInfo {
  /** Consists of the instance and a hash of the content. Equal content has the same id on all nodes. */
  readonly id: string;
  /** The checkpoint holds everything up to this instance. The log from the next one on belongs to it. */
  readonly instanceId: number;
  readonly bytes: number;
}

export interface CheckpointFailure {
  readonly groupIdx: number;
  readonly stage: 'make' | 'send' | 'receive';
  /** The other node of the transfer, or 0 if the failure concerns this node alone. */
  readonly peer: number;
  readonly id: string;
  readonly reason: string;
  readonly error?: unknown;
}

export interface CheckpointProgress {
  readonly groupIdx: number;
  readonly side: 'sender' | 'receiver';
  readonly peer: number;
  readonly id: string;
  readonly bytesDone: number;
  readonly bytesTotal: number;
}

/** Something that keeps a part of a group's log, or a checkpoint, from being deleted (docs/reference/limits.md, "Holds"). */
export interface HoldStatus {
  /** Such as `peer`, `backup` or `reserve`. Later releases may add others. */
  readonly holder: string;
  /** The node for which it is held. */
  readonly nodeId?: number;
  /** The first instance of the log that is held. */
  readonly logFrom?: number;
  /** The id of the checkpoint that is held. */
  readonly checkpoint?: string;
  /** What ends the hold, in words. */
  readonly until: string;
}

export interface CheckpointStatus {
  /** The checkpoints on disk, oldest first. */
  readonly stored: readonly CheckpointInfo[];
  readonly making: boolean;
  /**
   * How the replicas compared at the last checkpoint that all of them were asked to make. Absent if this process has
   * made none.
   */
  readonly comparison?: {
    readonly instanceId: number;
    /** More hashes are expected. */
    readonly isPending: boolean;
    /** The other voters that gave no comparable hash, and this node until the voters have judged its state. */
    readonly notCompared: readonly number[];
    /** The voters whose data differ from those of this node. */
    readonly different: readonly number[];
  };
  /** What the group does to get a checkpoint of another node. */
  readonly receiving: 'idle' | 'asking' | 'waiting' | 'receiving' | 'installing' | 'catching-up';
  /** The number of nodes to which a checkpoint is being sent. */
  readonly sending: number;
  /** What keeps old log and checkpoints on the disk. Absent if nothing does. */
  readonly holds?: readonly HoldStatus[];
  readonly holdLogCount: number;
  readonly cleanerPaused: boolean;
  /** How far the replayer is. Absent if no machine builds its checkpoints by replay. */
  readonly replayer?: { readonly instanceId: number; readonly paused: boolean };
  /** The machines that offer no checkpoints. If there are any, the group has none. */
  readonly notOfferedBy: readonly number[];
  /** The machines whose snapshot has failed its test, so that the group makes no checkpoint. Absent if there are none. */
  readonly wrongSnapshots?: readonly number[];
}

/** `timeoutMs` is in ms. Both fields are as for every call. */
export interface CheckpointOptions {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The calls for checkpoints, at any node. All but `checkpoint` concern this node alone. */
export interface CheckpointsApi {
  checkpoint(groupIdx: number, options?: CheckpointOptions): Promise<CheckpointInfo>;
  listCheckpoints(groupIdx: number): readonly CheckpointInfo[];
  verifyCheckpoint(groupIdx: number, id: string): Promise<void>;
  pauseCheckpointReplayer(groupIdx?: number): void;
  continueCheckpointReplayer(groupIdx?: number): void;
  pauseLogCleaner(groupIdx?: number): void;
  continueLogCleaner(groupIdx?: number): void;
  setHoldLogCount(groupIdx: number, count: number): void;
}

/** Part of `NodeEvents`. */
export interface CheckpointEvents {
  /**
   * This node needs the log from instance `from` on, but all others have deleted it. So the node asks them for a checkpoint.
   */
  needsCheckpoint: [event: { groupIdx: number; from: number }];
  /** A checkpoint is complete and durable. */
  checkpointMade: [event: { groupIdx: number; durationMs: number } & CheckpointInfo];
  /** A checkpoint could not be made, sent or received. It is tried again, and what was there before is unchanged. */
  checkpointFailed: [event: CheckpointFailure];
  /** The progress of a transfer, about ten times per second. */
  checkpointProgress: [event: CheckpointProgress];
  /** A peer has received a checkpoint from this node. */
  checkpointSent: [event: { groupIdx: number; to: number; id: string; bytesSent: number }];
  /** This node has loaded a checkpoint of the node `from`. With 0, the checkpoint was already on this disk. */
  checkpointInstalled: [event: { groupIdx: number; from: number; id: string; instanceId: number }];
  /** This node has caught up. The sender need not keep log for it any more. */
  checkpointCaughtUp: [event: { groupIdx: number; from: number; id: string }];
  /**
   * The checkpoint is not used any more. A damaged one stays on disk until a later one is sound. One that belongs to
   * another cluster or incarnation of the group is set aside.
   */
  checkpointRemoved: [event: { groupIdx: number; id: string; error: unknown }];
  /** Two nodes made different checkpoints of the same instance (`node.checkpoint`). SQLite databases differ only if their rows do. */
  checkpointDivergence: [
    event: { groupIdx: number; instanceId: number; peer: number; differences: readonly string[] },
  ];
  /** Some state machines offer no checkpoints. Emitted once per process. */
  checkpointNotOffered: [event: { groupIdx: number; smIds: readonly number[] }];
  /**
   * A state machine has put its state aside, in `keptIn`. Either it held instances at the start that the log of this node
   * lacks, or it differed from the other replicas and is about to get their state.
   */
  machineSetAside: [event: { groupIdx: number; smId: number; instanceId: number; keptIn: string }];
  /**
   * The database of a state machine was damaged. The node rebuilds the state from a checkpoint and the log.
   * `damage` names the file and the fault. `keptIn`: where the damaged files are now; empty if none were left.
   */
  machineDamaged: [event: { groupIdx: number; smId: number; damage: string; keptIn: string }];
  /** The log below `minChosen` was deleted. */
  logCleaned: [event: { groupIdx: number; minChosen: number }];
}
