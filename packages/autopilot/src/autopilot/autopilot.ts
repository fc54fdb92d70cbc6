/**
 * This node's part in a cluster that manages itself (packages/autopilot/README.md, "The autopilot"). In each round it tells
 * its peers about itself, and if it leads group 0, it gives them their orders. It also holds up its own start and stop.
 */

import type { Member } from '@gaios/core';
import type {
  AutopilotContext,
  AutopilotPort,
  AutopilotStatus,
  CallOptions,
  Due,
} from '@gaios/engine/internal';
import { GaiosError, type Identity } from '@gaios/sm-base';
import type { Startup } from '../discovery/startup.ts';
import { roundMs } from './context.ts';
import { Fitness } from './fitness.ts';
import { HandOver } from './hand-over.ts';
import { Joining } from './joining.ts';
import { LastOrders } from './last-orders.ts';
import { LedGroups } from './led-groups.ts';
import { Neighbours } from './neighbours.ts';
import { GroupPreparation } from './new-groups.ts';
import { Coordinator } from './coordinator.ts';
import { Roster, type Presence } from './roster.ts';
import type { AutopilotMessage, Phase } from './messages.ts';

/** How many times as often the rounds come while something is under way. */
const HURRY = 10;
/** The most groups that a node names as unfit. With more, it takes no group at all. */
const UNFIT_MAX = 256;

export class Autopilot implements AutopilotPort, Due {
  dueMs = Infinity;
  heapIndex = -1;
  /** The program has not called `addStateMachine`. */
  hasFixedMachines = true;
  readonly newGroups: GroupPreparation;
  readonly #context: AutopilotContext;
  readonly #roster: Roster;
  readonly #orders: LastOrders;
  readonly #fitness: Fitness;
  readonly #joining: Joining;
  readonly #led: LedGroups;
  readonly #neighbours: Neighbours;
  /** Only while this node leads group 0. */
  #coordinator: Coordinator | undefined;
  #roundMs = -Infinity;
  /** What all peers were told last, as JSON, and when. */
  #told = { text: '', atMs: -Infinity };
  #handOver: HandOver | undefined;
  /** Each is called after every round, until it returns true. */
  #waiters: (() => boolean)[] = [];
  #isClosed = false;

