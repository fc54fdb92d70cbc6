/**
 * Who leads a group, as this node sees it, and what this node does to lead the group or to hand it over. leading/ has
 * further reasons to give up the lead, and the choice of a successor.
 */

import { quorumSystem, votersOf, type Configuration, type LeaseOptions, type ReplicaView } from '@gaios/core';
import type { Balanced } from '../leadership/balancer.ts';
import type { Candidate } from '../leadership/elections.ts';
import type { ExecutionProgress } from '../leadership/backlog.ts';
import type { Executing } from '../leadership/machine-lag.ts';
import type { GroupShared } from './types.ts';
import type { MasterHost } from '../leadership/master.ts';
import { MemberReach } from './leading/member-reach.ts';
import { PoorLinks } from './leading/poor-links.ts';
import { successorsOf } from './leading/successors.ts';
import { NOT_STANDING, RESTING, type LedGroup } from './leading/types.ts';

/** A leader that loses its quorum twice within this many election timeouts has unsteady links. */
const FLAPPING = 5;

export class GroupLeadership implements Candidate, Balanced, Executing, MasterHost {
  readonly groupIdx: number;
  /** The options of the lease that this node holds while it leads. `setLeaseMs` changes them. */
  readonly lease: LeaseOptions;
  readonly poorLinks: PoorLinks;
  readonly memberReach: MemberReach;
  readonly #group: LedGroup;
  readonly #shared: GroupShared;
  /** The value of `#isBlocked` at the last call of `changed`. */
  #wasBlocked = true;
  #mayLeadStalled = false;
  /** The ballot at which this node led at the last call of `changed`, or 0 if it did not lead. */
  #ledBallot = 0;
  #lostQuorumMs = -Infinity;
  #restsUntilMs = -Infinity;

  constructor(group: LedGroup, shared: GroupShared) {
    this.groupIdx = group.groupIdx;
    this.#group = group;
    this.#shared = shared;
    this.poorLinks = new PoorLinks(this, group, shared);
    this.memberReach = new MemberReach(this, group, shared);
    const { liveness, options } = shared;
    this.lease = { support: liveness.support, reads: options.leaseReads, capMs: group.tuning.masterLeaseMs };
  }

  get view(): ReplicaView {
    return this.#group.view;
  }

  nowMs(): number {
    return this.#shared.clock.monotonicMs();
  }

  isUp(nodeId: number): boolean {
    return this.#shared.liveness.isUp(nodeId);
  }

  // ---------------------------------------------------------------- who leads

  /** Whether this node believes that it leads. Another node may believe the same, unless this node holds a lease. */
  get leads(): boolean {
    return this.#group.leads;
  }

