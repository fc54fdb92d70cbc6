/**
 * What a leader sends to the members, and when: proposed values, what is chosen, and repetitions of what was not
 * answered. The pipeline decides what is proposed; thrifty.ts decides which voters receive it later.
 */

import { writeMs } from '../util/bytes.ts';
import { memberOf, membersOf, votersOf } from '../protocol/configuration.ts';
import { answerMs, linksOf } from '../protocol/links.ts';
import { appended } from '../util/lists.ts';
import type { InstanceValue, MessageOf } from '../protocol/messages.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import type { ReplicaOptions } from '../protocol/replica-api.ts';
import { sharedDeadline } from '../util/aligned-deadline.ts';
import type { Flight, ReplicaState, Told } from '../state/state.ts';
import { Thrifty } from './thrifty.ts';

export interface ReplicationHooks {
  /**
   * Whether the leader still waits for this member's `Fortified`. If so, it keeps telling the member who leads
   * (acceptor/lease.ts).
   */
  isAwaited?(nodeId: number): boolean;
}

const NOT_TOLD: Told = { sent: 0, acked: 0 };
/**
 * With more bytes than this in flight, an `Accept` may take long on a slow link, so a member that has not heard of this
 * leader is first sent the ballot alone.
 */
const SMALL_BYTES_MAX = 16 * 1024;

export class Replication {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #options: ReplicaOptions;
  readonly #hooks: ReplicationHooks;
  readonly #thrifty: Thrifty;

  constructor(state: ReplicaState, out: EffectBuffer, options: ReplicaOptions, hooks: ReplicationHooks = {}) {
    this.#state = state;
    this.#out = out;
    this.#options = options;
    this.#hooks = hooks;
    this.#thrifty = new Thrifty(state, options);
  }

  lead(): void {
    this.#began();
    this.#thrifty.lead();
  }

