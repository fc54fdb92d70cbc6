/**
 * How a node becomes leader: a dry run, then phase 1 for all open instances (Paxos Made Simple, sections 2.2 and 3).
 * Once a quorum has promised, the pipeline takes over.
 */

import { ballotAbove, ballotNode, type Ballot } from '../protocol/ballot.ts';
import type { Acceptor } from '../acceptor/acceptor.ts';
import { votersOf } from '../protocol/configuration.ts';
import { NO_LINKS, type GroupLinks } from '../protocol/links.ts';
import type { Message, MessageMap, MessageOf, Reported, Speaker } from '../protocol/messages.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import { mayVote, quorumSystem } from '../protocol/quorum.ts';
import type { ReplicaTuning } from '../protocol/replica-api.ts';
import { resetProposer, type ReplicaState } from '../state/state.ts';

/** What an answer led to. leader.ts acts on it. */
export type Phase1Outcome = 'waiting' | 'quorum' | 'behind' | 'outbid';

export class Proposer {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #self: Speaker;
  readonly #tuning: ReplicaTuning;
  readonly #acceptor: Acceptor;
  readonly #links: GroupLinks;

  constructor(
    state: ReplicaState,
    out: EffectBuffer,
    self: Speaker,
    tuning: ReplicaTuning,
    acceptor: Acceptor,
    links: GroupLinks = NO_LINKS,
  ) {
    this.#state = state;
    this.#out = out;
    this.#self = self;
    this.#tuning = tuning;
    this.#acceptor = acceptor;
    this.#links = links;
  }

