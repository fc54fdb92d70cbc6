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
   * How soon members that do not wait for it are told what is chosen, if no `Accept` tells them before, ms. Voters that
   * are not needed for a quorum receive proposals every ten times this interval. 0: everything is sent at once.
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
  /** The same for the size of the accepted values, beyond the first `windowInstances`. Default: no limit. */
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
  /** The gid of the group if this node proposes instance 1: random, 1 … 2^53-1. */
  readonly gidProposal: number;
  /** See `Configuration.initialGroups`; used if this node proposes instance 1. */
  readonly initialGroups?: number;
  readonly tuning: ReplicaTuning;
  /**
   * Cuts a batch only when nothing is in flight and everything chosen is executed. Machines with `beforePropose` need
   * that.
   */
  readonly drainBeforePropose: boolean;
  /**
   * The node from which this replica learns, if it can, while it is not a voter. By default, it learns from any node.
   */
  readonly followNodeId?: number;
  /** The settings of leases. Without them, the replica uses no leases. */
  readonly lease?: LeaseOptions;
  /** How many commits the disk has under way at once. Absent: one. May change. */
  readonly disk?: { readonly commitsAtOnce?: number };
  /** How much longer phase 1 may take, because the disks of voters are slow, ms. Absent: 0. May change. */
  readonly slowDisks?: { readonly electionDelayMs: number };
  /** When this node last began to write for any of its groups, on the clock of `nowMs`. Absent: never. May change. */
  readonly activity?: { readonly wroteAtMs: number };
  /**
   * The last instance that is damaged in the log and that no peer has any more; 0 or absent: there is none. May change.
   */
  readonly damage?: { readonly lostUpTo: number };
  /**
   * The time for a new value. While `next` returns undefined, the leader proposes nothing new; call `tick` when that may
   * have changed. Absent: the `wallMs` of the turn.
   */
  readonly timestamps?: { next(): number | undefined };
  /**
   * Whether the node has room for this instance, which is beyond the window. With it, the replica's accepted values would
   * have so many bytes. Absent: only `acceptAheadBytes` limits them.
   */
  readonly budget?: { admits(instanceId: number, bytes: number): boolean };
  readonly ports: ReplicaPorts;
}

export interface LeaseOptions {
  readonly support: SupportTable;
  /** Whether a leader with a lease gives read indexes without asking a quorum. */
  readonly reads: boolean;
  /** Support is not counted for longer than this, ms. It can only shorten a lease. May change. */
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
   * What a leader proposes in its first instance after all recovered ones, instead of a no-op. `reign` is the ballot at
   * which it began to lead without a break. The proposal is pending at no node, so no node can forward or repeat it. A
   * later leader that recovers it proposes the same bytes.
   */
  reignValue?(ballot: Ballot, reign: Ballot): ProposalRequest;
  /** What the first instance holds after the members, if anything. It is no node's proposal either. */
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
  readonly gid: number;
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
  /** Whether the configuration is still from before this replica's time (`StoredReplica.joinsAt`). */
  readonly isJoining: boolean;
  readonly stopped: string | undefined;
  /** Node of the last known leader; 0: none, or it has released its ballot. */
  readonly lastLeader: number;
  /** Whether a peer is known to have more of the log. */
  readonly isBehind: boolean;
  /** The next instance, if all live peers that know it have truncated it, so that a checkpoint is needed; else 0. */
  readonly needsFrom: number;
  /** Live peers that need instances which are truncated here. They need a checkpoint. */
  readonly stranded: readonly number[];
  /** The node that this leader is handing over to; 0: none. */
  readonly transferTo: number;
  /** The next numbers that this replica will use. */
  readonly numbers: Numbers;
}

/**
 * Where a replica starts to number its proposals and requests. If a group was removed from a node and has returned, the
 * process has had several replicas of it. What the log or a late answer says about an earlier one must not be taken for
 * the present one.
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
   * The configuration from which a replica takes part that starts empty in a bootstrapped group. It has the replica as a
   * member. Earlier configurations may bind this same disk for a replica that was deleted, with its promises. So the
   * new replica takes no part before it has got there.
   */
  readonly joinsAt?: Version;
  /** Where the last replica of the group in this process has ended; absent: there was none. */
  readonly numbers?: Numbers;
}

