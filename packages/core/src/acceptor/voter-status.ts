/** Whether this replica's vote counts, and whether it answers requests for votes (rule 7). */

import { boundStorage, isInitial, isOnRecord, memberOf, hasReached } from '../protocol/configuration.ts';
import type { Speaker } from '../protocol/messages.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import { mayVote } from '../protocol/quorum.ts';
import type { ReplicaState } from '../state/state.ts';

export class VoterStatus {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #self: Speaker;

  constructor(state: ReplicaState, out: EffectBuffer, self: Speaker) {
    this.#state = state;
    this.#out = out;
    this.#self = self;
  }

  /**
   * Whether this replica is still learning the log from before it was added. What those older configurations say about
   * this disk applies to an earlier replica, and not to this one.
   */
  get isJoining(): boolean {
    return this.#state.joinsAt !== undefined;
  }

  get mayVote(): boolean {
    if (this.isJoining) return false;
    return mayVote(this.#state.configuration, this.#self);
  }

  /** Whether this disk is bound to this node, as a voter or as a learner that may become one. */
  get isBound(): boolean {
    if (this.isJoining) return false;
    return boundStorage(this.#state.configuration, this.#self.nodeId) === this.#self.storageId;
  }

  /**
   * Whether this node is a member, but the configuration does not bind it to this disk. This disk then cannot answer
   * for the promises of the node's other disk, or for the ballots at which the other disk led.
   */
  get isReplacing(): boolean {
    return memberOf(this.#state.configuration, this.#self.nodeId) !== undefined && !this.isBound;
  }

  /**
   * Whether this disk may have had an earlier replica of the group, which it has deleted, and is not bound again yet.
   * The deleted replica no longer leads, and only this replica can tell the others so.
   */
  get isReturning(): boolean {
    const { configuration } = this.#state;
    const isUnbound = memberOf(configuration, this.#self.nodeId)?.storageId === '';
    return (
      this.isJoining || (isUnbound && configuration.formerDisks?.includes(this.#self.storageId) === true)
    );
  }

  /**
   * Whether this disk is empty although the group already has a log, so that it may be the replacement of a disk that
   * has voted. A disk among the group's `founders` is exempt: it replaces no disk, and its vote may be needed to finish
   * the bootstrap.
   */
  get isEmptyInGroup(): boolean {
    const { configuration, heardHistoryId } = this.#state;
    return isInitial(configuration) && heardHistoryId !== 0 && !isOnRecord(configuration, this.#self);
  }

  /**
   * Whether to answer a request for votes. A disk that is not bound does not vote, since it may have forgotten promises
   * (rule 7). Before this replica has concluded instance 1, it votes for that instance only, and no longer once a
   * history id has shown that the group already has a log.
   */
  answersVotes(instanceId: number): boolean {
    if (this.isJoining) return false;
    const { configuration } = this.#state;
    if (isInitial(configuration)) {
      if (instanceId === 1 && !this.isEmptyInGroup) return true;
      this.#say('this disk has no data of the group, but the group already has a log');
      return false;
    }
    const member = memberOf(configuration, this.#self.nodeId);
    if (member === undefined || member.role === 'learner' || member.storageId === this.#self.storageId)
      return true;
    this.#say('another disk is bound to this node');
    return false;
  }

  /**
   * Ends the joining phase if its configuration is reached, and reports if another disk is bound to this voter. Call
   * this when the configuration has changed.
   */
  review(): void {
    const { configuration, joinsAt } = this.#state;
    if (joinsAt !== undefined && hasReached(configuration, joinsAt)) this.#state.joinsAt = undefined;
    const member = memberOf(this.#state.configuration, this.#self.nodeId);
    if (member?.role === 'voter' && member.storageId !== this.#self.storageId) {
      this.#say('another disk is bound to this node');
    }
  }

  #say(reason: string): void {
    if (this.#state.notVoting === reason) return;
    this.#state.notVoting = reason;
    this.#out.event({ kind: 'notVoting', reason });
  }
}
