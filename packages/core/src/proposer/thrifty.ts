/**
 * Thrifty replication (docs/internals/protocol.md, "Deferred voters"). The leader sends everything at once to just
 * enough voters for a quorum, and these decide it. The other live voters are owed it, and receive what has gathered in
 * one `Accept`, every ten times `announceDelayMs`. By then most of it is chosen, and the same message says so. So they
 * store, conclude and execute it with one write. (A proposal goes to "some set of acceptors": Paxos Made Simple,
 * section 2.2. There Is More Consensus in Egalitarian Parliaments, 2013, calls this "thrifty".)
 *
 * Safety does not depend on this, since an `Accept` may be late or lost at any time. If a needed voter falls silent,
 * the others are sent what is undecided much sooner. All deferred voters are sent the same entries at the same time, so
 * there is one list of what they are owed.
 */

import { appended, NONE } from '../util/lists.ts';
import { isInitial, votersOf } from '../protocol/configuration.ts';
import type { InstanceValue } from '../protocol/messages.ts';
import { mayVote, quorumSystem } from '../protocol/quorum.ts';
import type { ReplicaOptions } from '../protocol/replica-api.ts';
import type { Flight, ReplicaState } from '../state/state.ts';

/** The interval between two messages to deferred voters, in units of `announceDelayMs`. */
const PERIOD = 10;
/**
 * The most bytes that are held back. Larger amounts cost by the byte, not by the message. Sent at the end of a period,
 * they would keep a voter busy for so long that needed voters on the same processors have to wait.
 */
const OWED_BYTES_MAX = 256 * 1024;
/**
 * A needed voter counts as silent if a choice takes this many times as long as usual, and at least `announceDelayMs`.
 */
const PATIENCE = 4;
/** Weight of the last wait in the average of what is usual. */
const LAST_SHARE = 1 / 8;

/** A deferred voter changes places with a needed one after it was quicker this many times in a row. */
const OVERTAKEN_MAX = 16;
/** How many times it counts if a voter was quicker although it was sent the instance later. */
const OVERTAKEN_LATE = 4;
/** A group that rarely proposes on a busy node sends every so many instances to all voters, to see who is quicker. */
const PROBE_INSTANCES = 16;

export class Thrifty {
  readonly #state: ReplicaState;
  readonly #options: ReplicaOptions;

  constructor(state: ReplicaState, options: ReplicaOptions) {
    this.#state = state;
    this.#options = options;
  }

  /** A leader that has only raised its ballot still knows which voters are quick. Any other starts without ranks. */
  lead(): void {
    const { reign, trailing } = this.#state.proposer;
    if (reign === 0) trailing.ranks.clear();
    this.regroup();
  }

