/**
 * Brings proposals to the leader. A follower forwards its proposals in a `SendNewValue`, and sends them again if they
 * may have been lost. The leader puts its own and the forwarded proposals into its queue, and keeps the proposals of
 * each node in order.
 */

import type { Ballot } from '../protocol/ballot.ts';
import { answerMs, linksOf } from '../protocol/links.ts';
import { writeMs } from '../util/bytes.ts';
import type { MessageMap, ProposalUnit, Speaker } from '../protocol/messages.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import type { Pipeline } from '../proposer/pipeline.ts';
import type { Relay } from './relay.ts';
import type { ReplicaOptions } from '../protocol/replica-api.ts';
import type { PendingProposals } from './pending-proposals.ts';
import type { ReplicaState } from '../state/state.ts';

/**
 * The most proposals in a `SendNewValue` that repeats earlier ones, unless a single unit has more. The leader can propose
 * nothing of a message until all of it has arrived, so a repeat of all pending proposals in one message would leave the
 * leader's own links idle. New proposals are not split, because their pieces could take different channels and overtake each other.
 */
const REPEAT_COUNT_MAX = 64;

export class Forwarding {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #options: ReplicaOptions;
  readonly #pending: PendingProposals;
  readonly #pipeline: Pipeline;
  readonly #relay: Relay;

  constructor(
    state: ReplicaState,
    out: EffectBuffer,
    options: ReplicaOptions,
    pending: PendingProposals,
    pipeline: Pipeline,
    relay: Relay,
  ) {
    this.#state = state;
    this.#out = out;
    this.#options = options;
    this.#pending = pending;
    this.#pipeline = pipeline;
    this.#relay = relay;
  }

  /**
   * Hands this node's pending proposals to the leader, at the end of a turn. It does nothing until the configuration
   * binds this disk. Before that, execution would skip the proposals for good, and the node's later proposals would
   * seem to come too early.
   */
  handOver(isBound: boolean): void {
    const { leader, proposer, alive, session } = this.#state;
    if (session.units.length === 0) session.retryAtMs = Infinity;
    if (leader.nodeId !== 0) this.#relay.forget();
    if (!isBound) return;
    if (proposer.role === 'leader') this.#handToSelf(proposer.ballot);
    else if (leader.nodeId !== 0 && alive.has(leader.nodeId))
      this.#handToLeader(leader.nodeId, leader.ballot);
    // Without a leader, use the relay. Pass 1, which is no valid ballot, so that these proposals are handed over again
    // to the next leader.
    else if (this.#relay.via !== 0) this.#handToLeader(this.#relay.via, 1);
  }

  /** Whether `handOver` may have something to do. */
  get isDue(): boolean {
    const { units, handedBallot, retryAtMs } = this.#state.session;
    const last = units.at(-1);
    return last === undefined ? retryAtMs !== Infinity : last.handedTo !== handedBallot;
  }

  get deadlineMs(): number {
    return this.#state.session.retryAtMs;
  }

  /**
   * Forwards all pending proposals again if the oldest has made no progress within the timeout. Only the oldest is
   * watched, since proposals are executed in order.
   */
  tick(): void {
    const { session, nowMs, proposer } = this.#state;
    const { retryMinMs, retryMaxMs } = this.#options.tuning;
    if (nowMs < session.retryAtMs) return;
    if (this.#pending.floor > session.watchedSeq) return this.#watchFor(retryMinMs);
    if (proposer.role !== 'leader') this.#pending.resendFrom(0);
    this.#watchFor(Math.min(Math.max(session.retryMs * 2, 1), retryMaxMs));
  }

  /**
   * Takes another node's proposals into the queue if this node leads, and answers if some are missing. A follower
   * relays them if they come from the node that made them. If it cannot, it answers that it does not lead.
   */
  sendNewValue(from: Speaker, message: MessageMap['SendNewValue']): void {
    const { proposer, leader } = this.#state;
    const { boot, origin = 0 } = message;
    const by = origin === 0 ? from.nodeId : origin;
    const answer = (verdict: 'gap' | 'full' | 'not-leader', expected: number): void =>
      this.#out.send(from.nodeId, {
        kind: 'SendNewValueReply',
        boot,
        verdict,
        expected,
        leader: leader.nodeId,
        ballot: leader.ballot,
        ...(origin === 0 ? {} : { origin }),
      });
    if (proposer.role !== 'leader') {
      const to = origin === 0 && message.units.length > 0 ? this.#relay.leaderFor(from.nodeId) : 0;
      if (to === 0) return answer('not-leader', 0);
      return this.#out.send(to, { kind: 'SendNewValue', ...message, origin: from.nodeId });
    }
    // Find the disk that made the proposals. For relayed proposals, trust the disk that they name, since execution
    // skips them if that disk is not bound to their node.
    const disk = origin === 0 ? from.storageId : message.units[0]?.[0]?.storageId;
    for (const unit of message.units) {
      const isTheirs = unit.every(
        ({ nodeId, storageId, boot: of }) => nodeId === by && storageId === disk && of === boot,
      );
      if (!isTheirs) return;
      const verdict = this.#pipeline.enqueue(unit, 0);
      if (verdict === 'full') return answer('full', unit[0]?.seq ?? 0);
      if (typeof verdict === 'object') {
        // Report each gap only once. Every message behind the gap is out of order too, and each report makes the node
        // send all of them again. If this report or the resent proposals are lost, the node's own retry makes up for
        // it.
        if (proposer.gapsTold.get(by) === verdict.gap) return;
        proposer.gapsTold.set(by, verdict.gap);
        return answer('gap', verdict.gap);
      }
      if (verdict !== 'taken') continue;
      proposer.gapsTold.delete(by);
      // Tell the relay at once when these proposals are chosen, because the node that made them learns the result from
      // the relay.
      if (origin !== 0) proposer.askers.add(from.nodeId);
    }
  }

