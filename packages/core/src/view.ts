/** The public view of a replica. Each field is computed when it is read, since a turn reads only one or two of them. */

import { ballotNode, type Ballot } from './protocol/ballot.ts';
import type { Configuration } from './protocol/configuration.ts';
import type { Learner } from './learner/learner.ts';
import type { LearnServer } from './learner/learn-server.ts';
import type { Numbers, ReplicaView } from './protocol/replica-api.ts';
import type { ProposerRole, ReplicaState } from './state/state.ts';
import type { VoterStatus } from './acceptor/voter-status.ts';

export interface ViewParts {
  readonly learner: Learner;
  readonly server: LearnServer;
  readonly voterStatus: VoterStatus;
}

export class View implements ReplicaView {
  readonly #state: ReplicaState;
  readonly #parts: ViewParts;

  constructor(state: ReplicaState, parts: ViewParts) {
    this.#state = state;
    this.#parts = parts;
  }

  get role(): ProposerRole {
    return this.#state.proposer.role;
  }

  get leader(): number {
    return this.#state.leader.nodeId;
  }

  get ballot(): Ballot {
    return this.#state.leader.ballot;
  }

  get promised(): Ballot {
    return this.#state.acceptor.promised;
  }

  get highestSeen(): Ballot {
    return this.#state.proposer.highestSeen;
  }

  get historyId(): number {
    return this.#state.configuration.gid;
  }

  get chosenUpTo(): number {
    return this.#state.learner.chosenUpTo;
  }

  get minChosen(): number {
    return this.#state.learner.minChosen;
  }

  get checksum(): number {
    return this.#state.learner.checksum;
  }

  get executedUpTo(): number {
    return this.#state.executedUpTo;
  }

  get pending(): number {
    return this.#state.session.units.length;
  }

  get holdsBack(): boolean {
    return this.#state.proposer.queue.length > 0;
  }

  get configuration(): Configuration {
    return this.#state.configuration;
  }

  get votes(): boolean {
    return this.stopped === undefined && this.#parts.voterStatus.mayVote;
  }

  get bound(): boolean {
    return this.#parts.voterStatus.isBound;
  }

  get isJoining(): boolean {
    return this.#parts.voterStatus.isJoining;
  }

  get stopped(): string | undefined {
    return this.#state.stopped;
  }

  get lastLeader(): number {
    const { lease, leader } = this.#state;
    return lease.released === leader.ballot ? 0 : ballotNode(leader.ballot);
  }

  get isBehind(): boolean {
    return this.#parts.learner.isBehind;
  }

  get needsFrom(): number {
    return this.#state.learner.needsFrom;
  }

  get transferTo(): number {
    return this.#state.proposer.transferTo;
  }

  get numbers(): Numbers {
    return { seq: this.#state.session.nextSeq, requestId: this.#state.reader.nextId };
  }

  get stranded(): readonly number[] {
    return this.#parts.server.stranded;
  }
}
