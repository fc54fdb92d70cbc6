/**
 * The fast path of a group with a stable leader. In one steady-state *step*, the leader proposes the next instance, a
 * follower accepts it, and the leader counts the vote. A node takes this step for many groups at once, with one message
 * in each direction (packages/engine/src/driver/coalescing.ts).
 *
 * Each method does exactly what the replica's general code would do with the same proposals, `Accept` or `AcceptReply`
 * (steady-state.long.test.ts compares the two). If anything else is under way in the group, the method returns
 * undefined, and the general code handles the input. So this file does not repeat any rule of the protocol. It only
 * recognizes when the step is all that there is to do.
 */

import type { Acceptor } from './acceptor/acceptor.ts';
import type { VoterStatus } from './acceptor/voter-status.ts';
import type { Ballot } from './protocol/ballot.ts';
import type { NextInstance, Vote } from './protocol/coalesced-messages.ts';
import type { Effects } from './protocol/effects.ts';
import type { Forwarding } from './requests/forwarding.ts';
import { assertInvariants } from './state/invariants.ts';
import { NONE } from './util/lists.ts';
import type { Leader } from './leader.ts';
import type { Learner } from './learner/learner.ts';
import type { Lease } from './acceptor/lease.ts';
import type { Speaker } from './protocol/messages.ts';
import type { EffectBuffer } from './state/effect-buffer.ts';
import type { Batched, Pipeline } from './proposer/pipeline.ts';
import { mayVote } from './protocol/quorum.ts';
import type { ReadIndexer } from './requests/read-index.ts';
import type { Proposed, ReplicaOptions, ReplicaSteps } from './protocol/replica-api.ts';
import type { ReplicaState } from './state/state.ts';
import type { PendingProposals } from './requests/pending-proposals.ts';
import { sharedDeadline } from './util/aligned-deadline.ts';
import type { Replication } from './proposer/replication.ts';

/** The empty effects that `count` returns when a vote decides nothing. */
export const NO_EFFECTS: Effects = {
  write: undefined,
  sends: NONE,
  chosen: NONE,
  chosenAfter: 0,
  loads: NONE,
  reads: NONE,
  events: NONE,
};

export interface SteadyStateParts {
  readonly acceptor: Acceptor;
  readonly forwarding: Forwarding;
  readonly leaderRole: Leader;
  readonly learner: Learner;
  readonly lease: Lease;
  readonly pipeline: Pipeline;
  readonly readIndexer: ReadIndexer;
  readonly pending: PendingProposals;
  readonly replication: Replication;
  readonly voterStatus: VoterStatus;
}

export class SteadyState implements ReplicaSteps {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #options: ReplicaOptions;
  readonly #parts: SteadyStateParts;

  constructor(state: ReplicaState, out: EffectBuffer, options: ReplicaOptions, parts: SteadyStateParts) {
    this.#state = state;
    this.#out = out;
    this.#options = options;
    this.#parts = parts;
  }

