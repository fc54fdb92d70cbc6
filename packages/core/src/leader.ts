/**
 * How this replica becomes leader, keeps leading, hands over and steps down. It acts on the outcome of phase 1, on the
 * answers of followers, and on promises above its own ballot.
 */

import { ballotNode, type Ballot } from './protocol/ballot.ts';
import { boundStorage, hasReadmitted } from './protocol/configuration.ts';
import type { Follower } from './follower.ts';
import type { Learner } from './learner/learner.ts';
import type { Lease } from './acceptor/lease.ts';
import type { Speaker } from './protocol/messages.ts';
import type { EffectBuffer } from './state/effect-buffer.ts';
import type { Pipeline } from './proposer/pipeline.ts';
import type { Phase1Outcome, Proposer } from './proposer/proposer.ts';
import { mayVote } from './protocol/quorum.ts';
import type { ReadIndexer } from './requests/read-index.ts';
import { resetProposer, type ReplicaState } from './state/state.ts';
import type { Replication } from './proposer/replication.ts';
import type { VoterStatus } from './acceptor/voter-status.ts';

export interface LeaderParts {
  readonly self: Speaker;
  /** How long a transfer may take, ms. */
  readonly transferMs: number;
  readonly followerRole: Follower;
  readonly learner: Learner;
  readonly lease: Lease;
  readonly pipeline: Pipeline;
  readonly proposer: Proposer;
  readonly readIndexer: ReadIndexer;
  readonly replication: Replication;
  readonly voterStatus: VoterStatus;
  readonly audit: (from: Speaker, instanceId: number, checksum: number) => void;
  readonly campaign: () => void;
}

export class Leader {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #parts: LeaderParts;

  constructor(state: ReplicaState, out: EffectBuffer, parts: LeaderParts) {
    this.#state = state;
    this.#out = out;
    this.#parts = parts;
  }