  /**
   * The candidate that waits for a large report from or to this node; 0: none. Its campaign goes on for as long as that takes,
   * and no other begins, since that would only have the same values sent again.
   */
  get fetcher(): number {
    const { proposer, acceptor, alive } = this.#state;
    const owner = ballotNode(acceptor.promised);
    if (proposer.role !== 'preparing') return this.#links.isSending(owner, 'PrepareReply') ? owner : 0;
    return [...alive].some((peer) => this.#links.isReceiving(peer, 'PrepareReply')) ? this.#self.nodeId : 0;
  }

  /** Asks all voters whether they would promise. Does nothing, and returns false, if too few of them are alive. */
  dryRun(): boolean {
    const { proposer, acceptor, learner, nowMs } = this.#state;
    if (!this.#aliveQuorum()) return false;
    resetProposer(proposer);
    proposer.role = 'dry-run';
    proposer.ballot = ballotAbove(this.#self.nodeId, acceptor.promised, proposer.highestSeen);
    proposer.from = learner.chosenUpTo + 1;
    proposer.campaignDeadlineMs = nowMs + this.#tuning.campaignTimeoutMs;
    const { ballot, from } = proposer;
    this.#out.event({ kind: 'campaign', ballot, phase: 'dry-run' });
    this.#toVoters({ kind: 'PrepareDryRun', ballot, from });
    return true;
  }

  dryRunReply(from: Speaker, message: MessageOf<'PrepareDryRunReply'>): Phase1Outcome {
    const { proposer, learner, configuration } = this.#state;
    if (proposer.role !== 'dry-run' || !this.#isMine(message)) return 'waiting';
    this.hearBallot(message.promised);
    if (message.chosenUpTo > learner.chosenUpTo) return 'behind';
    if (!mayVote(configuration, from)) return 'waiting';
    proposer.grants.set(from.nodeId, message.granted);
    const granted = new Set([...proposer.grants].filter(([, yes]) => yes).map(([nodeId]) => nodeId));
    if (quorumSystem(configuration).isQuorum(granted)) return 'quorum';
    const answered = votersOf(configuration).every((nodeId) => proposer.grants.has(nodeId));
    return answered ? 'outbid' : 'waiting';
  }

  /**
   * Phase 1a. The own promise is on disk before any message with the new ballot leaves (rule 2). `token`: the ballot
   * that was released in this node's favour; 0: none.
   */
  prepare(token: Ballot = 0): void {
    const { proposer, acceptor, learner, nowMs } = this.#state;
    resetProposer(proposer);
    proposer.role = 'preparing';
    proposer.ballot = ballotAbove(this.#self.nodeId, acceptor.promised, proposer.highestSeen);
    proposer.token = token;
    proposer.from = learner.chosenUpTo + 1;
    proposer.campaignDeadlineMs = nowMs + this.#tuning.campaignTimeoutMs;
    this.#acceptor.promise(proposer.ballot, this.#self.storageId);
    this.#out.event({ kind: 'campaign', ballot: proposer.ballot, phase: 'prepare' });
    this.askForPromises();
  }

  /**
   * After a change of configuration, a quorum of the new one must promise (rule 4). Earlier promises still count, so
   * only missing ones are asked for. Returns whether a quorum has promised already.
   */
  regather(): boolean {
    const { proposer } = this.#state;
    if (this.#promisedByQuorum()) return true;
    proposer.regathering = true;
    this.askForPromises();
    return false;
  }

  prepareReply(from: Speaker, message: MessageOf<'PrepareReply'>): Phase1Outcome {
    const { proposer, learner, configuration } = this.#state;
    const awaited = proposer.role === 'preparing' || (proposer.role === 'leader' && proposer.regathering);
    if (!awaited || !this.#isMine(message)) return 'waiting';
    if (message.verdict === 'chosen') return message.chosenUpTo > learner.chosenUpTo ? 'behind' : 'waiting';
    if (message.verdict === 'refused') {
      this.hearBallot(message.promised);
      return message.promised > proposer.ballot && mayVote(configuration, from) ? 'outbid' : 'waiting';
    }
    // A truncated log reports nothing for what was chosen long ago (rule 3).
    if (message.chosenUpTo > learner.chosenUpTo) return 'behind';
    return this.#takePromise(from, message);
  }

  hearBallot(ballot: Ballot): void {
    const { proposer } = this.#state;
    proposer.highestSeen = Math.max(proposer.highestSeen, ballot);
  }

  /** Repeats what this voter has not answered. A repeated `Prepare` is answered again. */
  repeat(nodeId: number): void {
    const { proposer, configuration } = this.#state;
    if (!votersOf(configuration).includes(nodeId)) return;
    const { ballot, from } = proposer;
    if (proposer.role === 'dry-run') this.#out.vote(nodeId, { kind: 'PrepareDryRun', ballot, from });
    if ((proposer.role === 'preparing' || proposer.regathering) && !this.#hasPromised(nodeId)) {
      this.#prepareAt(nodeId, { ballot, from: this.#openFrom() });
    }
  }

  /** Phase 1a, to every voter whose promise is missing. */
  askForPromises(): void {
    const { proposer, configuration } = this.#state;
    const message: MessageMap['Prepare'] = { ballot: proposer.ballot, from: this.#openFrom() };
    const missing = votersOf(configuration).filter((nodeId) => !this.#hasPromised(nodeId));
    for (const nodeId of missing) this.#prepareAt(nodeId, message);
  }

  /** The token goes first, so that nobody refuses because of the ballot that was released. */
  #prepareAt(nodeId: number, message: MessageMap['Prepare']): void {
    const { token } = this.#state.proposer;
    if (token !== 0) this.#out.vote(nodeId, { kind: 'ReleasedTo', ballot: token });
    this.#out.vote(nodeId, { kind: 'Prepare', ...message });
  }

  #takePromise(from: Speaker, message: MessageOf<'PrepareReply'>): Phase1Outcome {
    const { proposer, configuration } = this.#state;
    // A promise that does not count must not be believed either: a wiped disk reports that nothing was accepted.
    if (!mayVote(configuration, from)) return 'waiting';
    const known = proposer.promises.get(from.nodeId);
    const taken = known?.storageId === from.storageId ? known.next : this.#openFrom();
    if (taken === 0) return 'waiting';
    // A page may overlap with earlier ones, but must not leave a gap.
    const due = Math.max(taken, this.#openFrom());
    if (message.from > due) return 'waiting';
    for (const reported of message.accepted) this.#takeReport(reported);
    const next = message.next === 0 ? 0 : Math.max(message.next, due);
    proposer.promises.set(from.nodeId, { storageId: from.storageId, next });
    // A report may have many pages. The campaign lasts as long as they keep arriving.
    if (proposer.role === 'preparing')
      proposer.campaignDeadlineMs = this.#state.nowMs + this.#tuning.campaignTimeoutMs;
    if (next !== 0) this.#out.send(from.nodeId, { kind: 'Prepare', ballot: proposer.ballot, from: next });
    return this.#promisedByQuorum() ? 'quorum' : 'waiting';
  }

  /**
   * Rule 3: for each instance, the value of the highest ballot. A value that is known to be chosen outranks all others.
   */
  #takeReport(reported: Reported): void {
    const { proposer, learner } = this.#state;
    const { instanceId, ballot, value, chosen } = reported;
    if (instanceId <= learner.chosenUpTo) return;
    proposer.recoveredUpTo = Math.max(proposer.recoveredUpTo, instanceId);
    const known = proposer.recovered.get(instanceId);
    if (known !== undefined && (known.chosen || (!chosen && known.ballot >= ballot))) return;
    proposer.recovered.set(instanceId, { ballot, value, chosen });
  }

  #promisedByQuorum(): boolean {
    const { proposer, configuration } = this.#state;
    const promised = new Set<number>();
    for (const [nodeId, { storageId, next }] of proposer.promises) {
      if (next === 0 && mayVote(configuration, { nodeId, storageId })) promised.add(nodeId);
    }
    return quorumSystem(configuration).isQuorum(promised);
  }

  /**
   * The first open instance. When promises are asked for, nothing was proposed above `chosenUpTo` at this ballot yet.
   */
  #openFrom(): number {
    const { proposer, learner } = this.#state;
    return proposer.regathering ? learner.chosenUpTo + 1 : proposer.from;
  }

  #hasPromised(nodeId: number): boolean {
    const promise = this.#state.proposer.promises.get(nodeId);
    return (
      promise?.next === 0 && mayVote(this.#state.configuration, { nodeId, storageId: promise.storageId })
    );
  }

  #isMine(message: { readonly ballot: Ballot; readonly proposer: string }): boolean {
    return message.ballot === this.#state.proposer.ballot && message.proposer === this.#self.storageId;
  }

  #aliveQuorum(): boolean {
    return quorumSystem(this.#state.configuration).isQuorum(
      new Set([...this.#state.alive, this.#self.nodeId]),
    );
  }

  #toVoters(message: Message): void {
    for (const nodeId of votersOf(this.#state.configuration)) this.#out.send(nodeId, message);
  }
}
