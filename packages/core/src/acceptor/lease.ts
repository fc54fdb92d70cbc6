/**
 * The leader leases of one group (docs/internals/protocol.md, "Leases"). They build on support between nodes: a
 * time-limited promise that heartbeats renew. An epoch is an unbroken period of support.
 *
 * As a voter, this replica fortifies a leader, which means that it commits itself to that leader. As long as this node
 * supports the leader's node at the same epoch, the replica promises nothing to other nodes and accepts nothing from
 * them.
 *
 * As a leader, this replica holds the lease while a quorum has fortified it at epochs that are current and have not
 * expired. While it holds the lease, no other node gets a value chosen.
 *
 * Without a `SupportTable` there are no leases, and nothing here has any effect.
 */

import { ballotNode, type Ballot } from '../protocol/ballot.ts';
import { boundStorage, isInitial, membersOf, type Configuration } from '../protocol/configuration.ts';
import { answerMs, linksOf } from '../protocol/links.ts';
import type { MessageMap, Speaker } from '../protocol/messages.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import { mayVote, quorumSystem } from '../protocol/quorum.ts';
import type { LeaseOptions, ReplicaOptions } from '../protocol/replica-api.ts';
import type { Fortified, ReplicaState } from '../state/state.ts';

export class Lease {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #options: ReplicaOptions;

  constructor(state: ReplicaState, out: EffectBuffer, options: ReplicaOptions) {
    this.#state = state;
    this.#out = out;
    this.#options = options;
  }

  get isOn(): boolean {
    return this.#options.lease !== undefined;
  }

  // ---------------------------------------------------------------- as a voter