  phase1(from: Speaker, chosenUpTo: number, outcome: Phase1Outcome): void {
    if (outcome === 'behind') {
      // Step down to catch up, but only if the node that is ahead is up. Nothing can be learned from a node that is
      // down, for example because its disk hangs, and the other voters may still be a quorum.
      if (this.#state.alive.has(from.nodeId)) this.stepDown('behind: must learn first');
      this.#parts.learner.hear(from.nodeId, chosenUpTo);
    } else if (outcome === 'outbid') {
      this.stepDown('refused');
    }
  }

  promised(): void {
    if (this.#state.proposer.role === 'leader') {
      this.#parts.pipeline.resume();
      return;
    }
    this.#parts.pipeline.lead();
    this.#parts.lease.lead();
    this.#parts.followerRole.follow(this.#parts.self, this.#state.proposer.ballot);
  }

  isMyReign(message: { readonly ballot: Ballot; readonly proposer: string }): boolean {
    const { proposer } = this.#state;
    return (
      proposer.role === 'leader' &&
      message.ballot === proposer.ballot &&
      message.proposer === this.#parts.self.storageId
    );
  }

  /**
   * Handles the fields that every reply of a follower has: records how far its log is chosen, and compares its
   * checksum.
   */
  hearFollower(
    from: Speaker,
    message: { readonly verdict?: string; readonly chosenUpTo: number; readonly checksum: number },
  ): void {
    this.#parts.replication.acknowledged(from.nodeId, message.chosenUpTo);
    // Learn from the follower only if it knows of values that were chosen at another ballot, such as those beyond the
    // last proposal. The instances that are still in flight here will be concluded shortly anyway.
    const { chosenUpTo } = message;
    if (message.verdict === 'chosen' || chosenUpTo >= this.#state.proposer.next) {
      this.#parts.learner.hear(from.nodeId, chosenUpTo);
    }
    this.#parts.audit(from, chosenUpTo, message.checksum);
  }

  /**
   * Reacts to a voter that has promised a higher ballot. If this leader holds the lease, no other node can become
   * leader. So it moves to an even higher ballot at once, and its followers stay bound to it meanwhile. Without the
   * lease, it steps down, and finds out by a dry run whether to lead again.
   */
  outbid(from: Speaker, promised: Ballot): void {
    const { proposer, configuration, nowMs } = this.#state;
    this.#parts.proposer.hearBallot(promised);
    if (proposer.role !== 'leader' || promised <= proposer.ballot || !mayVote(configuration, from)) return;
    if (this.#parts.lease.isHeld(nowMs)) return this.#raise('raises its ballot above the promise of a voter');
    this.stepDown('a voter promised a higher ballot');
    // Campaign again at once, unless the owner of the higher ballot is alive and has a lower id. Two nodes that are
    // both needed for a quorum could go on outbidding each other, so the one with the higher id waits for a regular
    // election.
    const owner = ballotNode(promised);
    if (!this.#state.alive.has(owner) || owner > this.#parts.self.nodeId) this.#parts.campaign();
  }

  /**
   * Starts phase 1 at a higher ballot, without releasing the current ballot. The new ballot counts as the same term of
   * office (`reign`) only if this node holds the lease, since nothing else proves that no other node has led in
   * between.
   */
  #raise(reason: string): void {
    const { proposer, nowMs } = this.#state;
    const first = proposer.reign === 0 ? proposer.ballot : proposer.reign;
    const reign = this.#parts.lease.isHeld(nowMs) ? first : 0;
    this.#leadNoMore(reason, () => {});
    this.#parts.proposer.prepare();
    proposer.reign = reign;
  }

  /** Concludes what a quorum has accepted, in order (rule 4). */
  conclude(): void {
    for (;;) {
      const next = this.#parts.pipeline.nextChosen();
      if (next === undefined) return;
      const before = this.#state.configuration;
      this.#parts.lease.confirmed();
      this.#parts.learner.conclude(this.#state.proposer.ballot, next.value);
      this.#parts.pipeline.landed(next.instanceId);
      if (this.#state.proposer.role === 'leader' && next.instanceId === this.#state.configuration.version) {
        // Move to a higher ballot if the change has readmitted a disk. A replica that was since deleted from that disk
        // may have promised and fortified the current ballot, and that must not count (M8).
        if (hasReadmitted(before, this.#state.configuration))
          return this.#raise('raises its ballot for a disk that returns');
        if (this.#parts.proposer.regather()) this.#parts.pipeline.resume();
      }
    }
  }

  /**
   * Makes this node a follower, and releases its ballot. `successor` is the node that was told to take over, if any.
   * The successor then tells the other members of the release.
   */
  stepDown(reason: string, successor = 0): void {
    const { proposer, alive } = this.#state;
    const { ballot, role } = proposer;
    const release = (): void => {
      if (this.#parts.lease.isOn) this.#parts.lease.release(successor);
      else if (role === 'leader')
        for (const nodeId of alive) this.#out.send(nodeId, { kind: 'Release', ballot });
    };
    if (role === 'leader') return this.#leadNoMore(reason, release);
    resetProposer(proposer);
    release();
  }

  /** Ends this node's leadership at its current ballot. The callback `release` is the place to tell the other nodes. */
  #leadNoMore(reason: string, release: () => void): void {
    const { proposer, lease } = this.#state;
    const { ballot } = proposer;
    resetProposer(proposer);
    lease.fortifiers.clear();
    this.#out.event({ kind: 'steppedDown', ballot, reason });
    release();
    this.#parts.readIndexer.steppedDown();
    this.#parts.followerRole.ended(ballot);
  }

  /** Begins a transfer of leadership to this node id. `handOver` completes it. See `ReplicaInputs.transfer`. */
  transfer(nodeId: number): boolean {
    const { proposer, configuration, alive, nowMs } = this.#state;
    const { pipeline, self, transferMs } = this.#parts;
    const successor = { nodeId, storageId: boundStorage(configuration, nodeId) };
    if (!pipeline.isReady || nodeId === self.nodeId) return false;
    if (!mayVote(configuration, successor) || !alive.has(nodeId)) return false;
    proposer.transferTo = nodeId;
    proposer.transferUntilMs = nowMs + transferMs;
    return true;
  }

  /**
   * Lets the successor lead, and steps down, once the window is drained and the successor knows everything that is
   * chosen.
   */
  handOver(): void {
    const { proposer, alive, learner, lease, nowMs } = this.#state;
    const { transferTo: to, ballot } = proposer;
    if (!alive.has(to)) return this.keepLeading();
    if (!this.#parts.replication.isDrainedFor(to)) return;
    this.#out.send(to, { kind: 'Transfer', ballot, chosenUpTo: learner.chosenUpTo });
    // Do not campaign for a while. Otherwise this node would be the first to campaign, and would outbid the successor,
    // which must write its own promise to disk before anybody hears of its ballot.
    lease.notStandingUntilMs = Math.max(lease.notStandingUntilMs, nowMs + this.#parts.transferMs);
    this.stepDown(`hands over to ${to}`, to);
  }

  keepLeading(): void {
    const { proposer } = this.#state;
    proposer.transferTo = 0;
    proposer.transferUntilMs = Infinity;
  }

  /**
   * Takes over from a leader that has handed over to this node and released its ballot, `token`. Starts phase 1 without
   * a dry run, if this replica is able to lead.
   */
  succeed(token: Ballot, chosenUpTo: number): void {
    const { proposer, acceptor, learner } = this.#state;
    const isFree = proposer.role === 'follower' || proposer.role === 'dry-run';
    if (
      !isFree ||
      !this.#parts.voterStatus.mayVote ||
      acceptor.promised > token ||
      learner.chosenUpTo < chosenUpTo
    )
      return;
    if (this.#parts.lease.bondAgainst(this.#parts.self) === 0) this.#parts.proposer.prepare(token);
  }
}
