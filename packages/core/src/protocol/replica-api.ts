/**
 * A replica as its driver sees it. A driver calls `clock` first in each turn, then any other inputs, then `take` once,
 * which returns all effects. It may skip `take` if all inputs have returned that there is nothing to take, but not in
 * its first turn.
 */

import type { Batch, LogRecord, StoredGroup } from '@gaios/sm-base';
import type { Ballot } from './ballot.ts';
import type { NextInstance, Vote } from './coalesced-messages.ts';
import type { Configuration, Member, Version } from './configuration.ts';
import type { Effects, Load } from './effects.ts';
import type { Message, Speaker } from './messages.ts';
import type { SupportTable } from './support-table.ts';
import type { CheckpointBase, InstallVerdict } from './checkpoint-base.ts';

/** Limits and timeouts. The runtime's options define their defaults and bounds. */
export interface ReplicaTuning {
  /** Instances in flight at once. */
  readonly windowInstances: number;
  /** Bytes in flight at once. */
  readonly windowBytes: number;
  /** Most proposals in a batch. */
  readonly batchCount: number;
  /** Most bytes in a batch. A larger single value is a batch of its own. */
  readonly batchBytes: number;
  /** How long a batch may wait for more proposals, ms; 0: not at all. */
  readonly batchDelayMs: number;
  /**
   * The longest delay before the leader announces newly chosen instances to members that are not waiting for them, ms.
   * Often an `Accept` carries the news sooner. Voters that are not needed for a quorum receive their proposals in
   * batches, at ten times this interval. With 0, everything is sent at once.
   */
  readonly announceDelayMs: number;
  /** Bytes of proposals that may wait at the leader, beyond its window, before it refuses forwarded ones. */
  readonly queueBytes: number;
  /** Shortest and longest wait before an unanswered message is repeated, ms. The wait doubles in between. */
  readonly retryMinMs: number;
  readonly retryMaxMs: number;
  /** A campaign that finds no quorum ends after this time, ms. */
  readonly campaignTimeoutMs: number;
  /**
   * An `Accept` that is further ahead of `chosenUpTo` than this is ignored. Bounds the memory of a replica that lags.
   */
  readonly acceptAheadInstances: number;
  /**
   * Limits the total size of the values that are accepted but not concluded. The first `windowInstances` instances are
   * accepted regardless. Default: no limit.
   */
  readonly acceptAheadBytes?: number;
  /** Bytes of one page of a `PrepareReply` or `SendLearnValue`. A page holds at least one value, whatever its size. */
  readonly pageBytes: number;
  /** Most unacknowledged bytes of a learning stream. */
  readonly learnWindowBytes: number;
}

export interface ReplicaOptions {
  readonly groupIdx: number;
  readonly self: Speaker & { readonly boot: number };
  /** The members named by the options of the first start. Instance 1 makes them the first configuration. */
  readonly initialMembers: readonly Member[];
  /** See `Configuration.life`. */
  readonly life?: number;
  /** See `Configuration.founders`. */
  readonly founders?: readonly Speaker[] | undefined;
  /** The history id of the group if this node proposes instance 1: random, 1 … 2^53-1. */
  readonly historyIdProposal: number;
  /** See `Configuration.initialGroups`; used if this node proposes instance 1. */
  readonly initialGroups?: number;
  readonly tuning: ReplicaTuning;
  /**
   * If true, the leader makes a new batch only when no instance is in flight and every chosen instance is executed.
   * State machines with `beforePropose` need this.
   */
  readonly drainBeforePropose: boolean;
  /**
   * The node from which this replica learns, if it can, while it is not a voter. By default, it learns from any node.
   */
  readonly followNodeId?: number;
  /** The settings of leases. Without them, the replica uses no leases. */
  readonly lease?: LeaseOptions;
  /** How many commits the disk can have under way at once. Default: 1. The driver may change the value at any time. */
  readonly disk?: { readonly commitsAtOnce?: number };
  /**
   * Extra time for phase 1 while the disks of voters are slow, ms. Default: 0. The driver may change the value at any
   * time.
   */
  readonly slowDisks?: { readonly electionDelayMs: number };
  /**
   * When this node last began a write for any of its groups, on the clock of `nowMs`. Default: never. The driver may
   * change the value at any time.
   */
  readonly activity?: { readonly wroteAtMs: number };
  /**
   * The last instance that is damaged in this log and that no peer has any more. It is 0 or absent if there is none.
   * The driver may change the value at any time.
   */
  readonly damage?: { readonly lostUpTo: number };
  /**
   * Supplies the timestamp for each new value. While `next` returns undefined, the leader proposes nothing new, and the
   * driver must call `tick` when a timestamp may be available again. Default: the `wallMs` of the turn.
   */
  readonly timestamps?: { next(): number | undefined };
  /**
   * Asks the node whether it has room to accept an instance beyond the window. `bytes` is the total size that the
   * replica's accepted values would then have. Without a budget, only `acceptAheadBytes` limits that size.
   */
  readonly budget?: { admits(instanceId: number, bytes: number): boolean };
  readonly ports: ReplicaPorts;
}

