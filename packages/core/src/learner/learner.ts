/**
 * The learner: concludes what is chosen, in order, and fetches what it has missed (phxpaxos: AskforLearn). There are
 * three ways to know that a value is chosen: the replies of a quorum (counted by the pipeline), the leader's
 * `chosenUpTo` for what was accepted here at that leader's ballot, and a learned value. An acceptance alone is never
 * enough (rule 5, phxpaxos S3).
 */

import { sameBytes } from '../util/bytes.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { noteChecksum } from '../state/checksums.ts';
import { answerMs, NO_LINKS, type GroupLinks } from '../protocol/links.ts';
import type { LearnedValue, MessageMap } from '../protocol/messages.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import type { ReplicaTuning } from '../protocol/replica-api.ts';
import type { Acceptance, ReplicaState } from '../state/state.ts';

export interface LearnerHooks {
  chain(checksum: number, value: Uint8Array): number;
  /** The peer that this learner prefers to learn from, as its options say; 0 or absent: any peer. */
  followed?(): number;
  /** Called for each instance as it is concluded, before the next one is considered. */
  concluded(instanceId: number, ballot: Ballot, value: Uint8Array): void;
}

/**
 * The initial timeout for a page of the log, as a fraction of `retryMaxMs`. It is short, since another peer may have a
 * better link.
 */
const FIRST_WAIT_SHARE = 1 / 4;
/** The longest timeout for a page of the log, as a multiple of the initial timeout. */
const PATIENCE_MAX = 64;

export class Learner {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #tuning: ReplicaTuning;
  readonly #hooks: LearnerHooks;
  readonly #links: GroupLinks;

  constructor(
    state: ReplicaState,
    out: EffectBuffer,
    tuning: ReplicaTuning,
    hooks: LearnerHooks,
    links: GroupLinks = NO_LINKS,
  ) {
    this.#state = state;
    this.#out = out;
    this.#tuning = tuning;
    this.#hooks = hooks;
    this.#links = links;
  }

  /** Concludes the next instance. The caller knows that this value is chosen at this ballot. */
  conclude(ballot: Ballot, value: Uint8Array): void {
    const { learner, acceptor } = this.#state;
    const instanceId = learner.chosenUpTo + 1;
    const held = acceptor.accepted.get(instanceId);
    const after = this.#onDisk(instanceId, ballot, value, held);
    acceptor.accepted.delete(instanceId);
    learner.chosenUpTo = instanceId;
    learner.checksum = this.#hooks.chain(learner.checksum, value);
    noteChecksum(learner);
    if (learner.needsFrom !== 0) this.#needNot();
    this.#out.meta(false);
    this.#out.chosen({ instanceId, ballot, value, checksum: learner.checksum }, after);
    this.#hooks.concluded(instanceId, ballot, value);
  }

  /** Concludes further instances, as long as what is held here is known to be chosen. */
  advance(): void {
    const { learner, acceptor, leader } = this.#state;
    for (;;) {
      const instanceId = learner.chosenUpTo + 1;
      const held = acceptor.accepted.get(instanceId);
      if (held === undefined) return;
      const byLeader = instanceId <= leader.chosenUpTo && held.ballot === leader.ballot;
      if (!held.chosen && !byLeader) return;
      this.conclude(held.ballot, held.value);
    }
  }

  /**
   * Records that a peer knows all chosen values up to `chosenUpTo`. If some of them are missing here, the learner asks
   * for them at once.
   */
  hear(peer: number, chosenUpTo: number): void {
    const { learner } = this.#state;
    if (chosenUpTo > (learner.heard.get(peer) ?? 0)) learner.heard.set(peer, chosenUpTo);
    learner.known = Math.max(learner.known, chosenUpTo);
    this.#askIfBehind(peer);
  }

  /**
   * Asks all live peers how far their logs go. A replica needs this when no leader tells it, and it cannot become
   * leader itself.
   */
  inquire(): void {
    const { learner, alive } = this.#state;
    for (const peer of alive) this.#out.send(peer, { kind: 'AskForLearn', from: learner.chosenUpTo + 1 });
  }

