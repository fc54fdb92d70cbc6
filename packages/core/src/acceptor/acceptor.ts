/**
 * The acceptor: promises and accepts (phases 1b and 2b; Paxos Made Simple, section 2.2). It has one promise for the
 * whole group, which never goes down, and one acceptance for each instance above `chosenUpTo` (rule 1). If an instance
 * is already chosen here, the answer says so instead of voting (rule 8).
 */

import type { Ballot } from '../protocol/ballot.ts';
import type { InstanceValue, MessageMap, MessageOf, Reported, Speaker } from '../protocol/messages.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import type { ReplicaOptions } from '../protocol/replica-api.ts';
import { appended } from '../util/lists.ts';
import { sameBytes } from '../util/bytes.ts';
import type { ReplicaState } from '../state/state.ts';

export interface AcceptorLimits {
  readonly pageBytes: number;
  readonly windowInstances: number;
  readonly acceptAheadInstances: number;
  readonly acceptAheadBytes?: number;
  readonly campaignTimeoutMs: number;
}

export class Acceptor {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #limits: AcceptorLimits;
  readonly #budget: ReplicaOptions['budget'];

  constructor(
    state: ReplicaState,
    out: EffectBuffer,
    limits: AcceptorLimits,
    budget?: ReplicaOptions['budget'],
  ) {
    this.#state = state;
    this.#out = out;
    this.#limits = limits;
    this.#budget = budget;
  }

  /** Whether this acceptor would promise to the candidate. Changes nothing. */
  dryRun(
    from: Speaker,
    message: MessageMap['PrepareDryRun'],
    leader: number,
    isBound = false,
  ): MessageOf<'PrepareDryRunReply'> {
    const { acceptor, learner } = this.#state;
    return {
      kind: 'PrepareDryRunReply',
      ballot: message.ballot,
      proposer: from.storageId,
      granted: message.from > learner.chosenUpTo && (leader === 0 || leader === from.nodeId) && !isBound,
      promised: acceptor.promised,
      leader,
      chosenUpTo: learner.chosenUpTo,
      minChosen: learner.minChosen,
    };
  }

  /**
   * Answers a `Prepare` (phase 1b). If `isBound` is true, this replica is committed to another leader's lease, and
   * refuses the candidate (lease.ts).
   */
  prepare(from: Speaker, message: MessageMap['Prepare'], isBound = false): MessageOf<'PrepareReply'> {
    const { acceptor, learner } = this.#state;
    const answer = (
      verdict: 'promised' | 'refused' | 'chosen',
      accepted: readonly Reported[] = [],
      next = 0,
    ) =>
      ({
        kind: 'PrepareReply',
        ballot: message.ballot,
        proposer: from.storageId,
        from: message.from,
        verdict,
        promised: acceptor.promised,
        chosenUpTo: learner.chosenUpTo,
        minChosen: learner.minChosen,
        accepted,
        next,
      }) as const;
    if (message.from <= learner.chosenUpTo) return answer('chosen');
    if (isBound || !this.#mayServe(message.ballot, from)) return answer('refused');
    this.promise(message.ballot, from.storageId);
    const { page, next } = this.#report(message.from);
    acceptor.askedUntilMs = next === 0 ? 0 : this.#state.nowMs + this.#limits.campaignTimeoutMs;
    return answer('promised', page, next);
  }

  accept(from: Speaker, message: MessageMap['Accept']): MessageOf<'AcceptReply'> {
    const { chosenUpTo } = this.#state.learner;
    let open: InstanceValue[] = [];
    for (const entry of message.entries) if (entry.instanceId > chosenUpTo) open = appended(open, entry);
    if (open.length === 0) return this.#answer(from, message, 'chosen', []);
    if (!this.#mayServe(message.ballot, from)) {
      const refused = open.map(({ instanceId }) => instanceId);
      return this.#answer(from, message, 'refused', refused);
    }
    this.promise(message.ballot, from.storageId);
    let taken: number[] = [];
    for (const entry of open) if (this.hold(message.ballot, entry)) taken = appended(taken, entry.instanceId);
    return this.#answer(from, message, 'accepted', taken);
  }

  #answer(
    { storageId: proposer }: Speaker,
    { ballot }: MessageMap['Accept'],
    verdict: 'accepted' | 'refused' | 'chosen',
    instanceIds: readonly number[],
  ): MessageOf<'AcceptReply'> {
    const { promised } = this.#state.acceptor;
    const { chosenUpTo, checksum } = this.#state.learner;
    return { kind: 'AcceptReply', ballot, proposer, verdict, instanceIds, promised, chosenUpTo, checksum };
  }

