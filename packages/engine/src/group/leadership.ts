/** Who leads a group, as this node sees it, and what this node does to lead the group or to hand it over. */

import {
  membersOf,
  quorumSystem,
  votersOf,
  type Configuration,
  type LeaseOptions,
  type ReplicaView,
} from '@gaios/core';
import type { Balanced } from '../leadership/balancer.ts';
import type { Candidate } from '../leadership/elections.ts';
import type { ExecutionProgress } from '../leadership/backlog.ts';
import type { Judged, PoorPeers } from '../links/link-comparison.ts';
import type { Executing } from '../leadership/machine-lag.ts';
import type { GroupShared } from './types.ts';
import type { StateAndReason } from './state.ts';
import type { GuardedReplica } from '../driver/guarded-replica.ts';
import type { GroupMaster, MasterHost } from '../leadership/master.ts';
import { PRIORITY_MAX } from '../api/limits.ts';
import type { Tuning } from '../api/tuning.ts';
import { inRank } from '../leadership/ranking.ts';

/**
 * For how many election timeouts a node that dropped its mastership does not stand, so that the others can take over.
 */
const NOT_STANDING = 2;

/** A leader that loses its quorum twice within this many election timeouts has unsteady links. */
const FLAPPING = 5;

/**
 * For how many times `executeLagMs` a node takes no group back after it has yielded because of its machines or its links. The
 * trouble may show only while the node leads, and the lead must not go round.
 */
const RESTING = 15;

/** A node that is changing the members asks for facts in every heartbeat interval. After this many without, it has ended. */
const ASKING = 3;

interface LedGroup {
  readonly groupIdx: number;
  /**
   * The group's replica. It is not there yet in the constructor: the replica needs the machines, and one of them needs
   * the leadership.
   */
  readonly replica: Pick<
    GuardedReplica,
    | 'campaign'
    | 'keepLeading'
    | 'resign'
    | 'drop'
    | 'transfer'
    | 'laggards'
    | 'holdsLease'
    | 'fortifiersCover'
  >;
  readonly view: ReplicaView;
  readonly tuning: Pick<
    Tuning,
    'masterLeaseMs' | 'heartbeatIntervalMs' | 'electionTimeoutMs' | 'campaignTimeoutMs' | 'executeLagMs'
  >;
  readonly master: Pick<GroupMaster, 'isUsed' | 'transfer' | 'endAll'>;
  readonly membership: { readonly without: Configuration | undefined; askHowFar(): void };
  readonly leads: boolean;
  readonly isStopped: boolean;
  readonly state: StateAndReason;
  readonly executor: ExecutionProgress & Readonly<Record<'isStalled' | 'isRestoring' | 'lacksLog', boolean>>;
  readonly lacksRow: boolean;
  readonly lacksState: boolean;
}

export class GroupLeadership implements Candidate, Balanced, Executing, Judged, MasterHost {
  readonly groupIdx: number;
  /** The options of this node's lease as leader. `setLeaseMs` changes them. */
  readonly lease: LeaseOptions;
  readonly #group: LedGroup;
  readonly #shared: GroupShared;
  /** `#isBlocked` when leadership was last considered. */
  #wasBlocked = true;
  #mayLeadStalled = false;
  /** The ballot of this node's reign when leadership was last considered; 0: it did not lead. */
  #ledBallot = 0;
  #lostQuorumMs = -Infinity;
  #restsUntilMs = -Infinity;
  /** The last reign that this node gave up because of its links. By `electedMs`, the others should have a new leader. */
  #outreached:
    { readonly ballot: number; readonly electedMs: number; readonly restsUntilMs: number } | undefined;
  /** The voter that keeps asking for facts, and reaches a member that this leader does not. */
  #asker: { readonly nodeId: number; readonly sinceMs: number; readonly lastMs: number } | undefined;

