/**
 * Decides which leader this replica follows, and for the sake of which leader it refuses other nodes
 * (docs/internals/protocol.md, "Leases"). The replica follows a leader that has sent a message at a ballot which a
 * quorum has promised.
 *
 * The replica is bound to a leader while it fortifies that leader, and for a while after a restart. It then follows no
 * other leader. It only learns from other leaders what is chosen, and asks its own leader whether that one still leads.
 *
 * A bound replica refuses even a higher ballot. An `Accept` or `ProposerSendSuccess` at that ballot proves that a
 * quorum has promised it, but only a quorum of the sender's configuration. If that configuration is older, its quorums
 * need not intersect the quorums of the leader that holds the lease. If bound replicas followed the sender, two nodes
 * could hold the lease.
 */

import { ballotNode, type Ballot } from './protocol/ballot.ts';
import type { Learner } from './learner/learner.ts';
import type { Lease } from './acceptor/lease.ts';
import type { Speaker } from './protocol/messages.ts';
import type { EffectBuffer } from './state/effect-buffer.ts';
import type { Proposer } from './proposer/proposer.ts';
import type { ReadIndexer } from './requests/read-index.ts';
import type { PendingProposals } from './requests/pending-proposals.ts';
import type { ReplicaState } from './state/state.ts';
import type { Replication } from './proposer/replication.ts';
import type { VoterStatus } from './acceptor/voter-status.ts';

/** The fields that `Accept` and `ProposerSendSuccess`, the two messages of a leader, have in common. */
export interface LeaderWord {
  readonly ballot: Ballot;
  readonly chosenUpTo: number;
  readonly checksum: number;
}

export interface FollowerParts {
  readonly self: Speaker;
  readonly learner: Learner;
  readonly lease: Lease;
  readonly proposer: Proposer;
  readonly readIndexer: ReadIndexer;
  readonly pending: PendingProposals;
  readonly replication: Replication;
  readonly voterStatus: VoterStatus;
  readonly stepDown: (reason: string) => void;
  readonly audit: (from: Speaker, instanceId: number, checksum: number) => void;
}

export class Follower {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #parts: FollowerParts;

  constructor(state: ReplicaState, out: EffectBuffer, parts: FollowerParts) {
    this.#state = state;
    this.#out = out;
    this.#parts = parts;
  }

  // ---------------------------------------------------------------- following

  /**
   * Handles a message from the owner of a ballot that a quorum has promised. Follows the sender, unless this replica
   * has promised a higher ballot or is bound to another leader. Returns false if the replica is bound to another
   * leader. The caller must then neither vote nor reply.
   */
  handleLeaderMessage(from: Speaker, message: LeaderWord): boolean {
    const { lease } = this.#state;
    const { ballot } = message;
    const bond = this.bondAgainst(from);
    // Ignore the sender only if its ballot is at least the one that this replica is bound to. A lower ballot is refused
    // anyway, and the reply tells its owner of the higher promise. (Otherwise two leaders that both sent
    // `ProposerSendSuccess` to each other would never stop.)
    if (bond !== 0 && ballot >= bond) {
      lease.passedOver = Math.max(lease.passedOver, ballot);
      this.#parts.proposer.hearBallot(ballot);
      this.refusedFor(bond, from.nodeId);
      return false;
    }
    if (this.#isFollowable(from, ballot)) this.#obey(from, message);
    else this.#parts.proposer.hearBallot(ballot);
    return true;
  }

  /**
   * Concludes the instances that the leader says are chosen (rule 5), and asks for those that are missing here. The
   * replica also learns from a leader that it does not follow, since that leader's chosen values are chosen in any
   * case. The replica may have to learn in this way that it is no longer a voter, so that its higher promise no longer
   * matters.
   */
  learnFrom(from: Speaker, message: LeaderWord): void {
    this.conclude(from, message);
    this.#parts.learner.hear(from.nodeId, message.chosenUpTo);
    this.#parts.audit(from, message.chosenUpTo, message.checksum);
  }

  /** Concludes what the followed leader says is chosen, as far as the values are held here. */
  conclude(from: Speaker, { ballot }: LeaderWord): void {
    const { leader } = this.#state;
    if (leader.nodeId === from.nodeId && leader.ballot === ballot) this.#parts.learner.advance();
  }

  follow({ nodeId, storageId }: Speaker, ballot: Ballot): void {
    const { leader } = this.#state;
    if (leader.ballot !== ballot || leader.releasedBy !== storageId) leader.releasedBy = '';
    this.#setLeader(nodeId, ballot);
  }

  #setLeader(nodeId: number, ballot: Ballot): void {
    const { leader } = this.#state;
    const changed = leader.nodeId !== nodeId || (nodeId !== 0 && leader.ballot !== ballot);
    leader.nodeId = nodeId;
    if (leader.ballot !== ballot) leader.chosenUpTo = 0;
    leader.ballot = ballot;
    if (!changed) return;
    this.#parts.proposer.hearBallot(ballot);
    this.#parts.readIndexer.leaderChanged();
    this.#parts.pending.resendFrom(0);
    this.#out.event({ kind: 'leaderChange', leader: nodeId, ballot });
  }

