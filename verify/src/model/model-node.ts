/** A node of the model, as plain data: the state of its replica, its disk, and everything that is between the two. */

import type {
  CheckpointBase,
  ChosenInstance,
  Configuration,
  ExecutionTable,
  Load,
  ReplicaState,
  Send,
  Write,
} from '@gaios/core';
import type { GroupMeta, LogRecord } from '@gaios/sm-base';
import type { Letter } from '../lab/lab.ts';

/** The state of a node as of an instance (checkpoints.ts). */
export interface ModelCheckpoint {
  readonly base: CheckpointBase;
  readonly table: ExecutionTable;
}

/** A checkpoint that is being installed. Nothing is executed until it is durable. */
export interface ModelRestore {
  readonly checkpoint: ModelCheckpoint;
  /** The number of the write that makes the checkpoint count. All such numbers count from the last durable write. */
  readonly after: number;
}

export interface ModelDisk {
  meta: GroupMeta | undefined;
  readonly records: Map<number, LogRecord>;
  /** Oldest first. A checkpoint is durable as soon as it is made or received. `meta` decides which one counts. */
  checkpoints: readonly ModelCheckpoint[];
}

export interface ModelNode {
  readonly nodeId: number;
  /** Campaigns left to this node. Below 0, it is in a campaign that exceeds its limit, whose questions are lost. */
  campaigns: number;
  boot: number;
  /** The number of the node's present disk, from 1 on, and how many more disks it may lose. */
  incarnation: number;
  wipes: number;
  /** How often the node may still delete its replica. */
  deletions: number;
  /** How many duties of a leader the node may still propose. */
  duties: number;
  /** How often the node may still truncate its log. */
  cleans: number;
  /** How many reads the node may still begin. */
  reads: number;
  disk: ModelDisk;
  /** Undefined while the process is down. All following fields are empty then. */
  state: ReplicaState | undefined;
  /** Writes reach the disk in separate steps. */
  isSlow: boolean;
  /** Writes that were handed to the disk and are not durable yet. */
  unsynced: Write[];
  durable: number;
  held: Send[];
  heldLoads: Load[];
  waiting: { readonly chosen: ChosenInstance; readonly after: number }[];
  restore: ModelRestore | undefined;
  executedUpTo: number;
  /** The table and the configuration both follow from the log up to `executedUpTo`. */
  table: ExecutionTable;
  configuration: Configuration;
}

/** An instance that a replica has concluded, with the configuration that follows from the log before it. */
export interface Concluded extends ChosenInstance {
  readonly configuration: Configuration;
}

/** A read begins or, with `index`, is answered (reads.ts). */
export interface ReadDeed {
  readonly read: string;
  readonly index: number | undefined;
}

/** The result of one step of a node. */
export interface NodeOutcome {
  readonly node: ModelNode;
  readonly sends: readonly Letter[];
  /** Instances concluded in this step. */
  readonly concluded: readonly Concluded[];
  /** Acceptances that reached the disk. */
  readonly accepted: readonly LogRecord[];
  /** The reads that began or got their index, in order. */
  readonly reads: readonly ReadDeed[];
  /** Number of campaigns that were started, for whatever reason. */
  readonly campaigns: number;
  /** What is wrong, if anything is. */
  readonly violation: string | undefined;
}
