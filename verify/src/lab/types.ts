/** Types and options of the laboratory (lab.ts). */

import type {
  CheckpointBase,
  ChosenInstance,
  Configuration,
  ExecutionTable,
  LeaseOptions,
  Load,
  Message,
  Replica,
  ReplicaEvent,
  ReplicaTuning,
  Send,
  Speaker,
  Write,
} from '@gaios/core';
import type * as core from '@gaios/core';
import type { LabObserver } from './observer.ts';
import type { LabDisk } from './checker.ts';

export const labTuning: ReplicaTuning = {
  windowInstances: 8,
  windowBytes: 1 << 20,
  batchCount: 4,
  batchBytes: 1 << 16,
  batchDelayMs: 0,
  announceDelayMs: 0,
  queueBytes: 1 << 16,
  retryMinMs: 100,
  retryMaxMs: 400,
  campaignTimeoutMs: 300,
  acceptAheadInstances: 64,
  pageBytes: 256,
  learnWindowBytes: 1024,
};

/** A message in transit. */
export interface Letter {
  readonly from: Speaker;
  readonly to: number;
  readonly historyId: number;
  readonly message: Message;
}

/** An executed operation, as seen from outside. */
export interface Executed {
  readonly instanceId: number;
  readonly nodeId: number;
  readonly storageId: string;
  readonly boot: number;
  readonly seq: number;
  readonly text: string;
}

export interface LabCheckpoint {
  readonly base: CheckpointBase;
  readonly executed: readonly Executed[];
  readonly table: ExecutionTable;
}

/** The state of a node's machines. */
export interface LabMachine {
  executed: Executed[];
  executedUpTo: number;
  /** Checksum chain over the values up to `executedUpTo`. */
  checksum: number;
  table: ExecutionTable;
  configuration: Configuration;
  /** The ballot of the last executed change of configuration. */
  configurationBallot: number;
}

/** A checkpoint that the node is installing. */
export interface LabRestore {
  readonly checkpoint: LabCheckpoint;
  /** The seq of the write that makes the checkpoint count; Infinity until it is known. */
  after: number;
}

export interface LabNode extends LabMachine {
  readonly nodeId: number;
  storageId: string;
  boot: number;
  disk: LabDisk;
  replica: Replica;
  up: boolean;
  /** Writes that were handed to the disk and are not durable yet. */
  unsynced: Write[];
  durable: number;
  held: Send[];
  heldLoads: Load[];
  waiting: { readonly chosen: ChosenInstance; readonly after: number }[];
  /** Checkpoints that this node made or received, oldest first. */
  checkpoints: LabCheckpoint[];
  /** The checkpoint that is being installed. Nothing is executed until it is durable. */
  jump: LabRestore | undefined;
  /** Own seqs that will never be executed, because this disk is not bound. */
  readonly skipped: Set<number>;
  /** Ids of pending reads, each with the highest instance that any node had executed when the read began. */
  readonly asked: Map<number, number>;
  /** Ids of answered reads, each with its read index. */
  readonly reads: Map<number, number>;
  readonly events: ReplicaEvent[];
}

export interface LabOptions {
  readonly voters?: readonly number[];
  readonly learners?: readonly number[];
  /** Nodes that exist but are not members yet. */
  readonly spares?: readonly number[];
  readonly tuning?: Partial<ReplicaTuning>;
  /** Writes are durable at once. Default true. */
  readonly autoSync?: boolean;
  /** Every disk already holds the bootstrap instance, and every process is down. */
  readonly founded?: boolean;
  /** The core to run. Default: the real one. A test may pass one in which rules are broken. */
  readonly core?: Pick<typeof core, 'Replica'>;
  readonly observer?: LabObserver;
  /** The lease options of each node. Default: no leases. */
  readonly lease?: (nodeId: number) => LeaseOptions;
}
