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

/** The state of a campaign after a reply to a dry run or to a `Prepare`. leader.ts acts on this outcome. */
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
   * The id of the candidate to which a large `PrepareReply` is in transit, either from this node or to this node; 0 if
   * there is none. That candidate's campaign goes on for as long as the transfer takes. This node starts no other
   * campaign meanwhile, since that would only have the same values sent again.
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
   * Starts phase 1 at a new ballot. This node's own promise is on disk before any message with the new ballot leaves
   * (rule 2). `token` is the ballot that the last leader released in favour of this node, or 0 if there was no
   * handover.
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
   * Gathers promises again after a change of configuration, since a quorum of the new configuration must have promised
   * (rule 4). Earlier promises still count, so only the missing ones are requested. Returns true if a quorum has
   * promised already.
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
    // A candidate that is behind the acceptor must learn first. The acceptor's report leaves out the instances that it
    // knows to be chosen, which it may even have truncated (rule 3).
    if (message.chosenUpTo > learner.chosenUpTo) return 'behind';
    return this.#takePromise(from, message);
  }

  hearBallot(ballot: Ballot): void {
    const { proposer } = this.#state;
    proposer.highestSeen = Math.max(proposer.highestSeen, ballot);
  }

  /**
   * Sends the current `PrepareDryRun` or `Prepare` to this voter again, unless it has already promised. A voter answers
   * a repeated `Prepare` like the first.
   */
  repeat(nodeId: number): void {
    const { proposer, configuration } = this.#state;
    if (!votersOf(configuration).includes(nodeId)) return;
    const { ballot, from } = proposer;
    if (proposer.role === 'dry-run') this.#out.vote(nodeId, { kind: 'PrepareDryRun', ballot, from });
    if ((proposer.role === 'preparing' || proposer.regathering) && !this.#hasPromised(nodeId)) {
      this.#prepareAt(nodeId, { ballot, from: this.#openFrom() });
    }
  }

  /** Sends `Prepare` (phase 1a) to every voter whose promise is missing. */
  askForPromises(): void {
    const { proposer, configuration } = this.#state;
    const message: MessageMap['Prepare'] = { ballot: proposer.ballot, from: this.#openFrom() };
    const missing = votersOf(configuration).filter((nodeId) => !this.#hasPromised(nodeId));
    for (const nodeId of missing) this.#prepareAt(nodeId, message);
  }

  /**
   * Sends `Prepare` to one voter. After a handover, `ReleasedTo` is sent first, so that the voter does not refuse for
   * the sake of the old leader's ballot.
   */
  #prepareAt(nodeId: number, message: MessageMap['Prepare']): void {
    const { token } = this.#state.proposer;
    if (token !== 0) this.#out.vote(nodeId, { kind: 'ReleasedTo', ballot: token });
    this.#out.vote(nodeId, { kind: 'Prepare', ...message });
  }

  #takePromise(from: Speaker, message: MessageOf<'PrepareReply'>): Phase1Outcome {
    const { proposer, configuration } = this.#state;
    // Ignore both the promise and the report of a disk that may not vote. A wiped disk would falsely report that
    // nothing was accepted.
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
    // Extend the campaign's deadline. A report may have many pages, and the campaign lasts as long as they keep
    // arriving.
    if (proposer.role === 'preparing')
      proposer.campaignDeadlineMs = this.#state.nowMs + this.#tuning.campaignTimeoutMs;
    if (next !== 0) this.#out.send(from.nodeId, { kind: 'Prepare', ballot: proposer.ballot, from: next });
    return this.#promisedByQuorum() ? 'quorum' : 'waiting';
  }

  /**
   * Merges one reported acceptance into `recovered`, which keeps the value of the highest ballot for each instance
   * (rule 3). A value that is known to be chosen outranks all others.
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
   * Returns the first instance that a `Prepare` must cover. After a change of configuration that is `chosenUpTo + 1`,
   * since nothing above `chosenUpTo` has been proposed at this ballot when promises are requested.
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