  propose(bytesMax: number): Proposed | undefined {
    const { proposer, learner } = this.#state;
    const { acceptor, pipeline, replication } = this.#parts;
    if (!this.#mayPropose()) return undefined;
    const batched = proposer.queue.length === 0 ? this.#ownBatch(bytesMax) : this.#queuedBatch(bytesMax);
    if (batched === undefined) return undefined;
    const { ballot } = proposer;
    const entry = pipeline.launch(batched);
    const { value } = entry;
    const { to } = replication.propose([entry]);
    acceptor.hold(ballot, entry);
    replication.announceWithProposal();
    const next: NextInstance = { instanceId: entry.instanceId, ballot, value, checksum: learner.checksum };
    return { next, to, effects: this.#take() };
  }

  accept(from: Speaker, historyId: number, next: NextInstance): Effects | undefined {
    const { leader, learner } = this.#state;
    const { acceptor, learner: learning } = this.#parts;
    const { ballot, instanceId, value, checksum } = next;
    if (!this.#isSettledUnder(from, ballot, historyId) || !this.#isNext(instanceId, ballot)) return undefined;
    leader.chosenUpTo = Math.max(leader.chosenUpTo, instanceId - 1);
    learning.advance();
    // If the checksums of the two logs differ, leave the fast path. The handler of `Accept` continues from this state,
    // and reports the difference.
    if (learner.checksum !== checksum) return undefined;
    this.#state.heardHistoryId = historyId;
    learning.hear(from.nodeId, instanceId - 1);
    acceptor.hold(ballot, { instanceId, value });
    return this.#take();
  }

  count(
    voters: readonly Speaker[],
    historyId: number,
    { ballot, instanceId, checksum }: Vote,
  ): Effects | undefined {
    const { proposer, learner, configuration } = this.#state;
    const { forwarding, leaderRole, replication } = this.#parts;
    if (proposer.role !== 'leader' || proposer.ballot !== ballot || proposer.inflight.size !== 1)
      return undefined;
    const flight = proposer.inflight.get(instanceId);
    if (flight === undefined || proposer.changeAt !== 0 || historyId !== configuration.gid) return undefined;
    if (learner.checksum !== checksum) return undefined;
    for (const voter of voters) if (!mayVote(configuration, voter)) return undefined;
    if (proposer.queue.length > 0 || forwarding.isDue || this.#hasOtherWork()) return undefined;
    this.#state.heardHistoryId = historyId;
    for (const { nodeId } of voters) {
      replication.acknowledged(nodeId, instanceId - 1);
      flight.acks.add(nodeId);
      replication.accepted(nodeId, flight);
    }
    leaderRole.conclude();
    if (this.#out.isEmpty) return NO_EFFECTS;
    replication.announce();
    return this.#take();
  }

  get deadlineMs(): number {
    // Include the deadline for storing `chosenUpTo`. The replica writes that row after `retryMinMs` at the latest (see
    // `Replica.deadlineMs`).
    const metaMs = sharedDeadline(this.#state.nowMs, this.#options.tuning.retryMinMs);
    return Math.min(this.#parts.replication.deadlineMs, metaMs);
  }

  #take(): Effects {
    const effects = this.#out.take();
    assertInvariants(this.#state, this.#options);
    return effects;
  }

  /**
   * Batches the leader's own pending proposals into one value, without putting them into the leader's queue first.
   * Returns undefined if the general code must handle them.
   */
  #ownBatch(bytesMax: number): Batched | undefined {
    const { ballot } = this.#state.proposer;
    const { pipeline, pending } = this.#parts;
    const { ports, tuning } = this.#options;
    const proposals = pending.allFor(ballot, Math.min(tuning.batchBytes, bytesMax), tuning.batchCount);
    const first = proposals.at(0);
    if (first === undefined || !pipeline.follows(first.seq)) return undefined;
    const timeMs = pipeline.stamp();
    if (timeMs === undefined) return undefined;
    const value = ports.frame({ timeMs, proposals });
    if (ports.changesConfiguration(value)) return undefined;
    pending.handedAll(ballot);
    pipeline.queuedOwn(first.seq + proposals.length - 1);
    return { value, origins: NONE };
  }

  /** Batches the leader's own proposals, and all proposals that other nodes have forwarded, into one value. */
  #queuedBatch(bytesMax: number): Batched | undefined {
    const { forwarding, pipeline, voterStatus } = this.#parts;
    forwarding.handOver(voterStatus.isBound);
    return pipeline.cutAll(bytesMax);
  }

  /** Whether a leader has nothing to do but to propose what is pending or queued. */
  #mayPropose(): boolean {
    const { proposer, acceptor } = this.#state;
    const { tuning, drainBeforePropose } = this.#options;
    if (!this.#parts.pipeline.isReady || this.#hasOtherWork()) return false;
    if (proposer.inflight.size + acceptor.accepted.size > 0) return false;
    return !proposer.regathering && !drainBeforePropose && tuning.batchDelayMs === 0;
  }

  /** Whether this replica follows the sender at this ballot, and has nothing else to do. */
  #isSettledUnder(from: Speaker, ballot: Ballot, historyId: number): boolean {
    const { acceptor, leader, proposer, configuration, disks, lease } = this.#state;
    if (leader.nodeId !== from.nodeId || leader.ballot !== ballot || acceptor.promised !== ballot)
      return false;
    if (acceptor.promisedTo !== from.storageId || historyId === 0 || historyId !== configuration.gid)
      return false;
    if ((disks.get(from.nodeId) ?? from.storageId) !== from.storageId) return false;
    if (proposer.role !== 'follower' || lease.passedOver !== 0 || this.#hasOtherWork()) return false;
    if (this.#parts.forwarding.isDue) return false;
    return this.#parts.lease.isFortifiedBy(from, ballot) && mayVote(configuration, this.#options.self);
  }

  /**
   * Whether `instanceId` directly follows the instances that this follower has. Every earlier instance must be known as
   * chosen, except that the last may be only accepted, at the same ballot. The leader's message shows that this last
   * instance is chosen too.
   */
  #isNext(instanceId: number, ballot: Ballot): boolean {
    const { acceptor, learner } = this.#state;
    const { size } = acceptor.accepted;
    if (size > 1 || learner.chosenUpTo + size !== instanceId - 1) return false;
    if (learner.known >= instanceId || learner.ask !== undefined || learner.needsFrom !== 0) return false;
    const held = size === 0 ? undefined : acceptor.accepted.get(instanceId - 1);
    if (held === undefined) return size === 0;
    return held.ballot === ballot && !held.chosen && !this.#options.ports.changesConfiguration(held.value);
  }

  #hasOtherWork(): boolean {
    const { stopped, proposer } = this.#state;
    return (
      stopped !== undefined ||
      proposer.transferTo !== 0 ||
      this.#parts.readIndexer.hasWaiting ||
      !this.#out.isEmpty
    );
  }
}
