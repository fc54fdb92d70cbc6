/** The public types that describe checkpoints: their status, calls and events. */

/** A checkpoint on this node's disk. */
export interface CheckpointInfo {
  /** The id consists of the instance and a hash of the content. Equal content has the same id on all nodes. */
  readonly id: string;
  /** The checkpoint contains the effect of all instances up to this one. Execution continues with the next instance. */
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
  /** The node for which the log or checkpoint is kept. */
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
    /** Whether more hashes are expected from other voters, so that the result may still change. */
    readonly isPending: boolean;
    /**
     * The other voters that have sent no hash that can be compared. The list also includes this node, until the voters
     * have judged its state.
     */
    readonly notCompared: readonly number[];
    /** The voters whose data differ from those of this node. */
    readonly different: readonly number[];
  };
  /** How far this replica is in fetching a checkpoint from another node. */
  readonly receiving: 'idle' | 'asking' | 'waiting' | 'receiving' | 'installing' | 'catching-up';
  /** The number of nodes to which a checkpoint is being sent. */
  readonly sending: number;
  /** What keeps old log and checkpoints on the disk. Absent if nothing does. */
  readonly holds?: readonly HoldStatus[];
  readonly holdLogCount: number;
  readonly cleanerPaused: boolean;
  /**
   * How far the replay that drives `executeForCheckpoint` has got. Absent if no machine builds its checkpoints by
   * replay.
   */
  readonly replayer?: { readonly instanceId: number; readonly paused: boolean };
  /**
   * The ids of the state machines that do not support checkpoints. If there are any, the group makes no checkpoints.
   */
  readonly notOfferedBy: readonly number[];
  /** The machines whose snapshot has failed its test, so that the group makes no checkpoint. Absent if there are none. */
  readonly wrongSnapshots?: readonly number[];
}

/** The options of `checkpoint`. `timeoutMs` (in ms) and `signal` work as they do for every other call. */
export interface CheckpointOptions {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * The calls for checkpoints, which any node accepts. All of them except `checkpoint` concern only the node that is
 * called.
 */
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

/** The events about checkpoints. They are part of `NodeEvents`. */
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
  /** This node has loaded a checkpoint of the node `from`. If `from` is 0, the checkpoint was already on this disk. */
  checkpointInstalled: [event: { groupIdx: number; from: number; id: string; instanceId: number }];
  /**
   * This node has caught up after installing a checkpoint, so the sender need not keep its log for this node any more.
   */
  checkpointCaughtUp: [event: { groupIdx: number; from: number; id: string }];
  /**
   * This node has stopped using a checkpoint. A damaged checkpoint stays on disk until a later one is known to be
   * intact. A checkpoint that belongs to another cluster, or to another incarnation of the group, is set aside.
   */
  checkpointRemoved: [event: { groupIdx: number; id: string; error: unknown }];
  /** Two nodes made different checkpoints of the same instance (`node.checkpoint`). SQLite databases differ only if their rows do. */
  checkpointDivergence: [
    event: { groupIdx: number; instanceId: number; peer: number; differences: readonly string[] },
  ];
  /** Some state machines offer no checkpoints. Emitted once per process. */
  checkpointNotOffered: [event: { groupIdx: number; smIds: readonly number[] }];
  /**
   * A state machine has moved its files to the folder `keptIn`. Either the files contained instances at the start that
   * the log of this node lacks, or the machine differed from the other replicas and is about to get their state.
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