  /**
   * Fortifies the leader of this ballot, after this replica has accepted an `Accept` or `ProposerSendSuccess` from it.
   * Returns true if the fortification is new. A candidate is never fortified, since it has not proved that a quorum has
   * promised.
   */
  fortify(from: Speaker, ballot: Ballot): boolean {
    const { lease, acceptor } = this.#state;
    const { support } = this.#options.lease ?? {};
    if (support === undefined || from.nodeId === this.#options.self.nodeId) return false;
    if (isInitial(this.#state.configuration)) return false;
    if (ballot !== acceptor.promised || ballot === lease.released) return false;
    const epoch = support.granted(from);
    const known = lease.fortified;
    if (epoch === 0 || (known?.ballot === ballot && known.epoch === epoch)) return false;
    const { nodeId, storageId } = from;
    lease.fortified = { nodeId, storageId, ballot, epoch };
    return true;
  }

  /**
   * Whether this replica already fortifies this leader at this ballot, so that another `Accept` from it needs no new
   * fortification. Always true if leases are off.
   */
  isFortifiedBy(leader: Speaker, ballot: Ballot): boolean {
    if (!this.isOn) return true;
    const fortified = this.#present();
    return fortified !== undefined && fortified.ballot === ballot && isOf(fortified, leader);
  }

  /**
   * Sends `Fortified`, which tells the leader at which epoch this replica fortifies it. The message waits until the
   * promise of the ballot is on disk (rule 1).
   */
  answer(from: Speaker, ballot: Ballot): void {
    const fortified = this.#present();
    if (fortified?.ballot !== ballot || fortified.nodeId !== from.nodeId) return;
    const { epoch } = fortified;
    const { boot } = this.#options.self;
    this.#out.vote(from.nodeId, { kind: 'Fortified', ballot, proposer: from.storageId, boot, epoch });
  }

  /**
   * Records that the owner of the ballot no longer leads at that ballot or any lower one, and stops fortifying the
   * owner. `by` is the owner's disk, or '' if the news comes from another node.
   */
  released(ballot: Ballot, by: string): void {
    const { lease, acceptor } = this.#state;
    const { fortified } = lease;
    if (!this.isOn) return;
    const isTold = (disk: string): boolean => by === '' || disk === '' || by === disk;
    // Remember the release only if it is for exactly the promised ballot. Otherwise it could later be applied to a
    // different promise.
    if (ballot === acceptor.promised && isTold(acceptor.promisedTo)) lease.released = ballot;
    if (fortified?.nodeId !== ballotNode(ballot) || ballot < fortified.ballot) return;
    if (isTold(fortified.storageId)) lease.fortified = undefined;
  }

  /**
   * Returns the ballot for whose sake this replica must refuse the candidate, which may be this node itself. Returns 0
   * if the candidate may get a promise. The ballot is that of the fortified leader or, for a while after a start, the
   * ballot that was promised before the start.
   */
  bondAgainst(candidate: Speaker): Ballot {
    const { support } = this.#options.lease ?? {};
    if (support === undefined) return 0;
    const fortified = this.#present();
    if (fortified !== undefined) return isOf(fortified, candidate) ? 0 : fortified.ballot;
    return this.#state.nowMs < support.restartUntilMs ? this.#bondOfRestart(candidate) : 0;
  }

  /**
   * Does the work of `bondAgainst` shortly after a restart, when the node has forgotten which leader it fortified. That
   * leader can only have been the owner of the promised ballot, so all other candidates are refused. If a change of
   * configuration has raised the promise since, the owner is not known. Then every candidate is refused until the wait
   * is over.
   */
  #bondOfRestart(candidate: Speaker): Ballot {
    const { acceptor, lease } = this.#state;
    const { promised, promisedTo } = acceptor;
    if (promised === 0) return 0;
    if (promisedTo === '') return promised;
    const owner = ballotNode(promised);
    if (promised === lease.released || owner === this.#options.self.nodeId) return 0;
    return candidate.nodeId === owner && promisedTo === candidate.storageId ? 0 : promised;
  }

  /** Returns the fortified leader, unless this node's support for it has ended or moved to another epoch. */
  #present(): Fortified | undefined {
    const { fortified } = this.#state.lease;
    const { support } = this.#options.lease ?? {};
    if (fortified === undefined || support?.granted(fortified) !== fortified.epoch) return undefined;
    return fortified;
  }

  // ---------------------------------------------------------------- as a leader

  /** Resets the leader's lease state. Call this when the node begins to lead at a new ballot. */
  lead(): void {
    const { lease, nowMs, proposer } = this.#state;
    if (!this.isOn) return;
    lease.fortifiers.clear();
    lease.declined.clear();
    lease.unreleased = proposer.ballot;
    lease.releasing = undefined;
    lease.confirmedMs = nowMs;
    lease.probed.clear();
    lease.withoutSinceMs = nowMs;
  }

  fortifiedBy(from: Speaker, message: MessageMap['Fortified']): void {
    const { proposer, lease } = this.#state;
    if (proposer.role !== 'leader' || message.ballot !== proposer.ballot) return;
    if (message.proposer !== this.#options.self.storageId) return;
    const { boot, epoch } = message;
    lease.fortifiers.set(from.nodeId, { storageId: from.storageId, boot, epoch });
    this.review();
  }

  /**
   * Whether this node holds the lease, at a reading of the clock taken just now. It needs a quorum of the present
   * configuration, and of one that is proposed and not concluded yet.
   */
  isHeld(readingMs: number): boolean {
    const { proposer, acceptor, configuration } = this.#state;
    const { self, lease: options } = this.#options;
    if (options === undefined || proposer.role !== 'leader' || isInitial(configuration)) return false;
    if (acceptor.promised !== proposer.ballot || this.#state.stopped !== undefined) return false;
    // There is no lease until all recovered values are proposed again. One of them may hold a change of configuration
    // that was already chosen, and the lease would need a quorum of that configuration, too.
    if (proposer.next <= proposer.recoveredUpTo) return false;
    if (!mayVote(configuration, self)) return false;
    return this.#configurations().every((each) => this.#isQuorum(each, options, readingMs));
  }

  /** Whether this leader and the members that fortified it are a quorum of this configuration (`fortifiersCover`). */
  covers(configuration: Configuration, readingMs: number): boolean {
    const { lease: options } = this.#options;
    if (options === undefined || this.#state.proposer.role !== 'leader') return false;
    return this.#isQuorum(configuration, options, readingMs);
  }

  #isQuorum(configuration: Configuration, options: LeaseOptions, readingMs: number): boolean {
    const { self } = this.#options;
    const counted = new Set<number>();
    if (mayVote(configuration, self)) counted.add(self.nodeId);
    for (const [nodeId, { storageId }] of this.#state.lease.fortifiers) {
      if (!mayVote(configuration, { nodeId, storageId })) continue;
      if (this.#countsUntil(nodeId, options) > readingMs) counted.add(nodeId);
    }
    return quorumSystem(configuration).isQuorum(counted);
  }

  /**
   * Returns until when a member that has fortified this leader counts towards the lease. It does not count at all
   * unless its `Fortified` names the current epoch of its support.
   */
  #countsUntil(nodeId: number, { support, capMs }: LeaseOptions): number {
    const answered = this.#state.lease.fortifiers.get(nodeId);
    const held = support.held(nodeId);
    if (answered === undefined || held === undefined) return -Infinity;
    const isPresent =
      answered.storageId === held.storageId && answered.boot === held.boot && answered.epoch === held.epoch;
    return isPresent ? Math.min(held.untilMs, held.sentMs + capMs) : -Infinity;
  }

  /**
   * Whether the leader still waits for a `Fortified` from this member: the member supports this node, but has not
   * fortified it at the current epoch.
   */
  isAwaited(nodeId: number): boolean {
    const { configuration, lease } = this.#state;
    const { lease: options } = this.#options;
    const held = options?.support.held(nodeId);
    if (options === undefined || held === undefined) return false;
    if (boundStorage(configuration, nodeId) !== held.storageId) return false;
    if (lease.declined.has(nodeId) && !mayVote(configuration, { nodeId, storageId: held.storageId }))
      return false;
    return held.untilMs > this.#state.nowMs && this.#countsUntil(nodeId, options) === -Infinity;
  }

  /**
   * Records that a member has promised a higher ballot, and so cannot fortify this leader. If the member is a learner,
   * the leader stops waiting for its `Fortified`, since no leader raises its ballot because of a learner.
   */
  heardPromise(from: Speaker, promised: Ballot): void {
    const { lease, proposer } = this.#state;
    if (this.isOn && promised > proposer.ballot) lease.declined.add(from.nodeId);
  }

  /**
   * Checks whether this leader holds the lease, and records since when the lease is missing. Call this after a change
   * of anything that the lease depends on.
   */
  review(): void {
    const { proposer, lease, nowMs } = this.#state;
    if (!this.isOn || proposer.role !== 'leader') return;
    if (this.isHeld(nowMs)) lease.withoutSinceMs = Infinity;
    else if (lease.withoutSinceMs === Infinity) lease.withoutSinceMs = nowMs;
  }

  /** Records that a quorum has just confirmed this leader's ballot, for example by accepting a value. */
  confirmed(): void {
    if (this.isOn) this.#state.lease.confirmedMs = this.#state.nowMs;
  }

  /** Handles an answer to `#probe`. */
  probeAnswered(from: Speaker, message: MessageMap['ConfirmLeaderReply']): void {
    const { lease, proposer } = this.#state;
    if (message.round !== 0 || message.ballot !== proposer.ballot || message.promised > message.ballot)
      return;
    if (proposer.role !== 'leader' || message.proposer !== this.#options.self.storageId) return;
    if (!this.#configurations().some((configuration) => mayVote(configuration, from))) return;
    lease.probed.add(from.nodeId);
    const isQuorum = this.#configurations().every((each) => quorumSystem(each).isQuorum(lease.probed));
    if (isQuorum) lease.confirmedMs = Math.max(lease.confirmedMs, lease.probedMs);
  }

  /**
   * Whether this leader must step down, because it has had neither the lease nor a quorum that confirmed its ballot for
   * a whole duration of support. Followers may be bound to it although it cannot lead. Halfway through that time, this
   * method asks the members to confirm the ballot. It asks sooner if their answers could otherwise not be back in time.
   */
  isForlorn(): boolean {
    const { lease, proposer, nowMs } = this.#state;
    const { support } = this.#options.lease ?? {};
    if (support === undefined || proposer.role !== 'leader' || nowMs < this.#forlornMs(support.durationMs)) {
      return false;
    }
    this.review();
    if (lease.withoutSinceMs === Infinity) return false;
    if (this.#areAnswersQueued) this.confirmed();
    const sinceMs = Math.max(lease.withoutSinceMs, lease.confirmedMs);
    if (nowMs >= sinceMs + support.durationMs) return true;
    if (nowMs >= sinceMs + this.#askAfterMs(support.durationMs) && lease.probedMs <= sinceMs) this.#probe();
    return false;
  }

  /**
   * Whether the members behind congested links would be a quorum with this leader, so that congestion explains the
   * missing answers. The leader then stays, since a new leader would only send the same values again.
   */
  get #areAnswersQueued(): boolean {
    const congested = this.#others().filter((nodeId) => linksOf(this.#options).isCongested(nodeId));
    const voters = new Set([this.#options.self.nodeId, ...congested]);
    return (
      congested.length > 0 && this.#configurations().every((each) => quorumSystem(each).isQuorum(voters))
    );
  }

  #probe(): void {
    const { lease, proposer, nowMs } = this.#state;
    const { self } = this.#options;
    lease.probedMs = nowMs;
    lease.probed.clear();
    lease.probed.add(self.nodeId);
    const { ballot } = proposer;
    for (const nodeId of this.#others()) this.#out.send(nodeId, { kind: 'ConfirmLeader', ballot, round: 0 });
  }

  #forlornMs(durationMs: number): number {
    const { lease, proposer } = this.#state;
    if (proposer.role !== 'leader' || lease.withoutSinceMs === Infinity) return Infinity;
    const sinceMs = Math.max(lease.withoutSinceMs, lease.confirmedMs);
    return sinceMs + (lease.probedMs <= sinceMs ? this.#askAfterMs(durationMs) : durationMs);
  }

  #askAfterMs(durationMs: number): number {
    return Math.max(durationMs / 8, durationMs - answerMs(linksOf(this.#options), durationMs / 2));
  }

  // ---------------------------------------------------------------- release

  /**
   * Releases the ballot at which this node led, for good: the node serves no more reads at this ballot, and needs a new
   * ballot to lead again. Returns the ballot, or undefined if there is nothing to release.
   *
   * `Release` is sent at once, unless the node has handed over to a `successor`. It is repeated until all members have
   * acknowledged it, even after another node has begun to lead. A member that cannot reach the new leader hears nothing
   * else, and would follow this node for ever.
   */
  release(successor = 0): Ballot | undefined {
    const { lease, nowMs } = this.#state;
    const ballot = lease.unreleased;
    if (!this.isOn || ballot === 0) return undefined;
    lease.unreleased = 0;
    this.released(ballot, '');
    lease.fortifiers.clear();
    lease.withoutSinceMs = Infinity;
    const retryMs = this.#options.tuning.retryMinMs;
    lease.releasing = { ballot, waiting: new Set(this.#others()), retryAtMs: nowMs + retryMs, retryMs };
    // After a handover, do not send `Release` yet: a member that got it might campaign before the successor's `Prepare`
    // arrives. The successor tells the members itself, with `ReleasedTo`.
    if (successor !== 0) return ballot;
    for (const nodeId of lease.releasing.waiting) this.#out.send(nodeId, { kind: 'Release', ballot });
    return ballot;
  }

  releaseReply(from: Speaker, ballot: Ballot): void {
    const { lease } = this.#state;
    if (lease.releasing?.ballot !== ballot) return;
    lease.releasing.waiting.delete(from.nodeId);
    if (lease.releasing.waiting.size === 0) lease.releasing = undefined;
  }

  /**
   * Resumes sending `Release` to a member that was down. The member may have seen this node as up all the time, and may
   * still follow it.
   */
  peerUp(nodeId: number): void {
    const { lease, nowMs } = this.#state;
    const { releasing } = lease;
    if (releasing?.waiting.has(nodeId) !== true) return;
    releasing.retryAtMs = Math.min(releasing.retryAtMs, nowMs + this.#options.tuning.retryMinMs);
  }

  /**
   * Whether this node has led at this ballot and has not released it. A leader keeps its old ballot in this way while
   * it moves directly to a higher ballot.
   */
  isKept(ballot: Ballot): boolean {
    return this.#state.lease.unreleased === ballot;
  }

  tick(): void {
    const { lease, nowMs } = this.#state;
    const { releasing } = lease;
    if (releasing === undefined || nowMs < releasing.retryAtMs) return;
    releasing.retryMs = Math.min(releasing.retryMs * 2, this.#options.tuning.retryMaxMs);
    releasing.retryAtMs = this.repeatRelease() ? nowMs + releasing.retryMs : Infinity;
  }

  /**
   * Sends `Release` to the members that have not acknowledged it, and returns whether there are any. Once another node
   * has led at a higher ballot, only live members count, so that a dead or removed member does not keep an idle group
   * sending.
   */
  repeatRelease(): boolean {
    const { lease, leader, alive } = this.#state;
    if (lease.releasing === undefined) return false;
    const { ballot, waiting } = lease.releasing;
    const untold =
      leader.ballot > ballot
        ? this.#others().filter((nodeId) => waiting.has(nodeId) && alive.has(nodeId))
        : [...waiting];
    for (const nodeId of untold) this.#out.send(nodeId, { kind: 'Release', ballot });
    return untold.length > 0;
  }

  get deadlineMs(): number {
    const { support } = this.#options.lease ?? {};
    if (support === undefined) return Infinity;
    return Math.min(this.#state.lease.releasing?.retryAtMs ?? Infinity, this.#forlornMs(support.durationMs));
  }

  #others(): number[] {
    const all = this.#configurations().flatMap((configuration) => membersOf(configuration));
    return [...new Set(all)].filter((nodeId) => nodeId !== this.#options.self.nodeId);
  }

  /** Returns the present configuration and, if a change is in flight, the configuration that the change proposes. */
  #configurations(): Configuration[] {
    const { configuration, proposer } = this.#state;
    return proposer.proposed === undefined ? [configuration] : [configuration, proposer.proposed];
  }
}

const isOf = (fortified: Fortified, { nodeId, storageId }: Speaker): boolean =>
  fortified.nodeId === nodeId && fortified.storageId === storageId;
