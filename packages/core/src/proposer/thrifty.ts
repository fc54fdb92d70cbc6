/**
 * Thrifty replication (docs/internals/protocol.md, "Deferred voters"). The leader sends each proposal at once to just
 * enough voters for a quorum. These are the needed voters. The other live voters are deferred: the leader collects the
 * instances that it owes them, and sends these in one `Accept`, at intervals of ten times `announceDelayMs`. By then
 * most of the instances are chosen, and the same message says so. So a deferred voter stores, concludes and executes
 * them with one write. (A proposal goes to "some set of acceptors": Paxos Made Simple, section 2.2. There Is More
 * Consensus in Egalitarian Parliaments, 2013, calls this "thrifty".)
 *
 * Safety does not depend on this, since an `Accept` may be late or lost at any time. If a needed voter falls silent,
 * the deferred voters are sent the undecided instances much sooner. All deferred voters are sent the same entries at
 * the same time, so there is one list of what they are owed.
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
 * The most bytes that are held back from deferred voters. Batching gains little beyond this size, where the cost
 * depends on the bytes and not on the number of messages. A larger batch would also keep a voter busy for so long that
 * needed voters on the same processors have to wait.
 */
const OWED_BYTES_MAX = 256 * 1024;
/**
 * A needed voter counts as silent if choosing an instance takes this many times as long as usual, and at least
 * `announceDelayMs`.
 */
const PATIENCE = 4;
/** The weight of the latest sample in `usualMs`, the moving average of the time until an instance is chosen. */
const LAST_SHARE = 1 / 8;

/** A deferred voter swaps places with a needed voter after it has answered first this many times in a row. */
const OVERTAKEN_MAX = 16;
/**
 * If a deferred voter answers first although it was sent the instance later, that counts this many times towards
 * `OVERTAKEN_MAX`.
 */
const OVERTAKEN_LATE = 4;
/**
 * A group that rarely proposes on a busy node sends one in this many instances to all voters at once, to find out which
 * voters are quicker.
 */
const PROBE_INSTANCES = 16;

export class Thrifty {
  readonly #state: ReplicaState;
  readonly #options: ReplicaOptions;

  constructor(state: ReplicaState, options: ReplicaOptions) {
    this.#state = state;
    this.#options = options;
  }

  /**
   * Picks the deferred voters when this node begins to lead. The ranks of the voters are reset, unless the leader has
   * only raised its ballot and so still knows which voters are quick.
   */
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

  /** Starts timing the wait for the next chosen instance. Call this when a proposal enters an empty window. */
  began(): void {
    const { proposer, nowMs } = this.#state;
    proposer.trailing.waitsSinceMs = nowMs;
  }

  /**
   * Updates the average time until an instance is chosen. If several instances are chosen in one turn, only the first
   * gives a sample.
   */
  chose(): void {
    const { proposer, nowMs } = this.#state;
    const { trailing } = proposer;
    const tookMs = nowMs - trailing.waitsSinceMs;
    if (tookMs > 0) trailing.usualMs += (tookMs - trailing.usualMs) * LAST_SHARE;
    trailing.waitsSinceMs = nowMs;
  }

  /**
   * Holds these proposals back from the deferred voters and returns true, or returns false if they must be sent at
   * once. They must be sent at once if:
   *
   * - the period is over (but see `#joinsOtherGroups`);
   * - one of them is a change of configuration, since nothing follows a change until it is concluded;
   * - a deferred voter made one of them, and so waits for it;
   * - the list of owed instances would exceed a window or `OWED_BYTES_MAX`.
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

  /** Removes and returns the instances that were held back, and begins a new period. The caller must send them now. */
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

  /**
   * Whether the instances that were held back must be sent now: their time has come, a deferred voter waits for them,
   * or the window drains for a handover.
   */
  get isDue(): boolean {
    const { proposer, nowMs } = this.#state;
    const { trailing, askers, transferTo } = proposer;
    if (!this.owes) return false;
    return nowMs >= this.#dueMs || transferTo !== 0 || trailing.voters.some((voter) => askers.has(voter));
  }

  get deadlineMs(): number {
    return this.owes ? this.#dueMs : Infinity;
  }

  /**
   * When the instances that were held back must be sent. That is the end of the period, or sooner if some of them are
   * not chosen yet and a needed voter seems to be silent.
   */
  get #dueMs(): number {
    const { proposer, learner } = this.#state;
    const { owed, dueMs, waitsSinceMs, usualMs } = proposer.trailing;
    const last = owed.at(-1);
    if (last === undefined || last.instanceId <= learner.chosenUpTo) return dueMs;
    return Math.min(dueMs, waitsSinceMs + Math.max(this.#options.tuning.announceDelayMs, PATIENCE * usualMs));
  }

  /**
   * Handles a voter's acceptance of an instance, and swaps a deferred voter with a needed one if it keeps answering
   * first. The needed voters should be the quicker ones, and the order of the answers shows that without a clock.
   * Returns whether two voters were swapped.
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

  /**
   * Sets the next time for sending to the deferred voters. It is a multiple of the period, so that all groups of a node
   * send at the same moment and their messages share a payload.
   */
  #beginPeriod(): void {
    const { proposer, nowMs } = this.#state;
    proposer.trailing.dueMs = (Math.floor(nowMs / this.#periodMs) + 1) * this.#periodMs;
  }

  /**
   * Whether to hold back the first proposals after a pause, too, which is done if the node has recently written for any
   * group. On an idle node there is nothing to gain. But if a load is spread over many groups, every proposal follows a
   * pause in its group, and the deferred voters would need a separate write for each.
   */
  #joinsOtherGroups(entries: readonly InstanceValue[]): boolean {
    const { proposer, learner, nowMs } = this.#state;
    const { wroteAtMs = -Infinity } = this.#options.activity ?? {};
    if (this.owes || nowMs - wroteAtMs >= this.#periodMs || proposer.trailing.overtaken > 0) return false;
    // Do not hold back a new leader's first instances, since they tell the other nodes who the master is.
    if (proposer.readyAt === 0 || proposer.readyAt > learner.chosenUpTo) return false;
    return entries.every(({ instanceId }) => instanceId % PROBE_INSTANCES !== 0);
  }

  /** Whether a deferred voter has a proposal in this instance. */
  #isOfTheirs({ instanceId }: InstanceValue): boolean {
    const flight = this.#state.proposer.inflight.get(instanceId);
    if (flight === undefined || flight.origins.length === 0) return false;
    return flight.origins.some((origin) => this.has(origin));
  }

  /** Returns a needed voter that is not among `acks`, or 0 if all needed voters have accepted. */
  #awaited(acks: ReadonlySet<number>): number {
    const { configuration, alive } = this.#state;
    for (const nodeId of votersOf(configuration)) {
      const isNeeded = nodeId !== this.#options.self.nodeId && alive.has(nodeId) && !this.has(nodeId);
      if (isNeeded && !acks.has(nodeId)) return nodeId;
    }
    return 0;
  }

  /**
   * Returns the rank of a voter. The voters with the lowest ranks form the quorum. By default these are the voters
   * whose ids follow the leader's id, in a ring, so that leaders on different nodes rely on different followers.
   */
  #rank(nodeId: number): number {
    const { ranks } = this.#state.proposer.trailing;
    return ranks.get(nodeId) ?? (nodeId - this.#options.self.nodeId) & 0xffff;
  }
}