  /**
   * Recomputes which voters are deferred, because the configuration, the live nodes or the ranks have changed. The
   * leader itself is always needed, since it executes only what is on its own disk. If the live voters are no quorum,
   * or are all needed for one, nobody is deferred. Nor is anybody while the group is being bootstrapped.
   */
  regroup(): void {
    const { configuration, alive, disks, proposer } = this.#state;
    const { self, tuning } = this.#options;
    if (tuning.announceDelayMs === 0) return;
    const live = votersOf(configuration).filter((nodeId) => nodeId !== self.nodeId && alive.has(nodeId));
    const counts = (nodeId: number): boolean =>
      mayVote(configuration, { nodeId, storageId: disks.get(nodeId) ?? '' });
    const quorums = quorumSystem(configuration);
    const needed = new Set([self.nodeId, ...live.filter(counts)]);
    const isServed = !isInitial(configuration) && quorums.isQuorum(needed);
    // Beginning with the last in rank, leave out every voter without whom the others are still a quorum.
    for (const nodeId of live.toSorted((a, b) => this.#rank(b) - this.#rank(a))) {
      if (needed.delete(nodeId) && !quorums.isQuorum(needed)) needed.add(nodeId);
    }
    proposer.trailing.voters = isServed ? live.filter((nodeId) => !needed.has(nodeId)) : NONE;
  }

  has(nodeId: number): boolean {
    return this.#state.proposer.trailing.voters.includes(nodeId);
  }

  /** Nothing was in flight before the present proposals. */
  began(): void {
    const { proposer, nowMs } = this.#state;
    proposer.trailing.waitsSinceMs = nowMs;
  }

  /** An instance was chosen. If several are chosen in one turn, only the first one says how long it took. */
  chose(): void {
    const { proposer, nowMs } = this.#state;
    const { trailing } = proposer;
    const tookMs = nowMs - trailing.waitsSinceMs;
    if (tookMs > 0) trailing.usualMs += (tookMs - trailing.usualMs) * LAST_SHARE;
    trailing.waitsSinceMs = nowMs;
  }

  /**
   * Adds proposals to what is owed, and returns true; or returns false if they must be sent at once. That is the case
   * if the period is over (but see `#joinsOtherGroups`), if one of them is a change of configuration (nothing follows
   * it until it is concluded), if a deferred voter made one of them and waits for it, or if the list would exceed a
   * window or `OWED_BYTES_MAX`.
   */
  defer(entries: readonly InstanceValue[]): boolean {
    const { proposer, nowMs } = this.#state;
    const { trailing, changeAt } = proposer;
    const { windowInstances } = this.#options.tuning;
    if (trailing.voters.length === 0 || changeAt !== 0) return false;
    if (nowMs >= this.#dueMs && !this.#joinsOtherGroups(entries)) return false;
    let bytes = trailing.owedBytes;
    for (const entry of entries) {
      bytes += entry.value.length;
      if (this.#isOfTheirs(entry)) return false;
    }
    if (trailing.owed.length + entries.length > windowInstances || bytes > OWED_BYTES_MAX) return false;
    if (!this.owes) this.#beginPeriod();
    for (const entry of entries) {
      const flight = proposer.inflight.get(entry.instanceId);
      if (flight !== undefined) flight.isLate = true;
      trailing.owed = appended(trailing.owed, entry);
    }
    trailing.owedBytes = bytes;
    return true;
  }

  /** Returns what is owed, which is sent now. */
  take(): readonly InstanceValue[] {
    const { trailing } = this.#state.proposer;
    const { owed } = trailing;
    if (trailing.voters.length > 0) this.#beginPeriod();
    if (owed.length === 0) return owed;
    trailing.owed = NONE;
    trailing.owedBytes = 0;
    return owed;
  }

  get owes(): boolean {
    return this.#state.proposer.trailing.owed.length > 0;
  }

  /** Whether to send what is owed now: its time has come, a deferred voter waits, or the window drains. */
  get isDue(): boolean {
    const { proposer, nowMs } = this.#state;
    const { trailing, askers, transferTo } = proposer;
    if (!this.owes) return false;
    return nowMs >= this.#dueMs || transferTo !== 0 || trailing.voters.some((voter) => askers.has(voter));
  }

  get deadlineMs(): number {
    return this.owes ? this.#dueMs : Infinity;
  }

  /** Sooner if some of what is owed is not chosen yet, and a needed voter seems to be silent. */
  get #dueMs(): number {
    const { proposer, learner } = this.#state;
    const { owed, dueMs, waitsSinceMs, usualMs } = proposer.trailing;
    const last = owed.at(-1);
    if (last === undefined || last.instanceId <= learner.chosenUpTo) return dueMs;
    return Math.min(dueMs, waitsSinceMs + Math.max(this.#options.tuning.announceDelayMs, PATIENCE * usualMs));
  }

  /**
   * A voter has accepted an instance. The needed voters should be the quicker ones; the order of the answers shows that
   * without a clock. Returns whether two voters have changed places.
   */
  accepted(nodeId: number, { acks, isLate }: Flight): boolean {
    const { trailing } = this.#state.proposer;
    if (trailing.voters.length === 0 || nodeId === this.#options.self.nodeId) return false;
    if (!this.has(nodeId)) {
      if (trailing.overtaken === 0 || isLate || this.#awaited(acks) !== 0) return false;
      if (!trailing.voters.some((voter) => acks.has(voter))) trailing.overtaken = 0;
      return false;
    }
    const awaited = this.#awaited(acks);
    if (awaited === 0) return false;
    trailing.overtaken += isLate ? OVERTAKEN_LATE : 1;
    if (trailing.overtaken < OVERTAKEN_MAX) return false;
    trailing.overtaken = 0;
    const [rank, better] = [this.#rank(nodeId), this.#rank(awaited)];
    trailing.ranks.set(nodeId, better).set(awaited, rank);
    return true;
  }

  get #periodMs(): number {
    return PERIOD * this.#options.tuning.announceDelayMs;
  }

  /** All groups of a node use the same times, so their messages share a payload. */
  #beginPeriod(): void {
    const { proposer, nowMs } = this.#state;
    proposer.trailing.dueMs = (Math.floor(nowMs / this.#periodMs) + 1) * this.#periodMs;
  }

  /**
   * Whether to hold back the first proposals after a pause. On an idle node there is nothing to gain. But a load that is
   * spread over many groups consists of such proposals only, and the deferred voters would write each one by itself.
   */
  #joinsOtherGroups(entries: readonly InstanceValue[]): boolean {
    const { proposer, learner, nowMs } = this.#state;
    const { wroteAtMs = -Infinity } = this.#options.activity ?? {};
    if (this.owes || nowMs - wroteAtMs >= this.#periodMs || proposer.trailing.overtaken > 0) return false;
    // The first instances of a reign tell the others who the master is.
    if (proposer.readyAt === 0 || proposer.readyAt > learner.chosenUpTo) return false;
    return entries.every(({ instanceId }) => instanceId % PROBE_INSTANCES !== 0);
  }

  /** Whether a deferred voter has a proposal in this instance. */
  #isOfTheirs({ instanceId }: InstanceValue): boolean {
    const flight = this.#state.proposer.inflight.get(instanceId);
    if (flight === undefined || flight.origins.length === 0) return false;
    return flight.origins.some((origin) => this.has(origin));
  }

  /** A needed voter that has not accepted it yet; 0: none. */
  #awaited(acks: ReadonlySet<number>): number {
    const { configuration, alive } = this.#state;
    for (const nodeId of votersOf(configuration)) {
      const isNeeded = nodeId !== this.#options.self.nodeId && alive.has(nodeId) && !this.has(nodeId);
      if (isNeeded && !acks.has(nodeId)) return nodeId;
    }
    return 0;
  }

  /**
   * The voters with the lowest ranks are needed. By default these are the ones whose ids follow the leader's id, in a
   * ring, so that leaders on different nodes rely on different followers.
   */
  #rank(nodeId: number): number {
    const { ranks } = this.#state.proposer.trailing;
    return ranks.get(nodeId) ?? (nodeId - this.#options.self.nodeId) & 0xffff;
  }
}