export interface LeaseOptions {
  readonly support: SupportTable;
  /** Whether a leader with a lease gives read indexes without asking a quorum. */
  readonly reads: boolean;
  /**
   * The leader relies on a peer's support for at most this long after the heartbeat that earned it, ms. The cap can
   * only shorten a lease. The driver may change the value at any time.
   */
  capMs: number;
}

/** The few functions that the core needs from outside. All of them are pure. */
export interface ReplicaPorts {
  /** Frames a batch (sm-base `encodeBatch`). Machines with `beforePropose` may change their values first. */
  frame(batch: Batch): Uint8Array;
  /** Reads a framed batch (sm-base `decodeBatch`). */
  unframe(value: Uint8Array): Batch;
  /** Whether a framed value may change the configuration (sm-base `changesConfiguration`). */
  changesConfiguration(value: Uint8Array): boolean;
  /** Extends a chained checksum by a value. Returns an unsigned 32-bit number. */
  chain(checksum: number, value: Uint8Array): number;
  /**
   * Returns the proposal that a new leader puts into its first instance after the recovered ones, instead of a no-op.
   * `reign` is the ballot at which the leader's unbroken term began. The proposal is not among any node's pending
   * proposals, so no node can forward or repeat it. A later leader that recovers the instance proposes the same bytes.
   */
  reignValue?(ballot: Ballot, reign: Ballot): ProposalRequest;
  /**
   * Returns a proposal to put into instance 1 after the initial members, if any. Like `reignValue`, it is not among any
   * node's pending proposals.
   */
  bootstrapEntry?(): ProposalRequest | undefined;
}

/** One value to propose. */
export interface ProposalRequest {
  readonly smId: number;
  readonly payload: Uint8Array;
}

/** The present state of a replica. Each field is current whenever it is read. */
export interface ReplicaView {
  readonly role: 'follower' | 'dry-run' | 'preparing' | 'leader';
  /** The id of the node that leads, or 0 if that is unknown. */
  readonly leader: number;
  readonly ballot: number;
  readonly promised: number;
  /** The highest ballot that a voter has named to this replica, for example in a refusal. */
  readonly highestSeen: number;
  readonly historyId: number;
  readonly chosenUpTo: number;
  readonly minChosen: number;
  readonly checksum: number;
  readonly executedUpTo: number;
  readonly pending: number;
  /** Whether this leader has proposals that it cannot send yet. It may be waiting for its own vote. */
  readonly holdsBack: boolean;
  readonly configuration: Configuration;
  /** Whether this disk is bound as a voter in the configuration, or may be bound when the group is bootstrapped. */
  readonly votes: boolean;
  /** Whether this disk is bound to this node in the configuration. If not, its proposals are never executed. */
  readonly bound: boolean;
  /** Whether the replica is still learning the part of the log from before it was added (`StoredReplica.joinsAt`). */
  readonly isJoining: boolean;
  readonly stopped: string | undefined;
  /** Node of the last known leader; 0: none, or it has released its ballot. */
  readonly lastLeader: number;
  /** Whether a peer is known to have more of the log. */
  readonly isBehind: boolean;
  /**
   * The first missing instance, if all live peers that are further ahead have truncated it, so that this replica needs
   * a checkpoint. Otherwise 0.
   */
  readonly needsFrom: number;
  /** Live peers that need instances which are truncated here. They need a checkpoint. */
  readonly stranded: readonly number[];
  /** The node that this leader is handing over to; 0: none. */
  readonly transferTo: number;
  /** The numbers that this replica will give to its next proposal and its next request. */
  readonly numbers: Numbers;
}