  sendNowInstanceId(peer: number, message: MessageMap['SendNowInstanceId']): void {
    const { learner, nowMs } = this.#state;
    learner.heard.set(peer, message.chosenUpTo);
    learner.keptFrom.set(peer, message.minChosen);
    learner.known = Math.max(learner.known, message.chosenUpTo);
    const { ask } = learner;
    // Check whether the peer has deleted the next instance that is needed here. That can also happen in the middle of a
    // stream.
    const isGone = message.minChosen > learner.chosenUpTo + 1;
    if (ask?.peer !== peer || (ask.phase !== 'asked' && !isGone)) return this.#askIfBehind(peer);
    learner.ask = undefined;
    if (isGone) return this.#askIfBehind(0);
    // If the peer has nothing new after all, look for another peer. It may have lost in a crash the instances that it
    // had reported.
    if (message.chosenUpTo <= learner.chosenUpTo) {
      if (peer === this.#followed) return this.#awaitFollowed();
      return this.#askIfBehind(0);
    }
    learner.ask = {
      peer,
      phase: 'confirmed',
      deadlineMs: nowMs + this.#pageWaitMs,
    };
    this.#out.send(peer, { kind: 'ConfirmAskForLearn', from: learner.chosenUpTo + 1 });
  }

  /**
   * Takes learned values from the peer that was asked. Returns the highest instance that was new here; 0 if none was.
   */
  sendLearnValue(peer: number, message: MessageMap['SendLearnValue']): number {
    const { learner, nowMs } = this.#state;
    const { ask } = learner;
    if (ask?.peer !== peer || ask.phase !== 'confirmed') return 0;
    ask.deadlineMs = nowMs + this.#pageWaitMs;
    const before = learner.chosenUpTo;
    let newest = 0;
    for (const entry of message.entries) {
      if (this.#learn(entry)) newest = entry.instanceId;
      this.advance();
    }
    const last = message.entries.at(-1);
    if (last !== undefined) this.#out.vote(peer, { kind: 'SendLearnValueAck', upTo: last.instanceId });
    if (learner.chosenUpTo > before) {
      learner.inquireMs = 0;
      this.#out.event({ kind: 'learned', from: before + 1, to: learner.chosenUpTo, peer });
    }
    this.hear(peer, message.chosenUpTo);
    if (learner.chosenUpTo >= (learner.heard.get(peer) ?? 0)) {
      learner.ask = undefined;
      learner.patience = 1;
      this.#askIfBehind(0);
    }
    return newest;
  }

  /** Tries another peer, because a learning stream went quiet or its server went down. */
  retry(exceptPeer: number): void {
    const { learner } = this.#state;
    learner.ask = undefined;
    const other = this.#pickServer(exceptPeer) ?? this.#pickServer(0);
    if (other === undefined) this.#nobodyServes();
    else this.#ask(other);
  }

  /** Resumes learning after a checkpoint was installed, from the checkpoint's instance on. */
  restored(): void {
    const { learner } = this.#state;
    learner.ask = undefined;
    learner.inquireMs = 0;
    if (learner.needsFrom !== 0) this.#needNot();
    this.advance();
    // Forget the positions of the peers that were not beyond the checkpoint, so that they are asked again. Such a peer,
    // for example the sender of the checkpoint, may have the next instances by now, and may even be the only one that
    // has them.
    for (const [peer, upTo] of learner.heard) if (upTo <= learner.chosenUpTo) learner.heard.delete(peer);
    this.#askIfBehind(0);
  }

  tick(): void {
    const { learner, nowMs } = this.#state;
    const { ask } = learner;
    if (ask !== undefined && nowMs >= ask.deadlineMs && this.#links.isReceiving(ask.peer, 'SendLearnValue'))
      ask.deadlineMs = nowMs + this.#pageWaitMs;
    if (ask !== undefined && nowMs >= ask.deadlineMs) {
      // Double the timeout for the next page. The late page may still be on its way, and each further request would
      // have it sent once more.
      if (ask.phase === 'confirmed') learner.patience = Math.min(2 * learner.patience, PATIENCE_MAX);
      // Forget how far the silent peer was, until it reports that again. Otherwise the learner might keep asking it for
      // ever.
      learner.heard.delete(ask.peer);
      this.retry(ask.peer);
    }
    if (nowMs < learner.inquireAtMs) return;
    learner.inquireAtMs = Infinity;
    if (learner.ask !== undefined || learner.known <= learner.chosenUpTo) return;
    if (this.#waitsForFollowed) return this.#ask(this.#followed);
    const isFirst = learner.inquireMs <= this.#tuning.retryMinMs;
    this.inquire();
    // From the second inquiry on, ask for a checkpoint if all peers that are ahead have truncated the next instance.
    // Peers that did not answer the last inquiry cannot serve the log either.
    if (!isFirst && this.#isCutOff) this.#need();
    this.#inquireLater();
  }

  get #pageWaitMs(): number {
    const { retryMinMs, retryMaxMs } = this.#tuning;
    return this.#state.learner.patience * Math.max(retryMinMs, Math.ceil(FIRST_WAIT_SHARE * retryMaxMs));
  }

  /**
   * Handles the case that no peer can serve the missing instances. Asks for a checkpoint if the peers that are ahead
   * have truncated them, and schedules another inquiry.
   */
  #nobodyServes(): void {
    const { alive, learner } = this.#state;
    const haveAllSpoken = [...alive].every((peer) => learner.heard.has(peer));
    if (haveAllSpoken && this.#isCutOff && learner.needsFrom !== learner.chosenUpTo + 1) this.#need();
    this.#inquireLater();
  }

  /** Whether all live peers that know more than this replica have truncated what it needs next. */
  get #isCutOff(): boolean {
    const { alive, learner } = this.#state;
    const have = [...alive].filter((peer) => (learner.heard.get(peer) ?? 0) > learner.chosenUpTo);
    return have.length > 0 && have.every((peer) => this.#hasTruncated(peer));
  }

  #hasTruncated(peer: number): boolean {
    const { keptFrom, chosenUpTo } = this.#state.learner;
    return (keptFrom.get(peer) ?? 1) > chosenUpTo + 1;
  }

  #need(): void {
    const { learner } = this.#state;
    learner.needsFrom = learner.chosenUpTo + 1;
    this.#out.event({ kind: 'needsCheckpoint', from: learner.needsFrom });
  }

  #needNot(): void {
    const { learner } = this.#state;
    this.#out.event({ kind: 'needsNoCheckpoint', from: learner.needsFrom });
    learner.needsFrom = 0;
  }

  /**
   * Schedules an inquiry to all live peers, at growing intervals, if instances are missing here and no peer is known to
   * have them.
   */
  #inquireLater(): void {
    const { learner, alive, nowMs } = this.#state;
    if (learner.known <= learner.chosenUpTo || learner.inquireAtMs !== Infinity) return;
    if (alive.size === 0) return;
    const { retryMinMs, retryMaxMs } = this.#tuning;
    learner.inquireMs = Math.min(Math.max(2 * learner.inquireMs, retryMinMs), retryMaxMs);
    learner.inquireAtMs = nowMs + learner.inquireMs;
  }

