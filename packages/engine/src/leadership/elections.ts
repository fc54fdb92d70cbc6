/**
 * Schedules the election campaigns of all groups on this node that have no leader. Each group campaigns after a delay
 * that depends on this node's rank in the group. So the leaders of many groups spread over the nodes, and two
 * candidates seldom collide. The number of concurrent campaigns is limited. A campaign begins with a dry run, so an
 * unnecessary campaign disturbs nobody.
 *
 * Computing the rank needs no messages. The rank follows from the node's own priority for the group, from whether the
 * node is behind in the log, and from its place in an order that all nodes compute alike. A node with a lower priority
 * simply waits longer. A node whose machines lag gives way to a voter whose machines are up to date, whatever its
 * priority.
 */

import { ballotNode, membersOf, quorumSystem, votersOf, type Ballot, type Configuration } from '@gaios/core';
import { isOnlyVoter } from '@gaios/core/internal';
import { inRank } from '@gaios/sm-base/internal';
import { PRIORITY_MAX } from '../api/limits.ts';
import type { Due } from '../util/deadlines.ts';
import type { Priorities } from './priorities.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { PeerLiveness } from '../peers/liveness.ts';

/** A group, as elections see it. */
export interface Candidate {
  readonly groupIdx: number;
  /** No live leader is known, and this node may stand for election. */
  readonly needsLeader: boolean;
  /**
   * Whether another voter would be a better leader, because only this node's machines lag, or because this node has
   * just given up the lead over its poor links.
   */
  readonly givesWay: boolean;
  /**
   * The peers say that this node is not a member. Its replica is empty, and a campaign only asks the peers for the
   * members again.
   */
  readonly isOutside: boolean;
  readonly view: {
    readonly role: string;
    readonly configuration: Configuration;
    /** Ballot of the last known leader. */
    readonly ballot: Ballot;
    readonly promised: Ballot;
    readonly highestSeen: Ballot;
    /** Node of the last known leader; 0: none, or it gave up leadership itself. */
    readonly lastLeader: number;
    /** A peer is known to have more of the log. */
    readonly isBehind: boolean;
  };
  campaign(mayStand: boolean): void;
}

/**
 * The longest time for which this node defers its campaign, in election timeouts. It defers to a last leader whose node
 * may be alive, to nodes of a better rank, and to nodes that would lead better.
 */
const PATIENCE = 2;
/**
 * How many groups must lack a leader before this node waits for better-ranked nodes to finish their elections
 * (`#yieldsUntil`). With fewer groups, the delays by rank are long enough.
 */
const RUSH = 64;
/**
 * How many times a second a node asks its peers for the members of groups that it is not in, summed over all such
 * groups.
 */
const POLLS_PER_SECOND = 20;

class Candidacy implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  /**
   * Whether this candidacy counts towards `electionConcurrency`. It does while its campaign runs, and from the moment
   * that it is taken from the queue.
   */
  running = false;
  isCalled = false;
  /** The last ballot of a rival candidate for which this node has waited. */
  rival: Ballot = 0;
  /** When this node began to wait for `rival`. */
  rivalSinceMs = 0;
  /** When the wait for the present attempt began. */
  fromMs: number;
  /** When the group was first seen without a leader. */
  readonly sinceMs: number;
  /**
   * The first time at which this node was free to stand for election (`#noteFree`). Undefined if it has not been free
   * yet, or if it has the highest priority and so waits for nobody.
   */
  freeMs: number | undefined;
  /** When a replica that is no member may ask for the members again. */
  pollMs = 0;
  readonly group: Candidate;
  readonly #owner: Elections;

  constructor(owner: Elections, group: Candidate, nowMs: number) {
    this.#owner = owner;
    this.group = group;
    this.sinceMs = nowMs;
    this.fromMs = nowMs;
  }

  onDue(nowMs: number): void {
    this.#owner.due(this, nowMs);
  }
}

interface Liveness extends Pick<PeerLiveness, 'isUp' | 'graceUntilMs' | 'isFreeOf'> {
  readonly disks: { readonly electionDelayMs: number };
}

export class Elections {
  readonly #node: NodeContext;
  readonly #liveness: Liveness;
  readonly #priorities: Pick<Priorities, 'of'>;
  readonly #candidacies = new Map<Candidate, Candidacy>();
  /** The candidacies that are due, but have to wait because too many campaigns are running. */
  readonly #queue = new Set<Candidacy>();
  #running = 0;
  #closed = false;
  /** When a group last found its leader. */
  #foundMs = -Infinity;