  constructor(context: AutopilotContext, startup: Startup) {
    const { node, peers } = context;
    this.#context = context;
    this.#roster = new Roster(
      node.options.tuning,
      (nodeId) => (nodeId === node.nodeId ? node.self : peers.liveness.speaker(nodeId)),
      (nodeId, address) => this.#neighbours.isProven(nodeId, address),
    );
    this.#led = new LedGroups(context);
    this.#neighbours = new Neighbours(
      context,
      startup,
      () => this.hurry(),
      () => this.status.waitsFor,
    );
    this.#orders = new LastOrders(context, this.#roster);
    this.#fitness = new Fitness(context);
    this.newGroups = new GroupPreparation(context, this.#roster);
    const parts = {
      roster: this.#roster,
      orders: this.#orders,
      fitness: this.#fitness,
      newGroups: this.newGroups,
    };
    this.#joining = new Joining(context, parts, startup.isNew);
  }

  start(): void {
    this.#neighbours.start();
    this.hurry();
  }

  close(): void {
    this.#isClosed = true;
    this.#context.node.deadlines.remove(this);
    this.#led.obey([]);
    this.#wake();
  }

  get status(): AutopilotStatus {
    const { node, directory, groups } = this.#context;
    const leader = groups.at(0)?.leadership.isKnown === true ? 'has given no orders' : 'is not known';
    const {
      steps = [],
      stepsLeft = 0,
      waitsFor: ofLeader = [`the leader of group 0 ${leader}`],
    } = this.#orders.fresh ?? {};
    const waitsFor = ofLeader.concat(this.newGroups.whyPostponed ?? []);
    const doing = stepsLeft > 0 ? 'working' : waitsFor.length > 0 ? 'waiting' : 'idle';
    const state = directory.machine.autopilot.isPaused ? 'paused' : doing;
    return {
      state,
      replicas: node.options.replicas,
      steps,
      stepsLeft,
      waitsFor,
      absent: this.#roster.absent,
    };
  }

  /** Messages for people. */
  get lines(): readonly string[] {
    return this.#neighbours.lines;
  }

  /** Names the first group whose quorum has stopped. Without persistent disks, this node has its last copy. */
  get quorumLines(): readonly string[] {
    const stopped = this.#roster.absent.flatMap(({ nodeId, hasStopped }) => (hasStopped ? nodeId : []));
    const group = this.#context.groups.all.find(({ quorum }) =>
      quorum.waitsFor?.some((id) => stopped.includes(id)),
    );
    if (group === undefined) return [];
    return [
      `group ${group.groupIdx} has no quorum, because its voters have stopped. If their disks are gone, keep this node running (docs/self-managing.md, "Without persistent disks")`,
    ];
  }

  /** Why this node is not ready yet, if it is new. */
  get whyJoining(): string | undefined {
    return this.#joining.isNew ? [this.#joining.why, ...this.status.waitsFor].join('; ') : undefined;
  }

  /** Whether this node cannot run some group. */
  get isUnfit(): boolean {
    return this.#fitness.unfit.length > 0;
  }

  /** Resolves when this node is not new any more, or needs its program in order to go on. */
  joined(): Promise<void> {
    return this.#until(() => !this.#joining.isNew || this.#joining.awaitsMachines);
  }

  /**
   * Announces that this node stops, and resolves when its votes have moved, or cannot. A later call decides again, within
   * the time that is left. Never rejects.
   */
  handOver(cause: 'signal' | 'close'): Promise<void> {
    const isFirst = this.#handOver === undefined;
    const handOver = (this.#handOver ??= new HandOver(this.#context, this.#roster, this.#orders));
    handOver.isSignalled ||= cause === 'signal';
    // The peers must hear of the stop, even if there is nothing to wait for.
    if (isFirst && !this.#isClosed) this.onDue(this.#context.node.clock.monotonicMs());
    return this.#until(() => handOver.check());
  }

  /** Rejects as `Node.propose` does. */
  async setPaused(isPaused: boolean, options: CallOptions): Promise<void> {
    const { group0 } = this.#context.directory;
    const result = await group0.propose({ op: 'pause', isPaused }, options);
    if (!result.done) throw new GaiosError(result.code, undefined, { facts: result.facts });
  }

  received(from: Identity, message: AutopilotMessage): void {
    const nowMs = this.#context.node.clock.monotonicMs();
    if (this.#isClosed) return;
    if (message.kind === 'Presence') {
      this.#roster.heard(from, message, nowMs);
      if (message.phase === 'stopping') this.#context.peers.absences.announcedStop(from);
      this.#neighbours.heard(from, message.address);
      // The start of that peer waits for the outcome.
      if (this.newGroups.prepare(message.groupCount)) this.hurry();
      if (this.#coordinator !== undefined && message.phase !== 'serving') this.hurry();
    } else if (from.nodeId === this.#context.groups.at(0)?.view.leader) {
      this.#orders.received(message, nowMs);
      this.#led.obey(message.orders);
      if (this.#isBusy) this.hurry();
    }
  }

  /** Lets the next round come soon. */
  hurry(): void {
    const { deadlines, clock, options } = this.#context.node;
    const dueMs = Math.max(clock.monotonicMs(), this.#roundMs + roundMs(options.tuning) / HURRY);
    if (!this.#isClosed && (this.heapIndex < 0 || dueMs < this.dueMs)) deadlines.set(this, dueMs);
  }

  peerUp(): void {
    this.#told = { text: '', atMs: -Infinity };
    this.hurry();
  }

  onDue(nowMs: number): void {
    const { node, groups } = this.#context;
    const intervalMs = roundMs(node.options.tuning);
    const zero = groups.at(0);
    const members = zero?.members ?? [];
    const watchedMs = zero?.leadership.isKnown === true ? Math.min(nowMs - this.#roundMs, intervalMs) : 0;
    this.#roundMs = nowMs;
    node.deadlines.set(this, nowMs + intervalMs);
    this.#roster.update(members, watchedMs);
    this.#neighbours.round(nowMs);
    this.#fitness.update();
    this.#led.attendToStalls();
    this.#tell(zero?.view.leader ?? 0, nowMs);
    this.#coordinator =
      zero?.leads === true ? (this.#coordinator ?? new Coordinator(this.#context, this.#roster)) : undefined;
    this.#giveOrders(members, nowMs);
    if (this.#orders.fresh === undefined) this.#led.obey([]);
    if (this.#phase === 'new') this.#joining.check(nowMs);
    this.#wake();
    if (this.#isBusy) this.hurry();
  }

  get #phase(): Phase {
    if (this.#handOver !== undefined) return 'stopping';
    return this.#joining.isNew ? 'new' : 'serving';
  }

  get #isBusy(): boolean {
    return this.#waiters.length > 0 || this.#led.isBusy || (this.#orders.fresh?.stepsLeft ?? 0) > 0;
  }

  #tell(leader: number, nowMs: number): void {
    const { node, peers } = this.#context;
    const { limit: groupLimit, hasFailed } = this.newGroups;
    const unfit = [...this.#fitness.unfit, ...(hasFailed ? [groupLimit] : [])];
    const presence: Presence = {
      kind: 'Presence',
      address: this.#neighbours.address,
      zone: node.options.zone ?? '',
      phase: this.#phase,
      unfit: unfit.length > UNFIT_MAX ? [0] : unfit,
      groups: [],
      isEverywhere: node.options.placement === 'everywhere',
      hasFixedMachines: this.hasFixedMachines,
      groupCount: node.options.groupCount,
      groupLimit,
    };
    if (leader !== 0) this.#send(leader, { ...presence, groups: this.#led.reports() });
    const text = JSON.stringify(presence);
    if (text === this.#told.text && nowMs < this.#told.atMs + roundMs(node.options.tuning)) return;
    this.#told = { text, atMs: nowMs };
    for (const { nodeId } of [node.self, ...peers.speakers])
      if (nodeId !== leader) this.#send(nodeId, presence);
  }

  #giveOrders(members: readonly Member[], nowMs: number): void {
    const messages = this.#coordinator?.round(members, this.#neighbours.joining, nowMs);
    for (const [nodeId, orders] of messages ?? []) this.#send(nodeId, orders);
  }

  #send(to: number, message: AutopilotMessage): void {
    const { node, peers } = this.#context;
    if (to === node.nodeId) this.received(node.self, message);
    else peers.sender.autopilot(to, message);
  }

  #until(isOver: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const waiter = (): boolean => {
        if (!this.#isClosed && !isOver()) return false;
        resolve();
        return true;
      };
      if (!waiter()) this.#waiters.push(waiter);
      this.hurry();
    });
  }

  #wake(): void {
    this.#waiters = this.#waiters.filter((waiter) => !waiter());
  }
}