  /**
   * Schedules an inquiry if instances are missing here. Perhaps no peer was up when this replica heard that it is
   * behind, and it cannot count on being told again.
   */
  peerUp(nodeId: number): void {
    this.#state.learner.keptFrom.delete(nodeId);
    this.#inquireLater();
  }

  peerDown(nodeId: number): void {
    const { learner } = this.#state;
    learner.heard.delete(nodeId);
    learner.keptFrom.delete(nodeId);
    if (learner.needsFrom !== 0 && !this.#isCutOff) this.#needNot();
    if (learner.ask?.peer === nodeId) this.retry(nodeId);
    else if (nodeId === this.#hooks.followed?.()) this.#askIfBehind(0);
  }

  /** Whether a peer has reported more chosen instances than this replica knows. */
  get isBehind(): boolean {
    const { heard, chosenUpTo } = this.#state.learner;
    for (const theirs of heard.values()) if (theirs > chosenUpTo) return true;
    return false;
  }

  get deadlineMs(): number {
    const { ask, inquireAtMs } = this.#state.learner;
    return Math.min(ask?.deadlineMs ?? Infinity, inquireAtMs);
  }

  #askIfBehind(informer: number): void {
    const { learner } = this.#state;
    // Return if a request is under way, or if no peer is known to be ahead. Nearly every message of a leader takes this
    // exit.
    if (learner.ask !== undefined || learner.known <= learner.chosenUpTo) return;
    if (this.#waitsForFollowed) {
      if (learner.inquireAtMs === Infinity || this.#canServe(this.#followed)) this.#ask(this.#followed);
      return;
    }
    const first = [this.#followed, informer].find((peer) => this.#canServe(peer));
    const server = first ?? this.#pickServer(0);
    if (server === undefined) this.#nobodyServes();
    else this.#ask(server);
  }

  /**
   * The peer that the options prefer as a source of the log (`followNodeId`). It is 0 if there is none, if that peer is
   * down, or if it has deleted the next instance needed here.
   */
  get #followed(): number {
    const peer = this.#hooks.followed?.() ?? 0;
    return this.#state.alive.has(peer) && !this.#hasTruncated(peer) ? peer : 0;
  }

  /** Whether something is missing here, and the preferred peer should still be given time to provide it. */
  get #waitsForFollowed(): boolean {
    const { known, chosenUpTo, inquireMs } = this.#state.learner;
    return known > chosenUpTo && inquireMs < this.#tuning.retryMinMs && this.#followed !== 0;
  }

  /**
   * Waits for the preferred peer, which does not yet have the instances that the leader has announced to this replica.
   * Asks that peer again at growing intervals, and finally asks other peers.
   */
  #awaitFollowed(): void {
    const { learner, nowMs } = this.#state;
    const { announceDelayMs, retryMinMs } = this.#tuning;
    // Wait at least `announceDelayMs`, since within that time the leader announces the same instances to the preferred
    // peer.
    learner.inquireMs = Math.min(Math.max(2 * learner.inquireMs, announceDelayMs, 1), retryMinMs);
    if (learner.inquireMs < retryMinMs) learner.inquireAtMs = nowMs + learner.inquireMs;
    else this.#askIfBehind(0);
  }

