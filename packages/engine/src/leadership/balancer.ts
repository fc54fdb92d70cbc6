/**
 * Implements `balanceMasters`. A node asks the leaders of the groups that it should lead to hand them over, and hands
 * over its own groups when it is asked. A group should be led by the node with the highest `masterPriority`. Among
 * equal priorities, the preferred leader comes first (preferred-leaders.ts), and then the group's own order of the
 * voters decides (`inRank`). This is a total order, so each transfer goes to a better node, and groups do not move back
 * and forth.
 *
 * Both nodes must have been up for a while, and the number of requests per second is limited. A leader hands over one
 * group at a time, and only to a voter that has caught up. Before that, it lets the master's work in the group finish.
 * A node that gets no answer asks again at growing intervals. After a refusal, it does not ask again while the leader
 * keeps its ballot, so a balanced cluster sends no messages. A node does not ask for a group that its user made it give
 * up.
 */

import { boundStorage, votersOf, type Configuration } from '@gaios/core';
import type { LeadMessage } from '@gaios/master';
import { inRank } from '@gaios/sm-base/internal';
import type { Due } from '../util/deadlines.ts';
import type { PreferredLeaders } from './preferred-leaders.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { PeerSender } from '../peers/peer-sender.ts';

/** A group, as the balancer sees it. */
export interface Balanced {
  readonly groupIdx: number;
  readonly leads: boolean;
  /** Whether this replica votes, executes and has caught up. */
  readonly mayLead: boolean;
  readonly view: { readonly leader: number; readonly ballot: number; readonly configuration: Configuration };
  laggards(): readonly number[];
  /** Hands the group over to `nodeId`. Resolves when the transfer has ended, even if it has failed. */
  yieldTo(nodeId: number): Promise<void>;
}

/** Lets the master's work in a group finish before a hand-over. See `Services.finishWork`. */
type FinishWork = (groupIdx: number, signal: AbortSignal) => Promise<void> | undefined;

/** A hand-over that has begun. It first waits for the master's work. */
interface HandOver {
  readonly to: number;
  /** This controller is aborted when the hand-over has ended or is given up. */
  readonly controller: AbortController;
}

/** A group that another node leads and that this node may ask for. */
class Wish implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  attempts = 0;
  /** Whether `dueMs` is a time slot that the rate limit has reserved for asking the leader. */
  hasSlot = false;
  /** The ballot of the leader that refused to yield. */
  refusedBallot = 0;
  readonly group: Balanced;
  readonly #owner: Balancer;

  constructor(owner: Balancer, group: Balanced) {
    this.#owner = owner;
    this.group = group;
  }

  onDue(nowMs: number): void {
    this.#owner.due(this, nowMs);
  }
}

export class Balancer {
  readonly #node: NodeContext;
  readonly #sender: Pick<PeerSender, 'lead'>;
  readonly #groupAt: (groupIdx: number) => Balanced | undefined;
  readonly #preferred: Pick<PreferredLeaders, 'of' | 'mayBeStale'>;
  readonly #wishes = new Map<Balanced, Wish>();
  readonly #upSinceMs = new Map<number, number>();
  readonly #givenUp = new Set<number>();
  /** Groups that this node leads because a user handed them to it. */
  readonly #kept = new Set<number>();
  readonly #finishWork: FinishWork;
  /** As the leader: groups to hand over, and the node that gets each. */
  readonly #promised = new Map<Balanced, number>();
  readonly #underWay = new Map<Balanced, HandOver>();
  #isYielding = false;
  #startMs = 0;
  /** The earliest time at which the rate limit allows the next request to a leader. */
  #slotMs = 0;
  #closed = false;

  constructor(
    node: NodeContext,
    sender: Pick<PeerSender, 'lead'>,
    groupAt: (groupIdx: number) => Balanced | undefined,
    preferred: Pick<PreferredLeaders, 'of' | 'mayBeStale'>,
    finishWork: FinishWork,
  ) {
    this.#finishWork = finishWork;
    this.#node = node;
    this.#sender = sender;
    this.#groupAt = groupAt;
    this.#preferred = preferred;
  }

  start(): void {
    this.#startMs = this.#node.clock.monotonicMs();
  }

