/**
 * The replica of one group: proposer, acceptor and learner behind one set of inputs. It decides but never acts:
 * `take()` returns what it wants done. Each message has one row in the table of handlers (handlers.ts).
 */

import type { LogRecord } from '@gaios/sm-base';
import { Acceptor } from './acceptor/acceptor.ts';
import { Auditor } from './learner/auditor.ts';
import { ballotNode, isBallot, type Ballot } from './protocol/ballot.ts';
import { configurationAfter, membersOf, votersOf, type Configuration } from './protocol/configuration.ts';
import type { Effects, Load } from './protocol/effects.ts';
import { Follower } from './follower.ts';
import { Forwarding } from './requests/forwarding.ts';
import { handlersOf, type Handlers } from './handlers.ts';
import { assertInvariants } from './state/invariants.ts';
import { Leader } from './leader.ts';
import { Learner } from './learner/learner.ts';
import { Lease } from './acceptor/lease.ts';
import { LearnServer } from './learner/learn-server.ts';
import { isFromCertainPast } from './protocol/generations.ts';
import { linksOf } from './protocol/links.ts';
import type { Message, MessageKind, Speaker } from './protocol/messages.ts';
import { EffectBuffer } from './state/effect-buffer.ts';
import { Pipeline } from './proposer/pipeline.ts';
import { Proposer } from './proposer/proposer.ts';
import { mayVote, quorumSystem } from './protocol/quorum.ts';
import { ReadIndexer } from './requests/read-index.ts';
import type {
  ProposalRequest,
  ReplicaInputs,
  ReplicaOptions,
  ReplicaView,
  StoredReplica,
} from './protocol/replica-api.ts';
import { Relay } from './requests/relay.ts';
import { PendingProposals } from './requests/pending-proposals.ts';
import { sharedDeadline } from './util/aligned-deadline.ts';
import { restoreState, type ReplicaState } from './state/state.ts';
import { SteadyState } from './steady-state.ts';
import { Replication } from './proposer/replication.ts';
import type { CheckpointBase, InstallVerdict } from './protocol/checkpoint-base.ts';
import { Truncation } from './learner/truncation.ts';
import { View } from './view.ts';
import { VoterStatus } from './acceptor/voter-status.ts';

/** Messages of leaders and candidates. Only the owner of the ballot may send them. */
const OWNED: ReadonlySet<MessageKind> = new Set([
  'PrepareDryRun',
  'Prepare',
  'Accept',
  'ProposerSendSuccess',
  'Release',
  'ConfirmLeader',
  'Transfer',
]);

/**
 * Messages that a stopped replica still answers, by saying that it does not lead, so that no other node waits for it.
 */
const ANSWERED_WHEN_STOPPED: ReadonlySet<MessageKind> = new Set([
  'SendNewValue',
  'AskForReadIndex',
  'RefusedFor',
]);

export class Replica implements ReplicaInputs {
  readonly state: ReplicaState;
  readonly view: ReplicaView;
  readonly steps: SteadyState;
  readonly #options: ReplicaOptions;
  readonly #out: EffectBuffer;
  readonly #acceptor: Acceptor;
  readonly #learner: Learner;
  readonly #server: LearnServer;
  readonly #proposer: Proposer;
  readonly #replication: Replication;
  readonly #pipeline: Pipeline;
  readonly #pending: PendingProposals;
  readonly #forwarding: Forwarding;
  readonly #readIndexer: ReadIndexer;
  readonly #auditor: Auditor;
  readonly #relay: Relay;
  readonly #lease: Lease;
  readonly #voterStatus: VoterStatus;
  readonly #followerRole: Follower;
  readonly #leaderRole: Leader;
  readonly #truncation: Truncation;
  readonly #handlers: Handlers;