  /**
   * Builds the `Accept` for newly proposed values, and returns it with the live voters to which the caller must send
   * it. This class itself serves the deferred voters, either later, or now together with the instances that were held
   * back from them.
   */
  propose(entries: readonly InstanceValue[]): { message: MessageOf<'Accept'>; to: readonly number[] } {
    const { configuration, alive, proposer } = this.#state;
    if (proposer.inflight.size === entries.length) this.#began();
    const message = this.#accept(entries);
    const toTrailing = this.#thrifty.defer(entries) ? undefined : this.#withOwed(message);
    let to: number[] = [];
    for (const nodeId of votersOf(configuration)) {
      if (nodeId === this.#options.self.nodeId || !alive.has(nodeId)) continue;
      if (proposer.inflightBytes > SMALL_BYTES_MAX && !proposer.announced.has(nodeId))
        this.#sendBallot(nodeId);
      const theirs = this.#thrifty.has(nodeId) ? toTrailing : message;
      if (theirs === undefined) continue;
      if (theirs === message) to = appended(to, nodeId);
      else this.#out.send(nodeId, theirs);
      this.#markAnnounced(nodeId);
    }
    return { message, to };
  }

  /** Handles a voter's acceptance of an instance in flight, which may change which voters are deferred. */
  accepted(nodeId: number, flight: Flight): void {
    if (this.#thrifty.accepted(nodeId, flight)) this.regroup();
  }

  /**
   * Recomputes which voters are deferred. Call this when the configuration, the set of live nodes, or the ranking of
   * the voters has changed. It first sends the instances that were held back, so that a voter that is needed from now
   * on lacks nothing.
   */
  regroup(): void {
    this.#sendOwed();
    this.#thrifty.regroup();
  }

  /**
   * Resets the retransmission timer, and updates the usual time for a decision. Call this when an instance was chosen.
   */
  progressed(): void {
    this.#thrifty.chose();
    this.#repeatIn(this.#options.tuning.retryMinMs);
  }

  /**
   * Tells members what is chosen. Members that wait for it are told at once. The others are told within
   * `announceDelayMs`, since under load the next `Accept` tells them at no cost. Deferred voters that are owed an
   * `Accept` learn it from that message.
   */
  announce(): void {
    const { proposer, learner, configuration, nowMs } = this.#state;
    if (proposer.role !== 'leader') return;
    if (this.#thrifty.isDue) this.#sendOwed();
    const isDue = this.#options.tuning.announceDelayMs === 0 || nowMs >= proposer.announceAtMs;
    let isBehind = false;
    for (const nodeId of membersOf(configuration)) {
      if (nodeId === this.#options.self.nodeId || !this.#state.alive.has(nodeId)) continue;
      const known = proposer.announced.get(nodeId);
      if (known !== undefined && known.sent >= learner.chosenUpTo) continue;
      if (this.#thrifty.owes && this.#thrifty.has(nodeId)) continue;
      const waits = proposer.askers.has(nodeId) || proposer.transferTo === nodeId;
      if (known === undefined || isDue || waits) this.#sendSuccess(nodeId);
      else isBehind = true;
    }
    if (!isBehind) proposer.announceAtMs = Infinity;
    else if (proposer.announceAtMs === Infinity)
      proposer.announceAtMs = sharedDeadline(nowMs, this.#options.tuning.announceDelayMs);
  }

  /**
   * A cheaper form of `announce`, for use right after `propose`. The `Accept` tells the voters what is chosen, either
   * now or when the deferred voters get it. So a full `announce` is only needed if the group has learners, or if a
   * member waits for the news.
   */
  announceWithProposal(): void {
    const { proposer, configuration } = this.#state;
    const hasLearners = membersOf(configuration).length > votersOf(configuration).length;
    if (hasLearners || proposer.askers.size > 0) this.announce();
    else proposer.announceAtMs = Infinity;
  }

  /**
   * Reacts to a member's `AskForLearn`.
   *
   * If the member lacks nothing, it asks because it follows no leader, so the leader tells it who leads. The member may
   * have seen this node as down without this node noticing, or it may not have known this node's new disk yet.
   *
   * If the member is a voter, it may lack only the instances that were held back from it, or the news that instances
   * which it has accepted are chosen. So the leader sends those first.
   */
  asked(nodeId: number, from: number): void {
    const { proposer, learner, configuration } = this.#state;
    if (proposer.role === 'leader' && from > learner.chosenUpTo) return this.greet(nodeId);
    const known = proposer.announced.get(nodeId);
    if (known === undefined || known.sent >= learner.chosenUpTo) return;
    if (!votersOf(configuration).includes(nodeId)) return;
    proposer.askers.add(nodeId);
    this.announce();
  }

  acknowledged(nodeId: number, chosenUpTo: number): void {
    const told = this.#announcedTo(nodeId);
    told.acked = Math.max(told.acked, chosenUpTo);
  }

  /**
   * Tells a member who leads, until it acknowledges that again, and repeats what it has not accepted. Used when a link
   * comes up, and when a member has lost its leader.
   */
  greet(nodeId: number): void {
    if (memberOf(this.#state.configuration, nodeId) === undefined) return;
    this.#state.proposer.announced.delete(nodeId);
    if (linksOf(this.#options).isSending(nodeId, 'Accept')) this.#sendBallot(nodeId);
    this.#sendSuccess(nodeId);
    this.#repeatAccepts(nodeId);
  }

  tick(): void {
    const { proposer, nowMs, alive } = this.#state;
    if (proposer.role !== 'leader' || nowMs < proposer.retryAtMs) return;
    for (const nodeId of membersOf(this.#state.configuration)) {
      if (nodeId === this.#options.self.nodeId || !alive.has(nodeId)) continue;
      this.#repeatAccepts(nodeId);
      if (!this.#isTold(nodeId)) this.#sendSuccess(nodeId);
    }
    this.#repeatIn(Math.min(proposer.retryMs * 2, this.#options.tuning.retryMaxMs));
  }

  get deadlineMs(): number {
    const { proposer } = this.#state;
    if (proposer.role !== 'leader' || this.#isQuiet()) return Infinity;
    return Math.min(proposer.retryAtMs, proposer.announceAtMs, this.#thrifty.deadlineMs);
  }

  /**
   * Whether this member has acknowledged all chosen instances, except for at most three windows. A healthy member can
   * lag that far: one window may be held back from it, one may be on its way to it, and one was still in flight when
   * that message was sent.
   */
  isCaughtUp(nodeId: number): boolean {
    const { windowInstances } = this.#options.tuning;
    return this.#announced(nodeId).acked + 3 * windowInstances >= this.#state.learner.chosenUpTo;
  }

  /** Whether nothing is in flight and this member knows everything that is chosen. */
  isDrainedFor(nodeId: number): boolean {
    const { proposer, learner } = this.#state;
    if (proposer.inflight.size > 0 || proposer.regathering) return false;
    return this.#announced(nodeId).acked >= learner.chosenUpTo;
  }

  /**
   * Restarts the timers when a proposal enters an empty window. The retransmission interval starts again from its
   * minimum.
   */
  #began(): void {
    this.#thrifty.began();
    this.#repeatIn(this.#options.tuning.retryMinMs);
  }

  #repeatIn(delayMs: number): void {
    const { proposer, nowMs } = this.#state;
    proposer.retryMs = delayMs;
    proposer.retryAtMs = nowMs + answerMs(linksOf(this.#options), delayMs) + writeMs(proposer.inflightBytes);
  }

  #isQuiet(): boolean {
    const { proposer, alive } = this.#state;
    if (proposer.inflight.size > 0 || proposer.regathering || this.#thrifty.owes) return false;
    return membersOf(this.#state.configuration).every(
      (nodeId) => nodeId === this.#options.self.nodeId || !alive.has(nodeId) || this.#isTold(nodeId),
    );
  }

  #isTold(nodeId: number): boolean {
    if (this.#announced(nodeId).acked < this.#state.learner.chosenUpTo) return false;
    return this.#hooks.isAwaited?.(nodeId) !== true;
  }

  #announced(nodeId: number): Readonly<Told> {
    return this.#state.proposer.announced.get(nodeId) ?? NOT_TOLD;
  }

  /** Returns the mutable record of what this member was told, and creates the record if it is missing. */
  #announcedTo(nodeId: number): Told {
    const { announced } = this.#state.proposer;
    let told = announced.get(nodeId);
    if (told === undefined) announced.set(nodeId, (told = { sent: 0, acked: 0 }));
    return told;
  }

  #repeatAccepts(nodeId: number): void {
    const { proposer } = this.#state;
    if (!votersOf(this.#state.configuration).includes(nodeId)) return;
    const entries: InstanceValue[] = [];
    for (const [instanceId, flight] of proposer.inflight) {
      if (!flight.acks.has(nodeId)) entries.push({ instanceId, value: flight.value });
    }
    if (entries.length > 0) this.#sendAccept(nodeId, this.#accept(entries));
  }

  /** Sends the instances that were held back to all live deferred voters, in one `Accept`. */
  #sendOwed(): void {
    if (!this.#thrifty.owes) return;
    const message = this.#accept(this.#thrifty.take());
    for (const nodeId of this.#state.proposer.trailing.voters) {
      if (this.#state.alive.has(nodeId)) this.#sendAccept(nodeId, message);
    }
  }

  /**
   * Returns the `Accept` for the deferred voters: the instances that were held back, followed by those of `message`. If
   * none were held back, it returns `message` itself, so that the message is encoded only once.
   */
  #withOwed(message: MessageOf<'Accept'>): MessageOf<'Accept'> {
    const owed = this.#thrifty.take();
    return owed.length === 0 ? message : { ...message, entries: [...owed, ...message.entries] };
  }

  #sendAccept(nodeId: number, message: MessageOf<'Accept'>): void {
    this.#out.send(nodeId, message);
    this.#markAnnounced(nodeId);
  }

  #accept(entries: readonly InstanceValue[]): MessageOf<'Accept'> {
    const { chosenUpTo, checksum } = this.#state.learner;
    return { kind: 'Accept', ballot: this.#state.proposer.ballot, entries, chosenUpTo, checksum };
  }

  /**
   * Sends `ProposerSendSuccess` to a member. A deferred voter first gets the instances that were held back, since it
   * would otherwise ask to learn them.
   */
  #sendSuccess(nodeId: number): void {
    if (this.#thrifty.has(nodeId)) this.#sendOwed();
    const { chosenUpTo, checksum } = this.#state.learner;
    const { ballot } = this.#state.proposer;
    this.#out.send(nodeId, { kind: 'ProposerSendSuccess', ballot, chosenUpTo, checksum });
    this.#markAnnounced(nodeId);
  }

  /**
   * Sends a `ProposerSendSuccess` that only says who leads, with `chosenUpTo` 0, so that it may overtake large values.
   * A message that says what is chosen must queue behind the values that are under way. While it waited, the member
   * would campaign, and would not fortify this leader.
   */
  #sendBallot(nodeId: number): void {
    const { ballot } = this.#state.proposer;
    this.#out.send(nodeId, { kind: 'ProposerSendSuccess', ballot, chosenUpTo: 0, checksum: 0 });
  }

  #markAnnounced(nodeId: number): void {
    this.#state.proposer.askers.delete(nodeId);
    this.#announcedTo(nodeId).sent = this.#state.learner.chosenUpTo;
  }
}