/**
 * The numbers at which a replica starts to count its proposals and requests. If a group was removed from a node and has
 * returned, one process has had several replicas of the group. Each continues the numbers of the last, so that a log
 * entry or a late answer for an earlier replica is not mistaken for one of its own.
 */
export interface Numbers {
  readonly seq: number;
  readonly requestId: number;
}

export interface StoredReplica {
  readonly stored: StoredGroup | undefined;
  /** All records above `stored.meta.chosenUpTo`. */
  readonly tail: readonly LogRecord[];
  /** The group had a log on a disk that this one replaces, so this replica must not take part in bootstrapping the group. */
  readonly hadLog?: boolean;
  /**
   * For a replica that starts empty in a group that is already bootstrapped: the first configuration in which it takes
   * part, and which has it as a member. Earlier configurations may bind this same disk, but they mean a replica that
   * was since deleted together with its promises. So the new replica takes no part until it has learned the log up to
   * this configuration.
   */
  readonly joinsAt?: Version;
  /**
   * The numbers at which the previous replica of the group in this process stopped counting. Absent if there was none.
   */
  readonly numbers?: Numbers;
}

/**
 * The result of `ReplicaSteps.propose`: the instance that the leader has proposed, and what the driver must do for it.
 */
export interface Proposed {
  readonly next: NextInstance;
  /**
   * The voters to which the driver must send `next`. The other voters get it through ordinary `sends`, now or later.
   */
  readonly to: readonly number[];
  /**
   * The effects to perform. They include the write of the leader's own vote. Call `count` when that write is durable.
   */
  readonly effects: Effects;
}

/**
 * The fast path for a group with a stable leader (steady-state.ts). A method returns undefined if the fast path does
 * not apply, and the driver must then use the replica's ordinary inputs at once. Otherwise the driver must perform the
 * returned effects at once.
 */
export interface ReplicaSteps {
  /** Proposes the next instance, with a value of at most `bytesMax`. Call this in place of `take`. */
  propose(bytesMax: number): Proposed | undefined;
  /**
   * Accepts the next instance. Call this in place of `receive` with an `Accept`. Answer with an `AcceptReply` when the
   * write is durable.
   */
  accept(from: Speaker, historyId: number, next: NextInstance): Effects | undefined;
  /**
   * Counts the votes of these voters. Call this in place of `receive` with the `AcceptReply` of each voter. Only the
   * last of the votes may complete a quorum. Returns `NO_EFFECTS` if the votes decide nothing.
   */
  count(voters: readonly Speaker[], historyId: number, vote: Vote): Effects | undefined;
  /**
   * When to call `tick` after a leader's step on the fast path. It is cheaper to compute than
   * `ReplicaInputs.deadlineMs`.
   */
  readonly deadlineMs: number;
}