  /**
   * Restores the replica from what the disk holds. The simulator and the model checker pass `state` instead, to
   * continue from exactly that state.
   */
  constructor(options: ReplicaOptions, stored: StoredReplica, state?: ReplicaState) {
    const { self, tuning, ports } = options;
    this.#options = options;
    this.state = state ?? restoreState(options, stored);
    this.#out = new EffectBuffer(this.state);
    this.#acceptor = new Acceptor(this.state, this.#out, tuning, options.budget);
    this.#learner = new Learner(
      this.state,
      this.#out,
      tuning,
      {
        chain: (checksum, value) => ports.chain(checksum, value),
        concluded: (instanceId, ballot, value) => this.#concluded(instanceId, ballot, value),
        followed: () =>
          votersOf(this.state.configuration).includes(self.nodeId) ? 0 : (options.followNodeId ?? 0),
      },
      linksOf(options),
    );
    this.#server = new LearnServer(this.state, this.#out, options);
    this.#proposer = new Proposer(this.state, this.#out, self, tuning, this.#acceptor, linksOf(options));
    this.#pending = new PendingProposals(this.state.session, self);
    this.#lease = new Lease(this.state, this.#out, options);
    this.#replication = new Replication(this.state, this.#out, options, {
      isAwaited: (nodeId) => this.#lease.isAwaited(nodeId),
    });
    this.#pipeline = new Pipeline(this.state, this.#out, options, this.#acceptor, this.#replication, {
      cut: (ownSeq) => this.#pending.markSent(ownSeq),
    });
    this.#relay = new Relay(this.state);
    this.#forwarding = new Forwarding(
      this.state,
      this.#out,
      options,
      this.#pending,
      this.#pipeline,
      this.#relay,
    );
    this.#readIndexer = new ReadIndexer(this.state, this.#out, self, tuning, this.#relay);
    this.#auditor = new Auditor(this.state, this.#out, self.nodeId);
    this.#voterStatus = new VoterStatus(this.state, this.#out, self);
    this.#followerRole = new Follower(this.state, this.#out, {
      self,
      learner: this.#learner,
      lease: this.#lease,
      proposer: this.#proposer,
      readIndexer: this.#readIndexer,
      pending: this.#pending,
      replication: this.#replication,
      voterStatus: this.#voterStatus,
      stepDown: (reason) => this.#leaderRole.stepDown(reason),
      audit: (from, instanceId, checksum) => this.#audit(from, instanceId, checksum),
    });
    this.#leaderRole = new Leader(this.state, this.#out, {
      self,
      transferMs: tuning.campaignTimeoutMs,
      followerRole: this.#followerRole,
      learner: this.#learner,
      lease: this.#lease,
      pipeline: this.#pipeline,
      proposer: this.#proposer,
      readIndexer: this.#readIndexer,
      replication: this.#replication,
      voterStatus: this.#voterStatus,
      audit: (from, instanceId, checksum) => this.#audit(from, instanceId, checksum),
      campaign: () => this.campaign(),
    });
    this.#truncation = new Truncation(this.state, this.#out, this.#learner, this.#server, {
      reconfigured: (instanceId, after, ballot) => this.#reconfigured(instanceId, after, ballot),
      stepDown: (reason) => this.#leaderRole.stepDown(reason),
    });
    this.#handlers = handlersOf({
      state: this.state,
      out: this.#out,
      self,
      acceptor: this.#acceptor,
      auditor: this.#auditor,
      followerRole: this.#followerRole,
      forwarding: this.#forwarding,
      leaderRole: this.#leaderRole,
      learner: this.#learner,
      lease: this.#lease,
      pipeline: this.#pipeline,
      proposer: this.#proposer,
      readIndexer: this.#readIndexer,
      relay: this.#relay,
      server: this.#server,
      replication: this.#replication,
      voterStatus: this.#voterStatus,
      audit: (from, instanceId, checksum) => this.#audit(from, instanceId, checksum),
    });
    this.steps = new SteadyState(this.state, this.#out, options, {
      acceptor: this.#acceptor,
      forwarding: this.#forwarding,
      leaderRole: this.#leaderRole,
      learner: this.#learner,
      lease: this.#lease,
      pipeline: this.#pipeline,
      readIndexer: this.#readIndexer,
      pending: this.#pending,
      replication: this.#replication,
      voterStatus: this.#voterStatus,
    });
    this.view = new View(this.state, {
      learner: this.#learner,
      server: this.#server,
      voterStatus: this.#voterStatus,
    });
    if (state === undefined) this.#learner.advance();
  }

  clock(nowMs: number, wallMs = 0): void {
    this.state.nowMs = nowMs;
    this.state.wallMs = wallMs;
  }

  receive(from: Speaker, message: Message, historyId: number): boolean {
    if (this.state.stopped !== undefined && !ANSWERED_WHEN_STOPPED.has(message.kind)) return false;
    const reason = this.#refusal(from, message, historyId);
    if (reason !== undefined) {
      this.#out.event({
        kind: 'messageRejected',
        peer: from.nodeId,
        message: message.kind,
        historyId,
        reason,
      });
      return true;
    }
    if (historyId !== 0) this.state.heardHistoryId = historyId;
    (this.#handlers[message.kind] as (from: Speaker, message: Message) => void)(from, message);
    this.#settle();
    return !this.#isOnlyCounted(message);
  }

  propose(requests: readonly ProposalRequest[]): number {
    return this.#pending.add(requests);
  }

  isQueued(seq: number): boolean {
    return this.#pending.isQueued(seq);
  }

  giveUp(seq: number): 'never-sent' | 'sent' | 'settled' {
    const first = this.#pending.firstSeqOf(seq);
    const fate = this.#pending.giveUp(seq);
    if (fate === 'never-sent' && this.#pipeline.withdraw(first)) this.#pending.resendFrom(first);
    return fate;
  }

  executed(
    upTo: number,
    own: { readonly done: readonly number[]; readonly early: readonly number[] },
  ): boolean {
    const wasReady = this.#pipeline.isReady;
    this.state.executedUpTo = upTo;
    this.#pending.settle(own.done);
    for (const seq of own.early) this.#pending.resendFrom(seq);
    const goesOn = this.#forwarding.isDue || this.#pipeline.waitsForExecution;
    return goesOn || this.#pipeline.isReady !== wasReady || this.#isAwaited || !this.#out.isEmpty;
  }

  campaign(mayStand = true): void {
    const { proposer, stopped, nowMs, lease, acceptor, alive } = this.state;
    if (stopped !== undefined || proposer.role !== 'follower') return;
    // Do not campaign while another live candidate is still fetching the pages of this acceptor's `PrepareReply`. A
    // campaign would outbid that candidate and begin the same work again, possibly without end.
    if (nowMs < acceptor.askedUntilMs && alive.has(ballotNode(acceptor.promised))) return;
    if (this.#proposer.fetcher !== 0) return;
    this.#followerRole.reconsider();
    const stands = mayStand && nowMs >= lease.notStandingUntilMs;
    const bond = this.#lease.bondAgainst(this.#options.self);
    const isEligible = stands && this.#voterStatus.mayVote && !this.#voterStatus.isEmptyInGroup;
    if (bond !== 0 && stands) this.#followerRole.askForWord(bond);
    // Ask the peers for news if this replica cannot start a dry run. If too few voters are alive, the missing voters
    // may have been replaced by a change that this replica has not learned.
    else if (!isEligible || !this.#proposer.dryRun()) this.#learner.inquire();
  }

  peerUp(nodeId: number, storageId: string): void {
    if (nodeId === this.#options.self.nodeId || this.state.stopped !== undefined) return;
    const { alive, disks, leader } = this.state;
    const wasDown = !alive.has(nodeId);
    alive.add(nodeId);
    // Stop following the peer if it has come back with another disk, since it was the old disk that led.
    if (leader.nodeId === nodeId && disks.has(nodeId) && disks.get(nodeId) !== storageId)
      this.#followerRole.leave();
    disks.set(nodeId, storageId);
    this.state.proposer.gapsTold.delete(nodeId);
    this.#learner.peerUp(nodeId);
    this.#lease.peerUp(nodeId);
    if (this.state.proposer.role === 'leader') {
      this.#replication.regroup();
      this.#replication.greet(nodeId);
    }
    this.#proposer.repeat(nodeId);
    if (leader.nodeId !== nodeId) return;
    this.#pending.resendFrom(0);
    // Ask the leader whether it still leads. This replica began to follow it while it counted as down, so no `peerDown`
    // would have revealed a restart since then.
    if (wasDown) this.#followerRole.askForWord(leader.ballot);
  }

  peerDown(nodeId: number): void {
    const { alive, leader, proposer, configuration } = this.state;
    if (!alive.delete(nodeId)) return;
    this.#server.peerDown(nodeId);
    this.#learner.peerDown(nodeId);
    if (leader.nodeId === nodeId) this.#followerRole.leave();
    this.#followerRole.reconsider();
    if (proposer.role !== 'leader') return;
    const live = new Set([...alive, this.#options.self.nodeId]);
    if (quorumSystem(configuration).isQuorum(live)) this.#replication.regroup();
    else this.#leaderRole.stepDown('no quorum is alive');
  }

  supportChanged(nodeId: number): void {
    if (this.state.stopped !== undefined || this.state.proposer.role !== 'leader') return;
    this.#lease.review();
    if (this.#lease.isAwaited(nodeId)) this.#replication.greet(nodeId);
  }

  transfer(nodeId: number): boolean {
    return this.#leaderRole.transfer(nodeId);
  }

  keepLeading(): void {
    this.#leaderRole.keepLeading();
  }

  laggards(): number[] {
    const { alive, disks, configuration, proposer } = this.state;
    const cannot = (nodeId: number): boolean =>
      !alive.has(nodeId) ||
      !mayVote(configuration, { nodeId, storageId: disks.get(nodeId) ?? '' }) ||
      (proposer.role === 'leader' && !this.#replication.isCaughtUp(nodeId));
    return votersOf(configuration).filter((nodeId) => nodeId !== this.#options.self.nodeId && cannot(nodeId));
  }

  holdsLease(readingMs: number): boolean {
    return this.#lease.isHeld(readingMs);
  }

  leaseIndex(readingMs: number): number {
    // `chosenUpTo` is read before the lease is checked, so that the lease covers it.
    const { chosenUpTo } = this.state.learner;
    return this.#pipeline.isReady && this.#lease.isHeld(readingMs) ? chosenUpTo : 0;
  }

  fortifiersCover(configuration: Configuration, readingMs: number): boolean {
    return this.#lease.covers(configuration, readingMs);
  }

  read(): number {
    return this.#readIndexer.read();
  }

  cancelRead(readId: number): void {
    this.#readIndexer.cancel(readId);
  }

  loaded(load: Load, records: readonly LogRecord[]): void {
    this.#server.loaded(load, records);
  }

  truncate(below: number): boolean {
    return this.#truncation.truncate(below);
  }

  flush(): void {
    if (this.state.stopped === undefined && this.#out.hasLazyMeta) this.#out.meta(true);
  }

  get chosenWriteSeq(): number {
    const { stopped, writeSeq } = this.state;
    return stopped === undefined && this.#out.hasLazyMeta ? writeSeq + 1 : writeSeq;
  }

  install(checkpoint: CheckpointBase): InstallVerdict {
    const verdict = this.#truncation.install(checkpoint);
    if (verdict === 'installed') this.#settle();
    return verdict;
  }

  peersAt(): Map<number, number> {
    const { alive, learner, proposer } = this.state;
    const at = (peer: number): number =>
      (learner.asked.get(peer) ??
        Math.max(learner.heard.get(peer) ?? 0, proposer.announced.get(peer)?.acked ?? 0) + 1) - 1;
    return new Map([...alive].map((peer) => [peer, at(peer)]));
  }

  stop(reason: string): void {
    if (this.state.stopped !== undefined) return;
    // Send a pending `Release` one last time. The replica may have handed over only a moment ago, and a stopped replica
    // repeats nothing.
    this.#lease.repeatRelease();
    if (this.state.proposer.role !== 'follower') this.#leaderRole.stepDown(reason);
    this.#followerRole.leave();
    this.state.stopped = reason;
  }

  resign(reason: string): void {
    if (this.state.proposer.role !== 'follower') this.#leaderRole.stepDown(reason);
  }

  drop(untilMs: number): void {
    const { lease } = this.state;
    lease.notStandingUntilMs = Math.max(lease.notStandingUntilMs, untilMs);
    this.resign('dropped');
  }

  tick(): void {
    const { proposer, session, nowMs, stopped } = this.state;
    if (stopped !== undefined) return;
    if (nowMs >= proposer.campaignDeadlineMs && this.#proposer.fetcher === this.#options.self.nodeId)
      proposer.campaignDeadlineMs = nowMs + this.#options.tuning.campaignTimeoutMs;
    if (nowMs >= this.#campaignDeadlineMs) this.#leaderRole.stepDown('no quorum answered');
    if (this.#lease.isForlorn()) this.#leaderRole.stepDown('no lease, and no quorum confirmed the ballot');
    this.#lease.tick();
    if (nowMs >= proposer.transferUntilMs) this.#leaderRole.keepLeading();
    this.#learner.tick();
    if (proposer.regathering && nowMs >= proposer.retryAtMs) this.#proposer.askForPromises();
    this.#replication.tick();
    this.#readIndexer.tick();
    this.#forwarding.tick();
    // Write the changed meta row now, unless a proposal is expected, whose write will include the row. While instances
    // are held back from deferred voters, a proposal is likely to come soon.
    const waiting = proposer.role === 'leader' ? session.units.length : 0;
    const open = proposer.inflight.size + proposer.trailing.owed.length + waiting;
    if (this.#out.hasLazyMeta && open === 0) this.#out.meta(true);
    this.#settle();
  }

  /**
   * When the campaign times out. Phase 1 gets extra time while disks are slow, because promises wait for disks, and a
   * new campaign would only add writes. The extra time is granted in steps, since the disks may recover at any moment.
   */
  get #campaignDeadlineMs(): number {
    const { proposer, nowMs } = this.state;
    const dueMs = proposer.campaignDeadlineMs;
    if (nowMs < dueMs || proposer.role !== 'preparing') return dueMs;
    const { slowDisks, tuning } = this.#options;
    return Math.min(dueMs + (slowDisks?.electionDelayMs ?? 0), nowMs + tuning.campaignTimeoutMs);
  }

  get deadlineMs(): number {
    const { state } = this;
    if (state.stopped !== undefined) return Infinity;
    return Math.min(
      this.#campaignDeadlineMs,
      this.#learner.deadlineMs,
      this.#pipeline.deadlineMs,
      this.#replication.deadlineMs,
      this.#readIndexer.deadlineMs,
      this.#forwarding.deadlineMs,
      this.#lease.deadlineMs,
      state.proposer.transferUntilMs,
      this.#out.hasLazyMeta ? sharedDeadline(state.nowMs, this.#options.tuning.retryMinMs) : Infinity,
    );
  }

  take(readClock?: () => number): Effects {
    if (this.state.stopped === undefined) {
      this.#forwarding.handOver(this.#voterStatus.isBound);
      this.#pipeline.pump();
      // Answer reads before `announce`, so that a member that gets a read index is told in the same turn what is
      // chosen.
      this.#readIndexer.pump(this.#pipeline.isReady, this.#mayServeByLease(readClock));
      this.#replication.announce();
      if (this.state.proposer.transferTo !== 0) this.#leaderRole.handOver();
    }
    const effects = this.#out.take();
    assertInvariants(this.state, this.#options);
    return effects;
  }

  /**
   * Why a message is refused: it is of another incarnation of the group, or its ballot does not belong to its sender.
   */
  #refusal(from: Speaker, message: Message, historyId: number): string | undefined {
    const mine = this.state.configuration.gid;
    const isForeign = historyId !== 0 && mine !== 0 && historyId !== mine;
    if (isForeign && !isFromCertainPast(this.state.configuration, historyId, message))
      return `gid ${historyId} is not this group's ${mine}`;
    if (!OWNED.has(message.kind)) return undefined;
    const { ballot } = message as { ballot: Ballot };
    if (!isBallot(ballot)) return `${ballot} is not a valid ballot`;
    return ballotNode(ballot) === from.nodeId ? undefined : `ballot ${ballot} belongs to another node`;
  }

  /**
   * Whether this message was a vote that decided nothing, while nothing else waits, so that the driver may skip `take`.
   * The next turn handles whatever else the message says.
   */
  #isOnlyCounted(message: Message): boolean {
    if (message.kind !== 'AcceptReply' || message.verdict !== 'accepted') return false;
    const { queue, next } = this.state.proposer;
    return queue.length === 0 && !this.#isAwaited && message.chosenUpTo < next && this.#out.isEmpty;
  }

  /** Whether a transfer or a read is waiting, which any turn may advance. */
  get #isAwaited(): boolean {
    return this.state.proposer.transferTo !== 0 || this.#readIndexer.hasWaiting;
  }

  #mayServeByLease(readClock: (() => number) | undefined): boolean {
    if (readClock === undefined || this.#options.lease?.reads !== true || !this.#pipeline.isReady)
      return false;
    return this.#readIndexer.hasWaiting && this.#lease.isHeld(readClock());
  }

  // ---------------------------------------------------------------- configuration

  #audit(from: Speaker, instanceId: number, checksum: number): void {
    if (this.#auditor.compare(from.nodeId, instanceId, checksum))
      this.stop('diverged from a majority of the others');
  }

  /**
   * Applies a change of configuration in this instance, if it has one. A change takes effect as soon as it is concluded
   * (rule 4).
   */
  #concluded(instanceId: number, ballot: Ballot, value: Uint8Array): void {
    const { ports } = this.#options;
    if (!ports.changesConfiguration(value)) return;
    const { proposals } = ports.unframe(value);
    const before = this.state.configuration;
    const after = configurationAfter(before, instanceId, proposals);
    if (after !== before) this.#reconfigured(instanceId, after, ballot);
  }

  #reconfigured(instanceId: number, after: Configuration, ballot: Ballot): void {
    const removes = membersOf(this.state.configuration).some((nodeId) => !membersOf(after).includes(nodeId));
    this.state.configuration = after;
    this.state.configurationBallot = ballot;
    this.#readIndexer.configurationChanged();
    this.#acceptor.promise(ballot, '');
    const write = this.#out.meta(true);
    // Execute a removal only after it is on disk. Once a quorum has executed the removal, the removed disks may be
    // deleted, so a restart must not need them again (M5).
    if (removes) this.#out.executeAfter(write);
    this.#lease.review();
    this.#out.event({ kind: 'configuration', instanceId, configuration: after });
    this.#voterStatus.review();
  }

  /**
   * Runs after every input, and brings the roles in line with the acceptor. This node steps down, or stops following
   * its leader, if it has promised a higher ballot. A leader also steps down if it is no longer a voter.
   */
  #settle(): void {
    const { proposer, acceptor } = this.state;
    const holdsBallot = proposer.role === 'preparing' || proposer.role === 'leader';
    if (holdsBallot && acceptor.promised > proposer.ballot)
      this.#leaderRole.stepDown('promised a higher ballot');
    else if (proposer.role === 'leader' && !this.#voterStatus.mayVote)
      this.#leaderRole.stepDown('no voter any more');
    const { leader } = this.state;
    const isOutbid = acceptor.promised > leader.ballot && this.#voterStatus.mayVote;
    if (leader.nodeId !== 0 && isOutbid) this.#followerRole.leave();
    this.#followerRole.reconsider();
  }
}