  /** Stops following any leader. */
  leave(): void {
    this.#setLeader(0, this.#state.leader.ballot);
  }

  /**
   * Stops following the leader of this ballot, because that leader's term is over. `by` is the disk of the leader that
   * said so, or '' if this node was the leader.
   */
  ended(ballot: Ballot, by = ''): void {
    const { leader } = this.#state;
    if (leader.ballot !== ballot) return;
    this.leave();
    if (!this.#isOutbid(ballot)) leader.releasedBy = by;
  }

  /**
   * Handles the sender's release of this ballot, which also releases all its lower ballots. This replica may still
   * follow the sender at a lower ballot, if it has missed that the sender raised its ballot or was elected again.
   */
  released(from: Speaker, ballot: Ballot): void {
    const { leader } = this.#state;
    const isEarlier = leader.nodeId === from.nodeId && leader.ballot < ballot;
    this.ended(isEarlier ? leader.ballot : ballot, from.storageId);
  }

  /** The leader that this replica follows, if its node is alive; else 0. */
  get liveLeader(): number {
    const { leader, alive } = this.#state;
    return leader.nodeId === this.#parts.self.nodeId || alive.has(leader.nodeId) ? leader.nodeId : 0;
  }

  #obey(from: Speaker, { ballot, chosenUpTo }: LeaderWord): void {
    const { leader, proposer, lease } = this.#state;
    if (proposer.role === 'dry-run' || (proposer.role !== 'follower' && ballot > proposer.ballot)) {
      this.#parts.stepDown('another node leads at a higher ballot');
    }
    if (leader.nodeId !== from.nodeId || leader.ballot !== ballot) this.follow(from, ballot);
    if (lease.passedOver <= ballot) lease.passedOver = 0;
    leader.chosenUpTo = Math.max(leader.chosenUpTo, chosenUpTo);
    this.#parts.learner.advance();
  }

  /**
   * Whether the owner of this ballot may be followed. A late message is ignored if its sender has released the ballot, or
   * if its node no longer has that disk. Otherwise this node would follow a node that does not lead, and let nobody else
   * campaign. Such messages are common, since a `Release` overtakes the values on the bulk channel.
   */
  #isFollowable(from: Speaker, ballot: Ballot): boolean {
    const { leader, disks } = this.#state;
    if (from.nodeId === this.#parts.self.nodeId || ballot < leader.ballot) return false;
    if ((disks.get(from.nodeId) ?? from.storageId) !== from.storageId) return false;
    if (ballot === leader.ballot && from.storageId === leader.releasedBy) return false;
    return !this.#isOutbid(ballot);
  }

  /**
   * Whether this replica has promised a higher ballot than the given one, and may vote. The promise of a replica that
   * may not vote is irrelevant, since only voters can outbid a leader.
   */
  #isOutbid(ballot: Ballot): boolean {
    return ballot < this.#state.acceptor.promised && this.#parts.voterStatus.mayVote;
  }

  // ---------------------------------------------------------------- bonds

  /**
   * Returns the ballot for whose sake this replica must refuse the speaker, or 0 if it need not refuse. A leader that
   * holds the lease refuses every other node.
   */
  bondAgainst(speaker: Speaker): Ballot {
    const { proposer, nowMs } = this.#state;
    const { lease, self } = this.#parts;
    if (speaker.nodeId !== self.nodeId && lease.isHeld(nowMs)) return proposer.ballot;
    return lease.bondAgainst(speaker);
  }

  /**
   * Follows up after this replica has refused the node `refused` for the sake of `ballot`. If this node leads at that
   * ballot, it tells the refused node, which has evidently lost its leader. Otherwise it asks the owner of the ballot
   * whether it still leads. The owner's `Release` may have been lost, and no node may be refused for ever because of a
   * leader that does not exist.
   */
  refusedFor(ballot: Ballot, refused: number): void {
    const { proposer } = this.#state;
    const owner = ballotNode(ballot);
    // Do nothing if the refused node owns the ballot itself. That can happen after a restart, when the replica does not
    // know which disk owns a promise that a change of configuration has raised.
    if (owner === refused) return;
    if (owner !== this.#parts.self.nodeId) this.askForWord(ballot);
    else if (proposer.role === 'leader' && proposer.ballot === ballot) this.#parts.replication.greet(refused);
  }

  askForWord(ballot: Ballot): void {
    this.#out.send(ballotNode(ballot), { kind: 'RefusedFor', ballot });
  }

  /** Asks a leader that was ignored whether it still leads, if this replica is no longer bound to another one. */
  reconsider(): void {
    const { lease, leader, disks } = this.#state;
    const ballot = lease.passedOver;
    if (ballot === 0) return;
    const nodeId = ballotNode(ballot);
    if (this.bondAgainst({ nodeId, storageId: disks.get(nodeId) ?? '' }) !== 0) return;
    lease.passedOver = 0;
    if (ballot > leader.ballot) this.askForWord(ballot);
  }
}