export interface ReplicaInputs {
  readonly steps: ReplicaSteps;
  /** Call this first in each turn, with the monotonic clock. Only a replica without `timestamps` needs the wall clock. */
  clock(nowMs: number, wallMs?: number): void;
  /** Handles a message. Returns whether `take` may have effects to return, which is not the case for most votes. */
  receive(from: Speaker, message: Message, historyId: number): boolean;
  /** Adds proposals that must share an instance. Returns the seq of the first; the others follow it. */
  propose(requests: readonly ProposalRequest[]): number;
  /**
   * Whether a proposal of this node still waits in this replica: it is neither in an instance nor on its way to the
   * leader.
   */
  isQueued(seq: number): boolean;
  /**
   * Tells the replica that the caller no longer waits for a proposal. Returns whether the proposal was ever sent, or is
   * already settled. A proposal that is `never-sent` will not be sent later either.
   */
  giveUp(seq: number): 'never-sent' | 'sent' | 'settled';
  /**
   * Reports that all instances up to `upTo` are executed. `own` lists the seqs of this node's proposals in them. Those
   * in `done` were executed or skipped for good. Those in `early` were chosen before an earlier proposal of this node,
   * and must be proposed again. Returns whether `take` may have effects to return.
   */
  executed(
    upTo: number,
    own: { readonly done: readonly number[]; readonly early: readonly number[] },
  ): boolean;
  /**
   * Starts an election with a dry run, if the replica knows no leader. In two cases the replica only asks its peers for
   * the log that it has missed: if it may not vote, as far as it knows, and if `mayStand` is false. The driver passes
   * false if a quorum would need voters that still support the last leader.
   */
  campaign(mayStand?: boolean): void;
  /**
   * The failure detector reports that a peer is up, and with which disk. All peers start as down. Call this again if a
   * peer has come back with another boot.
   */
  peerUp(nodeId: number, storageId: string): void;
  peerDown(nodeId: number): void;
  /** Reports that this peer's support for this node has expired, or has begun a new epoch. */
  supportChanged(nodeId: number): void;
  /** Asks for a read index. The answer is in `Effects.reads`, under the returned id. */
  read(): number;
  cancelRead(readId: number): void;
  loaded(load: Load, records: readonly LogRecord[]): void;
  /**
   * Deletes the log below an instance. Returns false, and does nothing, if the log is not executed up to there or is
   * deleted already. The caller must make sure that a checkpoint covers the deleted part, and that nobody else needs
   * it.
   */
  truncate(below: number): boolean;
  /**
   * Writes `chosenUpTo` now. Otherwise that waits for the next write, or for `retryMinMs`.
   */
  flush(): void;
  /** The write that stores the present `chosenUpTo`. It may not have begun before `flush`. */
  readonly chosenWriteSeq: number;
  /**
   * Lets a checkpoint replace everything up to its instance. The promise stays, and so does what is accepted above. The
   * checkpoint's machines and files must be safe on disk before; `Effects.installed` says when the installation is
   * durable.
   */
  install(checkpoint: CheckpointBase): InstallVerdict;
  /**
   * Returns the last instance that each live peer is known to have. Avoid truncating the log beyond these positions.
   */
  peersAt(): Map<number, number>;
  /** Stops voting and leading for good, because storage failed, the log diverged, or an invariant is broken. */
  stop(reason: string): void;
  /** Gives up leadership, if held. */
  resign(reason: string): void;
  /** Resigns, and does not campaign before `untilMs`, unless another leader hands over to this replica. */
  drop(untilMs: number): void;
  /**
   * Drains the window, then hands leadership to this voter. Gives up after a while, or if this node stops leading.
   * Returns false if this node does not lead (or is not ready yet), or if the other one cannot take over.
   */
  transfer(nodeId: number): boolean;
  /**
   * Other voters that could not take over from this node now: they are down, have another disk than the one bound, or,
   * as far as this node knows as their leader, have not caught up.
   */
  laggards(): number[];
  /** Cancels a transfer that has not been made yet. */
  keepLeading(): void;
  /**
   * Whether this node holds the lease, so that no other node can get a value chosen. `readingMs` must be a fresh
   * reading of the clock.
   */
  holdsLease(readingMs: number): boolean;
  /**
   * Whether this leader and the members that fortified it are a quorum of this configuration. If not, a change to it
   * would end the lease, and is proposed only if it is forced.
   */
  fortifiersCover(configuration: Configuration, readingMs: number): boolean;
  /**
   * Returns the read index that the lease guarantees, or 0 if this node has no lease or is not ready to serve reads.
   * `readingMs` must be a fresh reading of the clock.
   */
  leaseIndex(readingMs: number): number;
  /** Repeats unanswered messages, and ends what has taken too long. Call this when `deadlineMs` has passed. */
  tick(): void;
  /** Monotonic time at which to call `tick`, ms; Infinity: never. */
  readonly deadlineMs: number;
  readonly view: ReplicaView;
  /**
   * Returns the effects of this turn. `readClock` must return a fresh reading of the clock. It is called only if the
   * lease could serve a waiting read. Without `readClock`, the lease serves no reads.
   */
  take(readClock?: () => number): Effects;
}
