/**
 * This node's part in a cluster that manages itself (docs/internals/subsystems.md, "The autopilot"). In each round it tells
 * its peers about itself, and if it leads group 0, it gives them their orders. It also holds up its own start and stop.
 */

import { boundStorage, type Member } from '@gaios/core';
import { GaiosError, type Identity } from '@gaios/sm-base';
import type { AutopilotStatus } from '../api/autopilot-types.ts';
import type { CallOptions } from '../api/types.ts';
import type { Startup } from '../discovery/startup.ts';
import type { Due } from '../util/deadlines.ts';
import { roundMs, validMs, type AutopilotContext } from './context.ts';
import { LedGroups } from './led-groups.ts';
import { Neighbours } from './neighbours.ts';
import { Pilot, type Orders } from './pilot.ts';
import { Roster, type Presence } from './roster.ts';
import type { AutopilotMessage, Phase } from './messages.ts';

/** How many times as often the rounds come while something is under way. */
const HURRY = 10;
/** How many times `handOverMs` a node waits whose stop would cost a group its quorum. */
const PATIENCE = 4;
/** The most groups that a node names as unfit. With more, it takes no group at all. */
const UNFIT_MAX = 256;

const STILL_NEEDED =
  'this node stops with votes that no other node has taken, and a group has no quorum without it. Keep its data folder';