  /** Raises the promise; never lowers it. `to` is the storageId of the ballot's owner, '' if not known. */
  promise(ballot: Ballot, to: string): void {
    const { acceptor } = this.#state;
    if (ballot < acceptor.promised || (ballot === acceptor.promised && acceptor.promisedTo !== '')) return;
    if (ballot === acceptor.promised && to === '') return;
    acceptor.promised = ballot;
    acceptor.promisedTo = to;
    this.#out.meta(true);
  }

  /**
   * Whether a ballot is above the promise, or equal to it and from the disk that received the promise. Another disk of
   * the same node may have forgotten how the ballot was used (rule 2).
   */
  #mayServe(ballot: Ballot, from: Speaker): boolean {
    const { promised, promisedTo } = this.#state.acceptor;
    return ballot > promised || (ballot === promised && (promisedTo === '' || promisedTo === from.storageId));
  }

  /** Accepts one instance. Returns whether this value is now held here, so that the vote may be given. */
  hold(ballot: Ballot, entry: InstanceValue): boolean {
    const { acceptor, learner } = this.#state;
    const { instanceId, value } = entry;
    if (instanceId > learner.chosenUpTo + this.#limits.acceptAheadInstances) return false;
    const held = acceptor.accepted.get(instanceId);
    // Never overwrite a value that is known to be chosen, or that was accepted at this ballot. If the leader proposes
    // the same value, it still gets the vote, since holding a chosen value counts as a vote for it at any later ballot.
    if (held !== undefined && (held.chosen || held.ballot === ballot)) return sameBytes(held.value, value);
    if (held === undefined && !this.#hasRoom(entry)) return false;
    const writeSeq = this.#out.record({ instanceId, ballot, chosen: false, value });
    acceptor.accepted.set(instanceId, { ballot, value, chosen: false, writeSeq });
    return true;
  }

  /**
   * Whether the memory limits allow accepting this entry. The instances of one window always fit, so that a replica
   * that keeps up never refuses its leader.
   */
  #hasRoom({ instanceId, value }: InstanceValue): boolean {
    const { acceptor, learner } = this.#state;
    const { windowInstances, acceptAheadBytes } = this.#limits;
    if (instanceId <= learner.chosenUpTo + windowInstances || acceptAheadBytes === undefined) return true;
    const bytes = acceptor.accepted.values().reduce((sum, held) => sum + held.value.length, value.length);
    return bytes <= acceptAheadBytes && (this.#budget?.admits(instanceId, bytes) ?? true);
  }

  #report(from: number): { page: Reported[]; next: number } {
    const { accepted } = this.#state.acceptor;
    const ids = [...accepted.keys()].filter((id) => id >= from).toSorted((a, b) => a - b);
    const page: Reported[] = [];
    let bytes = 0;
    for (const instanceId of ids) {
      const held = accepted.get(instanceId);
      if (held === undefined) continue;
      if (page.length > 0 && bytes + held.value.length > this.#limits.pageBytes)
        return { page, next: instanceId };
      page.push({ instanceId, ballot: held.ballot, chosen: held.chosen, value: held.value });
      bytes += held.value.length;
    }
    return { page, next: 0 };
  }
}