  /** Whether the group has a leader whose node is up. */
  get isKnown(): boolean {
    const { leader } = this.view;
    return leader !== 0 && (leader === this.#shared.self.nodeId || this.isUp(leader));
  }

  /** Whether this node should start an election, because the group has no live leader. */
  get needsLeader(): boolean {
    const { isStopped, view } = this.#group;
    // This is also true for a node that may not vote. Such a node asks its peers instead of standing for election,
    // since it may have become a voter without knowing it (core `campaign`).
    return !isStopped && !this.#isBlocked && view.role === 'follower' && !this.isKnown;
  }

  get givesWay(): boolean {
    return this.lagsAlone || this.poorLinks.wasOutreached;
  }

  get isOutside(): boolean {
    return this.#group.membership.without !== undefined;
  }

  /** Whether this node could lead the group, and would lead it well. */
  get mayLead(): boolean {
    if (this.#shared.lag.lags(this) || this.nowMs() < this.#restsUntilMs) return false;
    if (this.poorLinks.wasOutreached || this.poorLinks.needs(this.#shared.liveness.links.loss.lossy))
      return false;
    const { state, view } = this.#group;
    const { votes, bound, isBehind } = view;
    return state.state === 'running' && votes && bound && !isBehind && !this.#isBlocked;
  }

  /** Whether this replica may lead although it is stalled, so that the members of the group can change. */
  get mayLeadStalled(): boolean {
    return this.#mayLeadStalled;
  }

  set mayLeadStalled(may: boolean) {
    if (may === this.#mayLeadStalled) return;
    this.#mayLeadStalled = may;
    this.review();
  }

  /**
   * Whether this replica cannot execute new instances at present, because it is stalled, is restoring a checkpoint, or
   * lacks a part of the log or the state. A blocked replica must not lead.
   */
  get #isBlocked(): boolean {
    const { isStalled, isRestoring, lacksLog } = this.#group.executor;
    // `mayLeadStalled` also excuses `lacksState`. A voter that joined during a stall lacks the state, because it could
    // not execute the log up to the binding of its disk.
    const isHalted = (isStalled || this.#group.lacksState) && !this.#mayLeadStalled;
    return isHalted || isRestoring || lacksLog || this.#group.lacksRow;
  }

  /** Whether a hand-over to this node would leave the group without a master. */
  get cannotLead(): boolean {
    return this.#isBlocked || this.#group.state.state === 'stalled';
  }

  /**
   * Reacts to a possible change of leader: it resigns if this node leads but cannot execute, and tells the node's
   * listener. Call it whenever the group may have lost or found its leader.
   */
  changed(): void {
    this.#wasBlocked = this.#isBlocked;
    const ledBallot = this.#ledBallot;
    const hasStopped = ledBallot !== 0 && !this.leads;
    this.#ledBallot = this.leads ? this.view.ballot : 0;
    if (hasStopped) this.#yieldIfFlapping();
    if (hasStopped) this.#restIfOutbid(ledBallot);
    // Resign if this node leads but cannot execute, since reads would wait for it. The previous leader may have handed
    // over without knowing that.
    if (this.leads && this.#wasBlocked) this.resign('it cannot execute anything');
    this.#shared.listener.leadershipChanged(this);
  }

  /**
   * Keeps this node out of the next election if it has lost its quorum twice within a short time. The last leader
   * normally stands first, so with unsteady links it would win and lose the lead for ever.
   */
  #yieldIfFlapping(): void {
    const { configuration } = this.view;
    const live = votersOf(configuration).filter((id) => id === this.#shared.self.nodeId || this.isUp(id));
    if (this.#group.isStopped || quorumSystem(configuration).isQuorum(new Set(live))) return;
    const { electionTimeoutMs } = this.#group.tuning;
    const nowMs = this.nowMs();
    if (nowMs < this.#lostQuorumMs + FLAPPING * electionTimeoutMs) this.#standAside();
    this.#lostQuorumMs = nowMs;
  }

  /**
   * Keeps this node from asking for the lead for a while, if a higher ballot has displaced it while values waited on
   * the links that it needs for a quorum. Poor links can cost the lead before they are recognized as poor, and they
   * look fine again as soon as they are idle.
   */
  #restIfOutbid(ledBallot: number): void {
    const { promised, highestSeen } = this.view;
    if (
      Math.max(promised, highestSeen) > ledBallot &&
      this.poorLinks.needs(this.#shared.driver.outbox.links.waiting)
    )
      this.#restsUntilMs = this.nowMs() + RESTING * this.#group.tuning.executeLagMs;
  }

  /**
   * Calls `changed` if the replica has become blocked or unblocked. Call it when execution may have stopped or resumed.
   */
  review(): void {
    if (this.#wasBlocked !== this.#isBlocked) this.changed();
  }

  masterChanged(node: number, version: number): void {
    this.#shared.listener.masterChanged({ groupIdx: this.groupIdx, node, version });
  }

  // ---------------------------------------------------------------- machines that lag

  get progress(): ExecutionProgress | undefined {
    return this.#group.isStopped ? undefined : this.#group.executor;
  }

  /**
   * Starts to watch the group for lag if chosen instances are left to execute. It is called when the group has executed
   * all that it can in this turn.
   */
  executed(): void {
    const { executor } = this.#group;
    if (executor.executedUpTo < executor.availableUpTo) this.#shared.lag.watch(this, executor);
  }

  get lagsAlone(): boolean {
    return this.#shared.lag.lagsAlone(this);
  }

  peerLags(nodeId: number): boolean {
    return this.#shared.lag.peerLags(nodeId, this.groupIdx);
  }

  peerIsStalled(nodeId: number): boolean {
    return this.#shared.whyStalled(nodeId, this.groupIdx) !== undefined;
  }

  /**
   * Hands the group over to the voter `nodeId`, which is up to date while this leader's machines lag. A leader that
   * lags becomes master late, and runs timers and effects late. If another voter has a higher priority, the leader
   * waits for the second answer of `nodeId` (`isRepeated`), so that the other voter can answer meanwhile.
   */
  outrunBy(nodeId: number, isRepeated: boolean): void {
    if (!this.leads || this.view.transferTo !== 0 || this.laggards().includes(nodeId)) return;
    const [best = nodeId] = successorsOf(this);
    if (!isRepeated && this.priorityOf(best) > this.priorityOf(nodeId)) return;
    this.#restsUntilMs = this.nowMs() + RESTING * this.#group.tuning.executeLagMs;
    const facts = { groupIdx: this.groupIdx, to: nodeId };
    this.#shared.telemetry.log('info', 'handing a group over, because its machines lag on this node', facts);
    // Step down if the hand-over is refused. A leader cannot hand over until it has executed the first instance of its
    // reign.
    if (!this.transfer(nodeId)) this.#standAside();
  }

  // ---------------------------------------------------------------- the lease

  /** Whether this node leads and holds a valid lease now. It reads the clock, and does not change the replica. */
  holdsLease(): boolean {
    const { clock, liveness } = this.#shared;
    if (this.#group.isStopped || !this.leads) return false;
    return this.#group.replica.holdsLease(clock.monotonicMs()) && !liveness.hasSlept;
  }

  /** The duration of the lease in ms: the longest time for which a voter's promise of support counts. */
  get leaseMs(): number {
    return Math.min(this.lease.capMs, this.lease.support.durationMs);
  }

  setLeaseMs(leaseMs: number): void {
    this.lease.capMs = leaseMs;
  }

  fortifiersCover(configuration: Configuration): boolean {
    return this.#group.replica.fortifiersCover(configuration, this.#shared.liveness.leaseReading());
  }

  // ---------------------------------------------------------------- taking the lead

  campaign(mayStand: boolean): void {
    this.#group.replica.campaign(mayStand);
  }

  keepLeading(): void {
    this.#group.replica.keepLeading();
  }

  // ---------------------------------------------------------------- giving up the lead

  resign(reason: string): void {
    this.#group.replica.resign(reason);
  }

  /** Gives up the lead, and does not stand for election for a while, so that another node can take over. */
  drop(): void {
    this.#shared.listener.gaveUp(this);
    this.#standAside();
  }

  #standAside(): void {
    this.#group.replica.drop(this.nowMs() + NOT_STANDING * this.#group.tuning.electionTimeoutMs);
  }

  askWhoCanLead(): void {
    this.#group.membership.askHowFar();
  }

  transfer(nodeId: number): boolean {
    return this.#group.replica.transfer(nodeId);
  }

  /** Hands the group over to a node that has asked for it. If the group has a master, resolves when the new one is recorded. */
  async yieldTo(nodeId: number): Promise<void> {
    const { master, tuning } = this.#group;
    if (master.isUsed) await master.transfer(nodeId, { timeoutMs: tuning.campaignTimeoutMs }, true);
    else this.transfer(nodeId);
  }

  /** Hands leadership to a live voter. Returns whether one will probably take it. */
  handOver(why: 'CLOSED' | 'UNAVAILABLE' = 'CLOSED'): boolean {
    if (!this.leads) return false;
    // First end any transfer that the user has asked for, because its target may not be able to take over.
    this.#group.master.endAll(why);
    return successorsOf(this).some((nodeId) => this.transfer(nodeId));
  }

  priorityOf(nodeId: number): number {
    return this.#shared.priorities.of(nodeId, this.groupIdx);
  }

  laggards(): readonly number[] {
    return this.#group.replica.laggards();
  }
}