export class Autopilot implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #context: AutopilotContext;
  readonly #roster: Roster;
  readonly #led: LedGroups;
  readonly #neighbours: Neighbours;
  /** Only while this node leads group 0. */
  #pilot: Pilot | undefined;
  #orders: (Orders & { readonly atMs: number }) | undefined;
  #roundMs = -Infinity;
  /** What all peers were told last, as JSON, and when. */
  #told = { text: '', atMs: -Infinity };
  /** Since when nothing has kept this new node from being ready. */
  #isFreeSinceMs = Infinity;
  #handOver: Promise<void> | undefined;
  /** Each is called after every round, until it returns true. */
  #waiters: (() => boolean)[] = [];
  #isClosed = false;

  constructor(context: AutopilotContext, startup: Startup) {
    const { node, peers } = context;
    this.#context = context;
    this.#roster = new Roster(node.options.tuning, (nodeId) =>
      nodeId === node.nodeId ? node.self : peers.liveness.speaker(nodeId),
    );
    this.#led = new LedGroups(context);
    this.#neighbours = new Neighbours(
      context,
      startup,
      () => this.hurry(),
      () => this.status.waitsFor,
    );
    if (startup.isNew) peers.record.change({ isNew: true });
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
      waitsFor = [`the leader of group 0 ${leader}`],
    } = this.#freshOrders ?? {};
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

  /** Why this node is not ready yet, if it is new. */
  get whyJoining(): string | undefined {
    if (this.#context.peers.record.past.isNew !== true) return undefined;
    const why = this.#whyNotFree ?? 'it makes sure that no other node has just failed';
    return [`this node is new, and ${why}`, ...this.status.waitsFor].join('; ');
  }

  /** Resolves when this node is not new any more, or needs a person in order to go on. */
  joined(): Promise<void> {
    const { groups } = this.#context;
    const isStuck = (): boolean =>
      groups.all.some(({ isStopped, stall }) => isStopped || stall !== undefined);
    return this.#until(() => this.whyJoining === undefined || isStuck());
  }

  /** Announces that this node stops, and resolves when its votes have moved, or cannot. Never rejects. */
  handOver(): Promise<void> {
    const { clock, options, telemetry } = this.#context.node;
    const beganMs = clock.monotonicMs();
    const isOver = (): boolean => {
      const nowMs = clock.monotonicMs();
      const orders = this.#freshOrders;
      if (orders?.phase === 'stopping' && orders.heldFor === '') return true;
      if (this.#context.groups.at(0)?.isRemoved === true) return true;
      // A quorum may soon be back, unless those who are missing have said that they stop.
      const isRecent = nowMs < (this.#orders?.atMs ?? -Infinity) + options.tuning.silentAfterMs;
      const mayReturn = isRecent && this.#roster.absent.some(({ hasStopped }) => !hasStopped);
      if (!this.#mayGetOrders && !mayReturn) return true;
      const limitMs = options.tuning.handOverMs * (this.#isNeeded ? PATIENCE : 1);
      if (nowMs < beganMs + limitMs) return false;
      const detail =
        'this node stops before it has handed over all its votes. If that is usual, raise tuning.handOverMs';
      telemetry.log('warn', detail, { waitsFor: orders?.heldFor });
      return true;
    };
    if (this.#handOver !== undefined) return this.#handOver;
    const warnIfNeeded = (): void => {
      if (options.replicas > 1 && !this.#isClosed && this.#isNeeded) telemetry.log('warn', STILL_NEEDED);
    };
    this.#handOver = this.#until(isOver).then(warnIfNeeded);
    // The peers must hear of the stop, even if there is nothing to wait for.
    if (!this.#isClosed) this.onDue(beganMs);
    return this.#handOver;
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
      this.#neighbours.heard(from.nodeId, message.address);
      if (this.#pilot !== undefined && message.phase !== 'serving') this.hurry();
    } else if (from.nodeId === this.#context.groups.at(0)?.view.leader) {
      this.#orders = { atMs: nowMs, ...message };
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
    this.#tell(zero?.view.leader ?? 0, nowMs);
    this.#pilot = zero?.leads === true ? (this.#pilot ?? new Pilot(this.#context, this.#roster)) : undefined;
    this.#giveOrders(members, nowMs);
    if (this.#freshOrders === undefined) this.#led.obey([]);
    this.#checkJoined(nowMs);
    this.#wake();
    if (this.#isBusy) this.hurry();
  }

  get #phase(): Phase {
    if (this.#handOver !== undefined) return 'stopping';
    return this.#context.peers.record.past.isNew === true ? 'new' : 'serving';
  }

  get #freshOrders(): (Orders & { readonly atMs: number }) | undefined {
    const { clock, options } = this.#context.node;
    return clock.monotonicMs() < (this.#orders?.atMs ?? -Infinity) + validMs(options.tuning)
      ? this.#orders
      : undefined;
  }

  /** Without a quorum in group 0, or with a leader that runs without `discover`, there will be none. */
  get #mayGetOrders(): boolean {
    const zero = this.#context.groups.at(0);
    if (zero === undefined || zero.isStopped || zero.quorum.waitsFor !== undefined) return false;
    const leader = zero.members.find(({ nodeId }) => nodeId === zero.view.leader);
    const { state, phase } =
      leader === undefined ? { state: 'down', phase: undefined } : this.#roster.factsOf(leader);
    return state !== 'up' || phase !== undefined;
  }

  /** Whether this node votes in a group that has no majority of voters which are up and do not stop. */
  get #isNeeded(): boolean {
    const { groups, node } = this.#context;
    const needs = (side: readonly Member[] = []): boolean => {
      const voters = side.filter(({ role }) => role === 'voter');
      const staying = voters.filter((voter) => this.#roster.factsOf(voter).state === 'up');
      return voters.some(({ nodeId }) => nodeId === node.nodeId) && staying.length * 2 <= voters.length;
    };
    return groups.all.some(
      ({ view: { configuration } }) => needs(configuration.members) || needs(configuration.outgoing),
    );
  }

  get #isBusy(): boolean {
    return this.#waiters.length > 0 || this.#led.isBusy || (this.#freshOrders?.stepsLeft ?? 0) > 0;
  }

  get #whyNotFree(): string | undefined {
    const { node, directory, groups } = this.#context;
    const orders = this.#freshOrders;
    const executed = groups.at(0)?.membership.machine.configuration;
    const isCurrent = executed !== undefined && boundStorage(executed, node.nodeId) === node.self.storageId;
    if (orders?.phase !== 'new' || !isCurrent) return 'it is learning group 0';
    if (orders.heldFor !== '') return orders.heldFor;
    for (let groupIdx = 0; groupIdx < node.options.groupCount; groupIdx++)
      if (directory.machine.get(groupIdx) === undefined || directory.isUnfounded(groupIdx))
        return `group ${groupIdx} is not founded yet`;
    return undefined;
  }

  #tell(leader: number, nowMs: number): void {
    const { node, groups, peers } = this.#context;
    const unfit = groups.all.flatMap(({ groupIdx, isStopped, stall }) =>
      isStopped || stall ? groupIdx : [],
    );
    const presence: Presence = {
      kind: 'Presence',
      address: this.#neighbours.address,
      zone: node.options.zone ?? '',
      phase: this.#phase,
      unfit: unfit.length > UNFIT_MAX ? [0] : unfit,
      groups: [],
    };
    if (leader !== 0) this.#send(leader, { ...presence, groups: this.#led.reports() });
    const text = JSON.stringify(presence);
    if (text === this.#told.text && nowMs < this.#told.atMs + roundMs(node.options.tuning)) return;
    this.#told = { text, atMs: nowMs };
    for (const { nodeId } of [node.self, ...peers.speakers])
      if (nodeId !== leader) this.#send(nodeId, presence);
  }

  #giveOrders(members: readonly Member[], nowMs: number): void {
    const messages = this.#pilot?.round(members, this.#neighbours.joining, nowMs);
    for (const [nodeId, orders] of messages ?? []) this.#send(nodeId, orders);
  }

  #send(to: number, message: AutopilotMessage): void {
    const { node, peers } = this.#context;
    if (to === node.nodeId) this.received(node.self, message);
    else peers.sender.autopilot(to, message);
  }

  /** A node that the platform has just killed still seems to be up for an election timeout. */
  #checkJoined(nowMs: number): void {
    const { node, peers } = this.#context;
    if (this.#phase !== 'new') return;
    this.#isFreeSinceMs = this.#whyNotFree === undefined ? Math.min(this.#isFreeSinceMs, nowMs) : Infinity;
    if (nowMs < this.#isFreeSinceMs + node.options.tuning.electionTimeoutMs) return;
    peers.record.change({ isNew: undefined });
    peers.record.write();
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
