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

/** The first wait for a page, as a share of `retryMaxMs`. It is short, since another peer may have a better link. */
const FIRST_WAIT_SHARE = 1 / 4;
/** The longest wait for a page, as a multiple of the first. */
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

  /** A peer knows everything up to `chosenUpTo`. If some of it is missing here, the learner asks for it at once. */
  hear(peer: number, chosenUpTo: number): void {
    const { learner } = this.#state;
    if (chosenUpTo > (learner.heard.get(peer) ?? 0)) learner.heard.set(peer, chosenUpTo);
    learner.known = Math.max(learner.known, chosenUpTo);
    this.#askIfBehind(peer);
  }

  /** Asks all live peers how far the group is, because no leader tells this node and it cannot become leader itself. */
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
    // The peer may also truncate its log in the middle of a stream.
    const isGone = message.minChosen > learner.chosenUpTo + 1;
    if (ask?.peer !== peer || (ask.phase !== 'asked' && !isGone)) return this.#askIfBehind(peer);
    learner.ask = undefined;
    if (isGone) return this.#askIfBehind(0);
    // The peer has lost in a crash what it said it knew. Another one may have it.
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

  /** A checkpoint has replaced what was missing. Continues from there. */
  restored(): void {
    const { learner } = this.#state;
    learner.ask = undefined;
    learner.inquireMs = 0;
    if (learner.needsFrom !== 0) this.#needNot();
    this.advance();
    // A peer that had no more than this may have the next instances by now, such as the sender of the checkpoint. It
    // may even be the only one that has them. So forget how far these peers were, and ask them again.
    for (const [peer, upTo] of learner.heard) if (upTo <= learner.chosenUpTo) learner.heard.delete(peer);
    this.#askIfBehind(0);
  }

  tick(): void {
    const { learner, nowMs } = this.#state;
    const { ask } = learner;
    if (ask !== undefined && nowMs >= ask.deadlineMs && this.#links.isReceiving(ask.peer, 'SendLearnValue'))
      ask.deadlineMs = nowMs + this.#pageWaitMs;
    if (ask !== undefined && nowMs >= ask.deadlineMs) {
      // The page may still be on its way, and each further request would have it sent once more.
      if (ask.phase === 'confirmed') learner.patience = Math.min(2 * learner.patience, PATIENCE_MAX);
      // The peer must say again what it has. Otherwise it might be asked for ever.
      learner.heard.delete(ask.peer);
      this.retry(ask.peer);
    }
    if (nowMs < learner.inquireAtMs) return;
    learner.inquireAtMs = Infinity;
    if (learner.ask !== undefined || learner.known <= learner.chosenUpTo) return;
    if (this.#waitsForFollowed) return this.#ask(this.#followed);
    const isFirst = learner.inquireMs <= this.#tuning.retryMinMs;
    this.inquire();
    // Peers that did not answer the last inquiry cannot serve either.
    if (!isFirst && this.#isCutOff) this.#need();
    this.#inquireLater();
  }

  get #pageWaitMs(): number {
    const { retryMinMs, retryMaxMs } = this.#tuning;
    return this.#state.learner.patience * Math.max(retryMinMs, Math.ceil(FIRST_WAIT_SHARE * retryMaxMs));
  }

  /** No peer can be asked for what is missing. If those that have it have truncated it, a checkpoint is needed. */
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

  /** Something is missing here, and no peer is known to have it. Asks all of them, at growing intervals. */
  #inquireLater(): void {
    const { learner, alive, nowMs } = this.#state;
    if (learner.known <= learner.chosenUpTo || learner.inquireAtMs !== Infinity) return;
    if (alive.size === 0) return;
    const { retryMinMs, retryMaxMs } = this.#tuning;
    learner.inquireMs = Math.min(Math.max(2 * learner.inquireMs, retryMinMs), retryMaxMs);
    learner.inquireAtMs = nowMs + learner.inquireMs;
  }

  /** Nobody may have been up when this replica heard that it is behind, and it cannot count on hearing that again. */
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

  /** Whether a peer has said that it has more. */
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
    // Nearly every message of a leader ends here: no peer is known to have more.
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

  /** The preferred peer, while it is up and has not deleted what is needed; 0: none. */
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
   * The preferred peer has not learned yet what the leader has told this replica. Asks it again at growing intervals,
   * and then asks others.
   */
  #awaitFollowed(): void {
    const { learner, nowMs } = this.#state;
    const { announceDelayMs, retryMinMs } = this.#tuning;
    // Within the first interval, the leader tells it what this replica was told.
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

  /** The preferred peer, or any other that has more. The leader only if no other can serve, since it has other work. */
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
    // The promise is stored separately and stays as it is (rule 1, phxpaxos S2).
    const writeSeq = this.#out.record({ instanceId, ballot, chosen: true, value });
    acceptor.accepted.set(instanceId, { ballot, value, chosen: true, writeSeq });
    return true;
  }

  /** Rule 6: only what is on this disk is executed. Returns the write that puts the value there. */
  #onDisk(instanceId: number, ballot: Ballot, value: Uint8Array, held: Acceptance | undefined): number {
    if (held !== undefined && sameBytes(held.value, value)) return held.writeSeq;
    return this.#out.record({ instanceId, ballot, chosen: true, value });
  }
}