  constructor(node: NodeContext, liveness: Liveness, priorities: Pick<Priorities, 'of'>) {
    this.#node = node;
    this.#priorities = priorities;
    this.#liveness = liveness;
  }

  /** Number of groups without a leader. */
  get size(): number {
    return this.#candidacies.size;
  }

  /**
   * Schedules a campaign if the group needs one, and otherwise cancels it. Call it when the group may have lost or
   * found its leader.
   */
  consider(group: Candidate): void {
    const candidacy = this.#candidacies.get(group);
    const needed = !this.#closed && (group.needsLeader || this.#campaigns(group));
    if (!needed) {
      if (candidacy === undefined) return;
      this.#foundMs = this.#node.clock.monotonicMs();
      this.#drop(candidacy);
      return;
    }
    if (candidacy === undefined) this.#schedule(group);
  }

  /**
   * Brings the group's next campaign forward, so that only its delay by rank is left. Call it when the set of live
   * voters has changed.
   */
  hurry(group: Candidate): void {
    this.consider(group);
    const candidacy = this.#candidacies.get(group);
    if (candidacy === undefined || candidacy.running || this.#queue.has(candidacy)) return;
    const nowMs = this.#node.clock.monotonicMs();
    this.#noteFree(candidacy, nowMs);
    const dueMs = nowMs + this.#delayMs(group);
    if (dueMs >= candidacy.dueMs) return;
    candidacy.fromMs = nowMs;
    this.#node.deadlines.set(candidacy, dueMs);
  }

  /**
   * Hurries the campaigns of all groups. Call it when the support between nodes has changed, since they may succeed
   * then.
   */
  hurryAll(): void {
    for (const group of this.#candidacies.keys()) this.hurry(group);
  }

  close(): void {
    this.#closed = true;
    for (const candidacy of this.#candidacies.values()) this.#drop(candidacy);
  }

  /** @internal */
  due(candidacy: Candidacy, nowMs: number): void {
    const { group } = candidacy;
    const { deadlines } = this.#node;
    // If the campaign is still under way, only check again later. A campaign ends by itself.
    if (this.#campaigns(group))
      return deadlines.set(candidacy, nowMs + this.#node.options.tuning.electionRetryMs);
    const { isCalled } = candidacy;
    candidacy.isCalled = false;
    // Release the slot of a campaign that has ended, so that its retry comes after the candidacies that wait in the
    // queue.
    if (!isCalled) this.#release(candidacy);
    if (!group.needsLeader) return this.#drop(candidacy);
    const dueMs = this.#notBeforeMs(candidacy, nowMs);
    if (dueMs > nowMs) {
      this.#release(candidacy);
      deadlines.set(candidacy, dueMs);
    } else if (isCalled || this.#running < this.#node.options.tuning.electionConcurrency)
      this.#campaign(candidacy, nowMs);
    else this.#queue.add(candidacy);
  }

  #notBeforeMs(candidacy: Candidacy, nowMs: number): number {
    const { group } = candidacy;
    if (nowMs < this.#liveness.graceUntilMs) return this.#liveness.graceUntilMs + this.#delayMs(group);
    if (!this.#hasLivePeer(group)) return nowMs + this.#node.options.tuning.electionRetryMs;
    // Check again within an election timeout, even if the next poll is later. The replica may become a member at any
    // moment, and must not miss an election then.
    if (group.isOutside && nowMs < candidacy.pollMs)
      return Math.min(candidacy.pollMs, nowMs + this.#node.options.tuning.electionTimeoutMs);
    if (group.givesWay && this.#isPatient(candidacy, nowMs)) return nowMs + this.#retryMs();
    const yieldedMs = Math.max(this.#yieldsUntil(candidacy, nowMs), this.#outrankedUntil(candidacy, nowMs));
    if (yieldedMs > nowMs) return yieldedMs;
    return this.#waitsForRival(candidacy, nowMs) ? nowMs + this.#retryMs() : nowMs;
  }

  #schedule(group: Candidate): void {
    const candidacy = new Candidacy(this, group, this.#node.clock.monotonicMs());
    this.#candidacies.set(group, candidacy);
    this.#noteFree(candidacy, candidacy.sinceMs);
    this.#node.deadlines.set(candidacy, this.#node.clock.monotonicMs() + this.#delayMs(group));
  }

  #campaign(candidacy: Candidacy, nowMs: number): void {
    if (!candidacy.running) this.#running++;
    candidacy.running = true;
    this.#node.deadlines.set(candidacy, nowMs + this.#retryMs());
    if (candidacy.group.isOutside) candidacy.pollMs = nowMs + this.#pollDelayMs(candidacy, nowMs);
    candidacy.group.campaign(this.#isFree(candidacy, nowMs));
  }

  /**
   * Returns how long a replica that is not a member waits before it asks for the members again. The delay doubles up to
   * `retryMaxMs`, and grows with the number of groups. The replica need not ask often, since a leader tells a node that
   * it has been added. This keeps the invariant that work which nobody has asked for is spread out, and backs off.
   */
  #pollDelayMs({ sinceMs }: Candidacy, nowMs: number): number {
    const backOffMs = Math.min(nowMs - sinceMs, this.#node.options.tuning.retryMaxMs);
    return this.#jittered(Math.max(backOffMs, (1000 * this.#candidacies.size) / POLLS_PER_SECOND));
  }

  #isFree(candidacy: Candidacy, nowMs: number): boolean {
    return !this.#isPatient(candidacy, nowMs) || this.#mayStand(candidacy.group);
  }

  #noteFree(candidacy: Candidacy, nowMs: number): void {
    const { group } = candidacy;
    if (this.#node.options.masterPriority(group.groupIdx) === PRIORITY_MAX) return;
    if (this.#hasLivePeer(group) && this.#isFree(candidacy, nowMs)) candidacy.freeMs ??= nowMs;
  }

  /**
   * Returns until when this node leaves an election to live voters with a higher priority. Nobody can stand until a
   * peer is up and the support for the last leader has ended. That wait can use up the ordinary delay by priority, so
   * the delay is counted again from its end.
   */
  #outrankedUntil(candidacy: Candidacy, nowMs: number): number {
    this.#noteFree(candidacy, nowMs);
    if (candidacy.freeMs === undefined) return nowMs;
    const { groupIdx, view } = candidacy.group;
    const { masterPriority, tuning } = this.#node.options;
    const live = votersOf(view.configuration).filter((voter) => this.#liveness.isUp(voter));
    const steps = Math.max(
      0,
      ...live.map((voter) => this.#priorities.of(voter, groupIdx) - masterPriority(groupIdx)),
    );
    return candidacy.freeMs + steps * tuning.electionPriorityMs;
  }

  #isPatient({ sinceMs }: Candidacy, nowMs: number): boolean {
    return nowMs - sinceMs < PATIENCE * this.#node.options.tuning.electionTimeoutMs;
  }

  /**
   * Whether a quorum of voters has stopped supporting the last leader. A voter that still supports the leader would
   * promise nothing. If the links form a chain, this rule keeps the node at the end of the chain from campaigning, and
   * that node follows what the others decide.
   *
   * A false result only delays the campaign, because the last leader's node may be alive without leading, and never say
   * so. After `PATIENCE`, the campaign may begin anyway. Its dry run disturbs no node that follows a leader, and makes
   * a voter that still supports a leader ask whether that node still leads.
   */
  #mayStand({ view }: Candidate): boolean {
    const { nodeId } = this.#node;
    const { lastLeader, configuration } = view;
    if (lastLeader === 0 || lastLeader === nodeId) return true;
    const free = votersOf(configuration).filter((voter) => this.#liveness.isFreeOf(voter, lastLeader));
    return quorumSystem(configuration).isQuorum(new Set(free));
  }

  /**
   * Whether another member is up, or this node is the only voter. Otherwise a campaign is pointless, and `hurry` is
   * called when a peer comes up. A learner counts, too: all voters that this node knows may be gone for good, and the
   * learner may know their successors.
   */
  #hasLivePeer({ view }: Candidate): boolean {
    const { nodeId } = this.#node;
    return (
      membersOf(view.configuration).some((member) => member !== nodeId && this.#liveness.isUp(member)) ||
      isOnlyVoter(view.configuration, nodeId)
    );
  }

  /**
   * Returns until when this node leaves an election to better-ranked nodes. When very many groups lose their leaders at
   * once, those nodes need more time than the delays by rank give them. While groups keep finding leaders, those nodes
   * are evidently at work, so this node does not compete.
   */
  #yieldsUntil({ group, fromMs }: Candidacy, nowMs: number): number {
    const { electionRetryMs, electionTimeoutMs } = this.#node.options.tuning;
    if (this.#candidacies.size < RUSH || nowMs >= fromMs + PATIENCE * electionTimeoutMs) return nowMs;
    const untilMs = this.#foundMs + electionRetryMs;
    return untilMs > nowMs && this.#rank(group) > 0 ? untilMs : nowMs;
  }

  #retryMs(): number {
    return this.#jittered(this.#node.options.tuning.electionRetryMs);
  }

  /**
   * Returns a random time between 0.5 and 1.5 times the delay, so that two candidates that collided do not collide
   * again.
   */
  #jittered(delayMs: number): number {
    return delayMs * (0.5 + this.#node.random.next());
  }

  /**
   * Whether to delay the campaign for a rival candidate. This node waits once for each ballot of a rival. A rival is a
   * live node to which this node has promised a higher ballot than that of any known leader. Such a node is
   * campaigning, or was the leader when all nodes were stopped. Campaigning with an even higher ballot would depose it
   * just as it begins to lead. With many groups on a busy computer, where a campaign takes longer than the delays by
   * rank, this could go on for ever.
   *
   * While disks are slow, the wait is longer. It then begins as soon as this node hears of the rival's ballot, since
   * the rival asks for no promise until its own promise is on disk.
   */
  #waitsForRival(candidacy: Candidacy, nowMs: number): boolean {
    const { promised, highestSeen, ballot } = candidacy.group.view;
    const { electionDelayMs } = this.#liveness.disks;
    const bid = electionDelayMs > 0 ? Math.max(promised, highestSeen) : promised;
    const rival = ballotNode(bid);
    if (bid <= ballot || rival === this.#node.nodeId || !this.#liveness.isUp(rival)) return false;
    if (bid === candidacy.rival) return nowMs < candidacy.rivalSinceMs + electionDelayMs;
    candidacy.rival = bid;
    candidacy.rivalSinceMs = nowMs;
    return true;
  }

  #drop(candidacy: Candidacy): void {
    this.#candidacies.delete(candidacy.group);
    this.#queue.delete(candidacy);
    this.#node.deadlines.remove(candidacy);
    this.#release(candidacy);
  }

  #release(candidacy: Candidacy): void {
    if (!candidacy.running) return;
    candidacy.running = false;
    this.#running--;
    for (const next of this.#queue) {
      this.#queue.delete(next);
      next.running = true;
      next.isCalled = true;
      this.#running++;
      // Start the next campaign from a deadline that is due at once, so that it does not run inside the present call.
      this.#node.deadlines.set(next, this.#node.clock.monotonicMs());
      return;
    }
  }

  #campaigns(group: Candidate): boolean {
    const { role } = group.view;
    return role === 'dry-run' || role === 'preparing';
  }

  #delayMs(group: Candidate): number {
    const { random } = this.#node;
    const byPriority =
      (PRIORITY_MAX - this.#node.options.masterPriority(group.groupIdx)) *
      this.#node.options.tuning.electionPriorityMs;
    return (
      byPriority +
      this.#rank(group) * this.#node.options.tuning.electionStaggerMs +
      random.next() * this.#node.options.tuning.electionJitterMs
    );
  }

  /**
   * Returns the place of this node among the live voters, where 0 campaigns first. The last leader comes first, since
   * its followers support nobody else yet. After a restart, it knows that it led because the ballot that it has
   * promised is its own. A node that is behind in the log comes last. So does a voter that is leaving the group: it
   * could only hand over again, and may be leaving because it keeps crashing.
   */
  #rank({ groupIdx, view }: Candidate): number {
    const { nodeId } = this.#node;
    const { configuration, ballot, promised } = view;
    const live = inRank(groupIdx, votersOf(configuration)).filter(
      (voter) => voter === nodeId || this.#liveness.isUp(voter),
    );
    const last = ballot === 0 ? ballotNode(promised) : view.lastLeader;
    const stays = configuration.members.some((each) => each.nodeId === nodeId && each.role === 'voter');
    if (view.isBehind || (live.includes(nodeId) && !stays)) return live.length;
    if (last === nodeId) return 0;
    const place = Math.max(0, live.indexOf(nodeId));
    const lastAt = live.indexOf(last);
    return lastAt > place ? place + 1 : place;
  }
}