  constructor(group: LedGroup, shared: GroupShared) {
    this.groupIdx = group.groupIdx;
    this.#group = group;
    this.#shared = shared;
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

  /** Whether this node leads, as far as it knows. Only a lease excludes that another node leads as well. */
  get leads(): boolean {
    return this.#group.leads;
  }

  /** Whether the group has a leader whose node is up. */
  get isKnown(): boolean {
    const { leader } = this.view;
    return leader !== 0 && (leader === this.#shared.self.nodeId || this.isUp(leader));
  }

  /** Whether this node should see to it that the group gets a leader. */
  get needsLeader(): boolean {
    const { isStopped, view } = this.#group;
    // A node that may not vote asks its peers instead of standing. It may have become a voter without knowing it (core
    // `campaign`).
    return !isStopped && !this.#isBlocked && view.role === 'follower' && !this.isKnown;
  }

  get givesWay(): boolean {
    return this.lagsAlone || this.#wasOutreached;
  }

  get isOutside(): boolean {
    return this.#group.membership.without !== undefined;
  }

  /** Whether this node could lead the group, and would lead it well. */
  get mayLead(): boolean {
    if (this.#shared.lag.lags(this) || this.nowMs() < this.#restsUntilMs) return false;
    if (this.#wasOutreached || this.#needs(this.#shared.liveness.loss.lossy)) return false;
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

  /** Whether nothing new can be executed until something else happens. */
  get #isBlocked(): boolean {
    const { isStalled, isRestoring, lacksLog } = this.#group.executor;
    // A voter that has joined during a stall has not executed the binding of its disk, either.
    const isHalted = (isStalled || this.#group.lacksState) && !this.#mayLeadStalled;
    return isHalted || isRestoring || lacksLog || this.#group.lacksRow;
  }

  /** Whether a hand-over to this node would leave the group without a master. */
  get cannotLead(): boolean {
    return this.#isBlocked || this.#group.state.state === 'stalled';
  }

  /** The group may have lost or found its leader. */
  changed(): void {
    this.#wasBlocked = this.#isBlocked;
    const ledBallot = this.#ledBallot;
    const hasStopped = ledBallot !== 0 && !this.leads;
    this.#ledBallot = this.leads ? this.view.ballot : 0;
    if (hasStopped) this.#yieldIfFlapping();
    if (hasStopped) this.#restIfOutbid(ledBallot);
    // A leader may have handed over to this node without knowing that it cannot execute. Reads would wait for it.
    if (this.leads && this.#wasBlocked) this.resign('it cannot execute anything');
    this.#shared.listener.leadershipChanged(this);
  }

  /** The last leader stands first in an election. If its links come and go, it would win and lose the lead for ever. */
  #yieldIfFlapping(): void {
    const { configuration } = this.view;
    const live = votersOf(configuration).filter((id) => id === this.#shared.self.nodeId || this.isUp(id));
    if (this.#group.isStopped || quorumSystem(configuration).isQuorum(new Set(live))) return;
    const { electionTimeoutMs } = this.#group.tuning;
    const nowMs = this.nowMs();
    if (nowMs < this.#lostQuorumMs + FLAPPING * electionTimeoutMs) this.#standAside();
    this.#lostQuorumMs = nowMs;
  }

  /** Poor links may cost this node the lead before it has judged them. It must not ask for the group as soon as they are idle. */
  #restIfOutbid(ledBallot: number): void {
    const { promised, highestSeen } = this.view;
    if (Math.max(promised, highestSeen) > ledBallot && this.#needs(this.#shared.driver.outbox.links.waiting))
      this.#restsUntilMs = this.nowMs() + RESTING * this.#group.tuning.executeLagMs;
  }

  /** Execution may have come to a halt, or go on again. */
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

  /** The group has executed all that it can in this turn. */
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
   * A leader that lags becomes master late, and runs timers and effects late. So it yields. A voter with a higher priority
   * may answer, too, so it gets the time until this one answers again.
   */
  outrunBy(nodeId: number, isRepeated: boolean): void {
    if (!this.leads || this.view.transferTo !== 0 || this.laggards().includes(nodeId)) return;
    const [best = nodeId] = this.#successors;
    if (!isRepeated && this.#priorityOf(best) > this.#priorityOf(nodeId)) return;
    this.#restsUntilMs = this.nowMs() + RESTING * this.#group.tuning.executeLagMs;
    const facts = { groupIdx: this.groupIdx, to: nodeId };
    this.#shared.telemetry.log('info', 'handing a group over, because its machines lag on this node', facts);
    // A leader cannot hand over until it has executed the first instance of its reign.
    if (!this.transfer(nodeId)) this.#standAside();
  }

  // ---------------------------------------------------------------- poor links

  /** Whether this node reaches no quorum without its links to these peers. */
  #needs(poor: readonly number[]): boolean {
    if (poor.length === 0) return false;
    const { configuration } = this.view;
    const reached = votersOf(configuration).filter(
      (id) => id === this.#shared.self.nodeId || (this.isUp(id) && !poor.includes(id)),
    );
    return !quorumSystem(configuration).isQuorum(new Set(reached));
  }

  #votersAmong(nodeIds: readonly number[]): number[] {
    return votersOf(this.view.configuration).filter((nodeId) => nodeIds.includes(nodeId));
  }

  rivals({ poor, stuck }: PoorPeers): readonly number[] {
    const isHampered = this.#needs(poor) || this.#votersAmong(stuck).length > 0;
    if (!isHampered || this.#wasOutreached) return [];
    const { configuration } = this.view;
    const { liveness, self } = this.#shared;
    // A voter may be down here only because of this node's own links.
    const others = votersOf(configuration).filter(
      (nodeId) => nodeId !== self.nodeId && (this.isUp(nodeId) || liveness.isReachedByPeer(nodeId)),
    );
    return quorumSystem(configuration).isQuorum(new Set(others)) ? others : [];
  }

  /**
   * Invariant: a leader is judged by what it gets chosen. If it needs a link that is lossy, full or slow, and a quorum without
   * it has good links, it gives up. A hand-over would need the poor links, so the others hold an election.
   *
   * All calls at a voter behind a stuck link fail. So even a leader with a quorum gives up, if another node reaches that voter.
   * It does not hand over then either, since its other links may be about to get stuck, too.
   */
  outreachedBy(nodeIds: readonly number[], peers: PoorPeers): void {
    const { poor, stuck } = peers;
    const { configuration, ballot } = this.view;
    const [first = 0, ...reached] = nodeIds;
    const isBetter =
      this.rivals(peers).includes(first) &&
      quorumSystem(configuration).isQuorum(new Set(nodeIds)) &&
      (this.#needs(poor) || this.#votersAmong(stuck).every((nodeId) => reached.includes(nodeId)));
    if (!isBetter || this.peerLags(first)) return;
    if (peers.mayPass && this.#priorityOf(first) < this.#priorityOf(this.#shared.self.nodeId)) return;
    const facts = { groupIdx: this.groupIdx, peers: poor };
    this.#shared.telemetry.log(
      'warn',
      'giving up the lead, because other voters have better links than this node',
      facts,
    );
    const { electionTimeoutMs, electionPriorityMs, campaignTimeoutMs, executeLagMs } =
      this.#shared.options.tuning;
    const electedMs =
      this.nowMs() + NOT_STANDING * electionTimeoutMs + PRIORITY_MAX * electionPriorityMs + campaignTimeoutMs;
    this.#outreached = { ballot, electedMs, restsUntilMs: this.nowMs() + RESTING * executeLagMs };
    this.#group.replica.drop(electedMs);
  }

  get #wasOutreached(): boolean {
    return this.#outreached !== undefined && this.nowMs() < this.#outreached.restsUntilMs;
  }

  /**
   * Whether this node ignores candidates to which its link is poor. It may know more of the log than they do, and they would wait
   * to learn that over this link. The other voters are a quorum, so they hold all that was chosen.
   */
  get abstains(): boolean {
    return this.#outreached?.ballot === this.view.ballot && this.nowMs() < this.#outreached.electedMs;
  }

  // ---------------------------------------------------------------- members out of reach

  /**
   * Notes that a node has asked for facts, as it does while it changes the members. A change may wait for ever for a
   * member that the leader cannot reach: for its support, or to bind its disk. So the leader hands over to a voter that
   * reaches it.
   */
  askedBy(nodeId: number): void {
    const { heartbeatIntervalMs, electionTimeoutMs } = this.#group.tuning;
    const nowMs = this.nowMs();
    if (nowMs > (this.#asker?.lastMs ?? Infinity) + ASKING * heartbeatIntervalMs) this.#asker = undefined;
    const { nodeId: asker = nodeId, sinceMs = nowMs } = this.#asker ?? {};
    if (asker !== nodeId || !this.leads || !this.#reachesFurther(nodeId)) return;
    this.#asker = { nodeId, sinceMs, lastMs: nowMs };
    if (nowMs < sinceMs + electionTimeoutMs || this.view.transferTo !== 0) return;
    if (this.peerLags(nodeId) || this.laggards().includes(nodeId) || !this.transfer(nodeId)) return;
    this.#asker = undefined;
    const facts = { groupIdx: this.groupIdx, to: nodeId };
    this.#shared.telemetry.log(
      'info',
      'handing a group over, because this node cannot reach a member',
      facts,
    );
  }

  /** Whether that node is a voter that reaches a quorum, and a member that this node does not reach. */
  #reachesFurther(nodeId: number): boolean {
    const { liveness, self } = this.#shared;
    const { configuration } = this.view;
    const reached = membersOf(configuration).filter(
      (id) => id === nodeId || liveness.support.supports(nodeId, id, this.nowMs()) === true,
    );
    return (
      reached.some((id) => id !== self.nodeId && !this.isUp(id)) &&
      votersOf(configuration).includes(nodeId) &&
      quorumSystem(configuration).isQuorum(new Set(reached))
    );
  }

  // ---------------------------------------------------------------- the lease

  /** Checks the clock, and does not change the replica. */
  holdsLease(): boolean {
    const { clock, liveness } = this.#shared;
    if (this.#group.isStopped || !this.leads) return false;
    return this.#group.replica.holdsLease(clock.monotonicMs()) && !liveness.hasSlept;
  }

  /** The longest time for which a voter's support counts, ms. */
  get leaseMs(): number {
    return Math.min(this.lease.capMs, this.lease.support.durationMs);
  }

  setLeaseMs(leaseMs: number): void {
    this.lease.capMs = leaseMs;
  }

  fortifiersCover(configuration: Configuration): boolean {
    return this.#group.replica.fortifiersCover(configuration, this.#shared.liveness.leaseReading());
  }

  // ---------------------------------------------------------------- to lead

  campaign(mayStand: boolean): void {
    this.#group.replica.campaign(mayStand);
  }

  keepLeading(): void {
    this.#group.replica.keepLeading();
  }

  // ---------------------------------------------------------------- to lead no longer

  resign(reason: string): void {
    this.#group.replica.resign(reason);
  }

  /** Gives up leadership and does not stand for a while, so that the others can take over. */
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
    // Ends a transfer that the user asked for, because its target may not be able to take over.
    this.#group.master.endAll(why);
    return this.#successors.some((nodeId) => this.transfer(nodeId));
  }

  /** The other voters that are up, best first: those that are current, and among them those with the highest priority. */
  get #successors(): number[] {
    const laggards = this.laggards();
    // Nothing is proposed until the successor knows the whole log, and it is not master until it has executed that log.
    // Learning is the quicker of the two.
    const drawbacks = (id: number): number =>
      (this.peerIsStalled(id) ? 4 : 0) + (this.peerLags(id) ? 2 : 0) + (laggards.includes(id) ? 1 : 0);
    return inRank(this.groupIdx, votersOf(this.view.configuration))
      .filter((nodeId) => this.isUp(nodeId))
      .toSorted((a, b) => drawbacks(a) - drawbacks(b) || this.#priorityOf(b) - this.#priorityOf(a));
  }

  #priorityOf(nodeId: number): number {
    return this.#shared.priorities.of(nodeId, this.groupIdx);
  }

  laggards(): readonly number[] {
    return this.#group.replica.laggards();
  }
}
