/** What the checkpoints of all groups of a node share, and the part of a group that its checkpoints use. */

import type { Clock, Identity, Random, SMFac } from '@gaios/sm-base';
import type { Member, ReplicaView } from '@gaios/core';
import type {
  CheckpointMessage,
  CheckpointStore,
  CleanerOptions,
  Compression,
  PolicyOptions,
  SharedLoad,
  StoredCheckpoint,
  Time,
  TokenBucket,
  TransferOptions,
} from '@gaios/checkpoint';
import type { CheckpointRemovals, SetAsideCheckpoints } from '@gaios/checkpoint/internal';
import type { DurabilityQueue } from '../driver/durability-queue.ts';
import type { GroupState } from '../api/types.ts';
import type { GroupAudit } from '../audits/group-audit.ts';
import type { Executor } from '../execution/executor.ts';
import type { ReplicaCondition } from '../execution/replica-condition.ts';
import type { GroupBootstrap } from '../recovery/bootstrap.ts';
import type { LogRepair } from '../recovery/log-repair.ts';
import type { Installations } from '../execution/installation.ts';
import type { Proposals } from '../requests/proposals.ts';
import type { SlowProposals } from '../requests/slow-proposals.ts';
import type { Telemetry } from '../api/telemetry.ts';
import type { CheckpointInfo } from '../api/checkpoint-types.ts';
import type { DiskStatus } from '../api/types.ts';
import type { Semaphore } from '../util/semaphore.ts';
import type { LongOperations } from '../context/long-operations.ts';

/**
 * Keeps the log after `copiedUpTo`, which has yet to be copied elsewhere. That log is kept like the log for a lagging
 * peer, but only within `share` of the limit in bytes.
 */
export interface LogHold {
  readonly copiedUpTo: number;
  readonly share: number;
}

export interface CheckpointShared {
  readonly holdOf: (groupIdx: number, life: number) => LogHold | undefined;
  /**
   * Aborts the checkpoint that a group is making. If a machine is still locked, returns a promise that resolves when it
   * is unlocked.
   */
  readonly release: (groupIdx: number) => Promise<void> | undefined;
  /** The folder that each machine has last set aside in this process, by group and machine. */
  readonly setAside: Map<string, string>;
  readonly self: Identity;
  /** The version of Gaios. */
  readonly version: string;
  readonly store: CheckpointStore;
  readonly aside: SetAsideCheckpoints;
  readonly removals: CheckpointRemovals;
  readonly time: Time;
  readonly clock: Clock;
  readonly random: Random;
  readonly telemetry: Telemetry;
  readonly longOperations: LongOperations;
  readonly compression: Compression;
  /** Limits for the rates of sending and writing. */
  readonly sending: TokenBucket;
  readonly writing: TokenBucket;
  readonly load: SharedLoad;
  /** Limits how many groups write a checkpoint at the same time. */
  readonly writers: Semaphore;
  /** Lets one group at a time examine a checkpoint, since that keeps a thread busy. */
  readonly examiners: Semaphore;
  readonly transfer: TransferOptions;
  readonly policy: PolicyOptions;
  readonly cleaner: CleanerOptions;
  /**
   * The limits in bytes on the log that is kept as a general reserve, for a lagging live peer, and for the receiver of
   * a checkpoint.
   */
  readonly logBytes: { readonly reserve: number; readonly lag: number; readonly transfer: number };
  /** Returns the status of the disk if it is short of space, and otherwise undefined. */
  readonly shortage: () => DiskStatus | undefined;
  readonly valueBytesMax: number;
  readonly useReplayer: boolean;
  readonly timeoutMs: number;
  /** If a machine's checkpoint makes no progress for this long, a warning is logged. */
  readonly silenceMs: number;
  readonly send: (to: number, message: CheckpointMessage) => void;
  readonly isUp: (nodeId: number) => boolean;
  readonly isLossy: (nodeId: number) => boolean;
  /** Returns the identity of the process that currently runs as this node, or undefined if the node is down. */
  readonly speaker: (nodeId: number) => Identity | undefined;
  /** Asks a node how far it is in a group. `CheckpointManager.heard` gets the answer. */
  readonly askHowFar: (nodeId: number, group: CheckpointedGroup) => void;
  /** Call when a group needs a checkpoint, because it cannot get the missing log from its peers. */
  readonly needs: (groupIdx: number) => void;
  /** Whether a slot is free for the group to receive a checkpoint. If not, the group is queued for one. */
  readonly admits: (groupIdx: number) => boolean;
  /** Call when a group has stopped asking for a checkpoint or receiving one, so that another group may begin. */
  readonly received: () => void;
}

/** The part of a group that its checkpoints use. */
export interface CheckpointedGroup {
  readonly slowProposals: Pick<SlowProposals, 'heldForBackup'> | undefined;
  readonly groupIdx: number;
  readonly bootstrap: GroupBootstrap;
  readonly view: ReplicaView;
  readonly members: readonly Member[];
  /** The nodes that may have log or checkpoints which this node lacks. */
  readonly peers: readonly Member[];
  readonly machines: SMFac;
  readonly executor: Executor;
  readonly condition: ReplicaCondition;
  readonly audit: GroupAudit;
  readonly installations: Installations;
  readonly requestIds: { eraseMore(): boolean };
  readonly durability: Pick<DurabilityQueue, 'wait'>;
  readonly proposals: Pick<Proposals, 'propose'>;
  readonly state: { readonly state: GroupState };
  readonly isStopped: boolean;
  readonly isRemoved: boolean;
  /** Whether the log that was on disk at the start has been executed, or never will be. */
  readonly hasReplayed: boolean;
  /** Whether the value that the group has to execute next is damaged, and no peer has it any more. */
  readonly lacksRow: boolean;
  readonly leads: boolean;
  readonly replica: {
    truncate(below: number): boolean;
    flush(): number;
    peersAt(): ReadonlyMap<number, number>;
  };
  hurryBackup: (() => boolean) | undefined;
  refusal(forProposal: boolean): Error | undefined;
  /** Tells the group that it needs a checkpoint before it can execute its log. */
  waitsForCheckpoint(): void;
  stop(error: unknown): void;
  readonly logRepair: Pick<LogRepair, 'lostUpTo' | 'read' | 'isMissed'>;
}

export const infoOf = ({ id, manifest }: StoredCheckpoint): CheckpointInfo => ({
  id,
  instanceId: manifest.instanceId,
  bytes: manifest.bytesTotal,
});