  close(): void {
    this.#closed = true;
    for (const wish of this.#wishes.values()) this.#node.deadlines.remove(wish);
    this.#promised.clear();
    for (const group of this.#underWay.keys()) this.#endHandOver(group);
  }

  peerUp(nodeId: number): void {
    this.#upSinceMs.set(nodeId, this.#node.clock.monotonicMs());
  }

  peerDown(nodeId: number): void {
    this.#upSinceMs.delete(nodeId);
    for (const [group, { to }] of this.#underWay) if (to === nodeId) this.#endHandOver(group);
  }

  /**
   * Records that the user made this node give up the group, in favour of node `to` if that is not 0. This node does not
   * ask for the group until it has led the group again, or has been restarted. The successor is told to refuse other
   * nodes that ask for the group.
   */
  gaveUp({ groupIdx }: Balanced, to = 0): void {
    if (!this.#node.options.balanceMasters(groupIdx)) return;
    this.#givenUp.add(groupIdx);
    if (to !== 0) this.#sender.lead(to, { kind: 'GivenByUser', groupIdx });
  }

  /**
   * Records that the user wants this node to lead the group. The node refuses all requests for it until the next
   * election.
   */
  keep(group: Balanced): void {
    if (!this.#node.options.balanceMasters(group.groupIdx)) return;
    this.#kept.add(group.groupIdx);
    this.#endHandOver(group);
  }

  /** Schedules or cancels this node's request to lead the group. Call it when the group's leader may have changed. */
  consider(group: Balanced): void {
    if (this.#closed || !this.#node.options.balanceMasters(group.groupIdx)) return;
    const { leader } = group.view;
    if (leader === this.#node.nodeId) this.#givenUp.delete(group.groupIdx);
    else this.#kept.delete(group.groupIdx);
    if (!group.leads) this.#endHandOver(group);
    const wish = this.#wishes.get(group);
    if (leader === 0 || leader === this.#node.nodeId) {
      if (wish !== undefined) this.#node.deadlines.remove(wish);
    } else this.#schedule(wish ?? this.#newWish(group));
  }

  /**
   * Forgets the leader's refusal, and schedules a new request. Call it when the group's preferred leader has changed.
   */
  reconsider(groupIdx: number): void {
    const group = this.#groupAt(groupIdx);
    const wish = group && this.#wishes.get(group);
    if (wish === undefined) return;
    wish.refusedBallot = 0;
    wish.attempts = 0;
    this.consider(wish.group);
  }

  /** Drops all state about a group that has stopped running on this node. */
  forget(group: Balanced): void {
    const wish = this.#wishes.get(group);
    if (wish !== undefined) this.#node.deadlines.remove(wish);
    this.#wishes.delete(group);
    this.#endHandOver(group);
    this.#givenUp.delete(group.groupIdx);
    this.#kept.delete(group.groupIdx);
  }

  received(from: number, message: LeadMessage): void {
    const group = this.#groupAt(message.groupIdx);
    if (group === undefined || this.#closed) return;
    if (message.kind === 'AskToLead') this.#asked(from, group, message.priority);
    else if (message.kind === 'GivenByUser') {
      if (group.leads) this.#kept.add(group.groupIdx);
    } else if (group.view.leader === from) {
      const wish = this.#wishes.get(group);
      if (wish === undefined) return;
      wish.refusedBallot = group.view.ballot;
      this.#node.deadlines.remove(wish);
    }
  }

  /** @internal */
  due(wish: Wish, nowMs: number): void {
    const { group } = wish;
    const { leader, ballot } = group.view;
    if (this.#closed || leader === 0 || group.leads || wish.refusedBallot === ballot) return;
    const steadyMs = this.#steadyAtMs(leader);
    if (steadyMs > nowMs) {
      if (steadyMs < Infinity) this.#node.deadlines.set(wish, steadyMs);
      return;
    }
    if (group.mayLead && !this.#givenUp.has(group.groupIdx)) {
      if (!wish.hasSlot && !this.#mayAskNow(wish, nowMs)) return;
      this.#ask(group, leader);
    }
    wish.hasSlot = false;
    wish.attempts++;
    this.#schedule(wish);
  }

  #newWish(group: Balanced): Wish {
    const wish = new Wish(this, group);
    this.#wishes.set(group, wish);
    return wish;
  }

  #ask({ groupIdx }: Balanced, leader: number): void {
    this.#sender.lead(leader, {
      kind: 'AskToLead',
      groupIdx,
      priority: this.#node.options.masterPriority(groupIdx),
    });
  }

  get #everyMs(): number {
    return 1000 / this.#node.options.tuning.balancePerSecond;
  }

  #schedule(wish: Wish): void {
    if (wish.refusedBallot === wish.group.view.ballot) return;
    const { balanceAfterMs, balanceRetryMaxMs } = this.#node.options.tuning;
    const waitMs = Math.min(balanceRetryMaxMs, balanceAfterMs * 2 ** Math.min(wish.attempts, 16));
    this.#node.deadlines.set(wish, this.#node.clock.monotonicMs() + waitMs);
  }

  /**
   * Whether the rate limit allows a request now. If not, reserves a later time slot for the request, so that waiting
   * groups need not be checked again and again.
   */
  #mayAskNow(wish: Wish, nowMs: number): boolean {
    const slotMs = Math.max(nowMs, this.#slotMs);
    this.#slotMs = slotMs + this.#everyMs;
    if (slotMs === nowMs) return true;
    wish.hasSlot = true;
    this.#node.deadlines.set(wish, slotMs);
    return false;
  }

  /**
   * Returns the time at which both this node and the leader have been up for `balanceAfterMs`. Infinity if the leader
   * is down.
   */
  #steadyAtMs(leader: number): number {
    const sinceMs = this.#upSinceMs.get(leader) ?? Infinity;
    return Math.max(sinceMs, this.#startMs) + this.#node.options.tuning.balanceAfterMs;
  }

  // ---------------------------------------------------------------- as the leader

  #asked(from: number, group: Balanced, priority: number): void {
    const { groupIdx } = group;
    if (!group.leads) return;
    // Do not answer a node of equal priority while this node's choice of the preferred leader may be stale. The other
    // node will ask again.
    if (this.#preferred.mayBeStale(groupIdx) && priority === this.#node.options.masterPriority(groupIdx))
      return;
    if (
      !this.#node.options.balanceMasters(groupIdx) ||
      this.#kept.has(groupIdx) ||
      !this.#isBetter(from, group, priority)
    ) {
      return this.#sender.lead(from, { kind: 'RefuseToYield', groupIdx });
    }
    if (this.#underWay.has(group)) return;
    this.#promised.set(group, from);
    void this.#yieldAll();
  }

  #isBetter(from: number, { groupIdx, view }: Balanced, priority: number): boolean {
    const mine = this.#node.options.masterPriority(groupIdx);
    if (boundStorage(view.configuration, from) === '') return false;
    if (priority !== mine) return priority > mine;
    const preferred = this.#preferred.of(groupIdx);
    const ranked = inRank(groupIdx, votersOf(view.configuration)).toSorted(
      (a, b) => Number(b === preferred) - Number(a === preferred),
    );
    return ranked.includes(from) && ranked.indexOf(from) < ranked.indexOf(this.#node.nodeId);
  }

  /**
   * Hands over the promised groups, one at a time. A group whose master still has work is handed over separately when
   * that work ends, so that it delays no other group.
   */
  async #yieldAll(): Promise<void> {
    if (this.#isYielding) return;
    this.#isYielding = true;
    try {
      for (const [group, to] of this.#promised) {
        this.#promised.delete(group);
        if (!this.#mayYield(group, to)) continue;
        const handOver = { to, controller: new AbortController() };
        this.#underWay.set(group, handOver);
        const finished = this.#finishWork(group.groupIdx, handOver.controller.signal);
        if (finished === undefined) await this.#yield(group, handOver);
        else void finished.then(() => this.#yield(group, handOver));
      }
    } finally {
      this.#isYielding = false;
    }
  }

  async #yield(group: Balanced, { to, controller: { signal } }: HandOver): Promise<void> {
    // Ignore a failed transfer, since the other node will ask again.
    if (!signal.aborted && this.#mayYield(group, to)) await group.yieldTo(to).catch(() => {});
    if (!signal.aborted) this.#endHandOver(group);
  }

  /** Ends or cancels the hand-over of a group. If this node still leads, the master's work can go on. */
  #endHandOver(group: Balanced): void {
    this.#promised.delete(group);
    this.#underWay.get(group)?.controller.abort();
    this.#underWay.delete(group);
  }

  #mayYield(group: Balanced, to: number): boolean {
    if (this.#closed || !group.leads || group.laggards().includes(to)) return false;
    const sinceMs = this.#upSinceMs.get(to) ?? Infinity;
    // Require only half of `balanceAfterMs`. The other node has waited the full time, but it may have seen this node
    // come up before this node saw it.
    return this.#node.clock.monotonicMs() >= sinceMs + this.#node.options.tuning.balanceAfterMs / 2;
  }
}