  /** Handles the answer to forwarded proposals. Returns `not-leader` if the node that was followed does not lead. */
  sendNewValueReply(from: Speaker, message: MessageMap['SendNewValueReply']): 'taken' | 'not-leader' {
    const { leader, session, nowMs } = this.#state;
    const { self } = this.#options;
    const { origin = 0 } = message;
    if (origin !== 0 && origin !== self.nodeId) {
      this.#out.send(origin, { kind: 'SendNewValueReply', ...message });
      return 'taken';
    }
    if (message.boot !== self.boot) return 'taken';
    if (message.verdict === 'not-leader') this.#relay.forget(from.nodeId);
    const isAsked = leader.nodeId === 0 ? from.nodeId === this.#relay.via : from.nodeId === leader.nodeId;
    if (!isAsked) return 'taken';
    if (leader.nodeId === 0 && message.verdict === 'not-leader') this.#pending.resendFrom(0);
    if (message.verdict === 'not-leader') return 'not-leader';
    if (message.verdict === 'gap') this.#pending.resendFrom(message.expected);
    else {
      session.retryAtMs = Math.min(session.retryAtMs, nowMs + this.#options.tuning.retryMinMs);
      session.watchedSeq = Infinity;
    }
    return 'taken';
  }

  #handToSelf(ballot: Ballot): void {
    const { floor } = this.#pending;
    for (const unit of this.#pending.pendingFor(ballot)) {
      const proposals = this.#pending.proposals(unit, floor);
      const verdict = this.#pipeline.enqueue(proposals, unit.firstSeq, unit.bytes);
      if (typeof verdict === 'object') return;
      this.#pending.handed(unit, ballot);
    }
  }

  #handToLeader(nodeId: number, ballot: Ballot): void {
    const { tuning, self } = this.#options;
    let units: ProposalUnit[] = [];
    let bytes = 0;
    let count = 0;
    const { floor } = this.#pending;
    const flush = (): void => {
      if (units.length > 0) this.#out.send(nodeId, { kind: 'SendNewValue', boot: self.boot, units });
      units = [];
      bytes = 0;
      count = 0;
    };
    for (const unit of this.#pending.pendingFor(ballot)) {
      const proposals = this.#pending.proposals(unit, floor);
      const isFull = unit.sent && count + proposals.length > REPEAT_COUNT_MAX;
      if (isFull || bytes + unit.bytes > tuning.pageBytes) flush();
      units.push(proposals);
      count += proposals.length;
      bytes += unit.bytes;
      this.#pending.handed(unit, ballot);
      unit.sent = true;
    }
    if (units.length > 0) this.#watchPending();
    flush();
  }

  #watchPending(): void {
    if (this.#state.session.retryAtMs === Infinity) this.#watchFor(this.#options.tuning.retryMinMs);
  }

  /**
   * Schedules the next check whether the oldest pending proposal has made progress. The timeout allows for two round
   * trips, one to the leader and one to a quorum, and for two disk writes, one there and one here.
   */
  #watchFor(delayMs: number): void {
    const { session, nowMs } = this.#state;
    session.watchedSeq = this.#pending.floor;
    session.retryMs = delayMs;
    const waitMs = answerMs(linksOf(this.#options), delayMs, 2);
    session.retryAtMs = nowMs + waitMs + 2 * writeMs(session.units[0]?.bytes ?? 0);
  }
}