/** A leader has proposed the next instance. */
export interface Proposed {
  readonly next: NextInstance;
  /** The voters to send it to. The others receive it from the effects, now or later. */
  readonly to: readonly number[];
  /** Includes the write of the own vote. Call `count` when it is durable. */
  readonly effects: Effects;
}

/**
 * The steady-state step of a settled group (steady-state.ts). Each method returns undefined if it leaves the step to
 * the replica's other inputs. Then use those at once. Otherwise, perform its effects at once.
 */
export interface ReplicaSteps {
  /** Proposes the next instance, with a value of at most `bytesMax`. Call this in place of `take`. */
  propose(bytesMax: number): Proposed | undefined;
  /**
   * Accepts the next instance. Call this in place of `receive` with an `Accept`. Answer with an `AcceptReply` when the
   * write is durable.
   */
  accept(from: Speaker, gid: number, next: NextInstance): Effects | undefined;
  /**
   * Counts the votes of these voters. Call this in place of `receive` with the `AcceptReply` of each voter. Only the
   * last vote may decide something. Returns `NO_EFFECTS` if it does not.
   */
  count(voters: readonly Speaker[], gid: number, vote: Vote): Effects | undefined;
  /** The deadline of what a leader's step has begun. Takes less time than that of the replica. */
  readonly deadlineMs: number;
}

export interface ReplicaInputs {
  readonly steps: ReplicaSteps;
  /** Call this first in each turn, with the monotonic clock and the wall clock. */
  clock(nowMs: number, wallMs: number): void;
  /** Returns whether there may be something to take. Most votes have no effects. */
  receive(from: Speaker, message: Message, gid: number): boolean;
  /** Adds proposals that must share an instance. Returns the seq of the first; the others follow it. */
  propose(requests: readonly ProposalRequest[]): number;
  /** Whether an own proposal still waits in this replica: it is neither in an instance nor on its way to the leader. */
  isQueued(seq: number): boolean;
  /** The caller no longer waits for a proposal. Returns whether it was ever sent. If not, it never will. */
  giveUp(seq: number): 'never-sent' | 'sent' | 'settled';
  /**
   * Everything up to `upTo` is executed. `own` lists own proposals that execution has met: `done` were executed or
   * skipped for good, `early` came too early. Returns whether there may be something to take.
   */
  executed(
    upTo: number,
    own: { readonly done: readonly number[]; readonly early: readonly number[] },
  ): boolean;
  /**
   * Starts a dry run, if the replica knows no leader. It asks its peers for what it has missed instead if it may not
   * vote (as far as it knows), or if `mayStand` is false: a quorum would need voters that still support the last
   * leader.
   */
  campaign(mayStand?: boolean): void;
  /**
   * The failure detector reports that a peer is up, and with which disk. All peers start as down. Call this again if a
   * peer has come back with another boot.
   */
  peerUp(nodeId: number, storageId: string): void;
  peerDown(nodeId: number): void;
  /** The support that this peer gives to this node has a new epoch, or has expired. */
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
  /** How far each live peer has the log, as far as known here. Do not truncate above that without need. */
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
  /** Whether no other node can get a value chosen now, at a reading of the clock taken just now. */
  holdsLease(readingMs: number): boolean;
  /**
   * Whether this leader and the members that fortified it are a quorum of this configuration. If not, a change to it
   * would end the lease, and is proposed only if it is forced.
   */
  fortifiersCover(configuration: Configuration, readingMs: number): boolean;
  /** The read index that the lease guarantees, at a reading of the clock taken just now; 0: no lease, or not ready. */
  leaseIndex(readingMs: number): number;
  /** Repeats unanswered messages, and ends what has taken too long. Call this when `deadlineMs` has passed. */
  tick(): void;
  /** Monotonic time at which to call `tick`, ms; Infinity: never. */
  readonly deadlineMs: number;
  readonly view: ReplicaView;
  /**
   * Returns the effects of this turn. `readClock` reads the clock at that moment; it is called only if a read may be
   * served by the lease. Without it, no read is.
   */
  take(readClock?: () => number): Effects;
}