  #ask(peer: number): void {
    const { learner, nowMs } = this.#state;
    if (learner.needsFrom !== 0) this.#needNot();
    learner.ask = {
      peer,
      phase: 'asked',
      deadlineMs: nowMs + answerMs(this.#links, this.#tuning.retryMinMs),
    };
    this.#out.send(peer, { kind: 'AskForLearn', from: learner.chosenUpTo + 1 });
  }

  #canServe(peer: number): boolean {
    const { learner, alive } = this.#state;
    return (
      peer !== 0 &&
      alive.has(peer) &&
      !this.#hasTruncated(peer) &&
      (learner.heard.get(peer) ?? 0) > learner.chosenUpTo
    );
  }

  /**
   * Picks the peer to learn from, among those that can serve: the preferred peer if possible, or else any other. The
   * leader is the last choice, since it has other work.
   */
  #pickServer(exceptPeer: number): number | undefined {
    const { learner, leader } = this.#state;
    const servers = [...learner.heard.keys()]
      .filter((peer) => peer !== exceptPeer && this.#canServe(peer))
      .toSorted((a, b) => a - b);
    const followed = this.#followed;
    if (servers.includes(followed)) return followed;
    return servers.find((peer) => peer !== leader.nodeId) ?? servers[0];
  }

  #learn(entry: LearnedValue): boolean {
    const { learner, acceptor } = this.#state;
    const { instanceId, ballot, value } = entry;
    if (
      instanceId <= learner.chosenUpTo ||
      instanceId > learner.chosenUpTo + this.#tuning.acceptAheadInstances
    ) {
      return false;
    }
    if (acceptor.accepted.get(instanceId)?.chosen === true) return false;
    // Store the value without changing the promise, which is kept separately (rule 1, phxpaxos S2).
    const writeSeq = this.#out.record({ instanceId, ballot, chosen: true, value });
    acceptor.accepted.set(instanceId, { ballot, value, chosen: true, writeSeq });
    return true;
  }

  /**
   * Writes a chosen value to the log, unless it is already held there, and returns the number of the write that stores
   * it. Execution waits for that write (rule 6).
   */
  #onDisk(instanceId: number, ballot: Ballot, value: Uint8Array, held: Acceptance | undefined): number {
    if (held !== undefined && sameBytes(held.value, value)) return held.writeSeq;
    return this.#out.record({ instanceId, ballot, chosen: true, value });
  }
}
