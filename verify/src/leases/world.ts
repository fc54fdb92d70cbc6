/**
 * A simulation for attacking leases (docs/internals/protocol.md, "Leases"). It runs the real `Replica` and `Support` of
 * a few nodes, with clocks that drift, disks that take time, and links that lose, delay and duplicate messages. Only
 * the simulation knows true time.
 *
 * After every event, it checks that no two nodes hold the lease of the group, and that a lease covers everything that
 * any node knows to be chosen.
 */

import { crc32 } from 'node:zlib';
import type * as Core from '@gaios/core';
import type { Effects, Message, Member, Replica, ReplicaOptions, Send, Write } from '@gaios/core';
import type * as Master from '@gaios/master';
import type { PairMessage, Support } from '@gaios/master';
import { changesConfiguration, decodeBatch, encodeBatch, SYSTEM_SM_ID } from '@gaios/sm-base';
import type { Identity, LogRecord } from '@gaios/sm-base';
import type { SeededRandom } from '@gaios/testkit-base';
import { labTuning } from '../lab/lab.ts';
import { Agenda } from './agenda.ts';
import { Links } from './links.ts';
import { LeaseViolation, LeaseWatch, type Holder } from './watch.ts';

export interface LeaseModules {
  readonly core: Pick<typeof Core, 'Replica' | 'encodeChange'>;
  readonly master: Pick<typeof Master, 'Support' | 'decodeNodeRecord'>;
}

export interface LeaseWorldOptions {
  readonly random: SeededRandom;
  readonly modules: LeaseModules;
  /** Number of nodes. The first `voterCount` nodes (default 3) bootstrap the group. */
  readonly nodeCount: number;
  readonly voterCount?: number;
  /** The drift bound that nodes assume, and the one that their clocks actually keep, in parts per million. */
  readonly assumedPpm: number;
  readonly truePpm: number;
  readonly durationMs: number;
  /** Restarts forget how long support was granted before. Shows that the attack detects this. */
  readonly forgetsDuration?: boolean;
}

interface Incarnation {
  readonly identity: Identity;
  readonly replica: Replica;
  readonly support: Support;
  /** Clock reading at which the next heartbeat is due. */
  beatMs: number;
  campaignMs: number;
  durable: number;
  unsynced: Write[];
  held: Send[];
  waiting: { readonly instanceId: number; readonly after: number; readonly value: Uint8Array }[];
  syncing: boolean;
  /** Inputs that wait while the process is paused. */
  backlog: (() => void)[];
  paused: boolean;
  /** After a pause, the node withdraws no support and does not campaign before this clock reading. */
  graceUntilMs: number;
}

export class LeaseNode {
  readonly nodeId: number;
  storageId: string;
  boot = 0;
  incarnation: Incarnation | undefined;
  hung = false;
  records = new Map<number, LogRecord>();
  meta: Effects['write'] extends infer W ? (W extends Write ? W['meta'] : never) : never = undefined;
  nodeRecord = new Uint8Array(0);
  rate = 1;
  localMs: number;
  trueMs = 0;

  constructor(nodeId: number, localMs: number) {
    this.nodeId = nodeId;
    this.storageId = nodeId.toString(16).padStart(32, '0');
    this.localMs = localMs;
  }
}

type Content = { readonly pair: PairMessage } | { readonly message: Message; readonly historyId: number };

const ROUNDS_MAX = 200;

export class LeaseWorld {
  readonly nodes: LeaseNode[] = [];
  readonly links: Links;
  readonly #agenda = new Agenda();
  readonly #watch = new LeaseWatch();
  readonly #options: LeaseWorldOptions;
  /** Probability that a refused dry run is granted. Dry runs are only hints, so leases must not depend on them. */
  boldness = 0;
  /** If set, nodes campaign only when told to. */
  calm = false;
  readonly #members: readonly Member[];

  constructor(options: LeaseWorldOptions) {
    this.#options = options;
    const { random, nodeCount, voterCount = 3 } = options;
    this.links = new Links(random, this.#agenda);
    this.#members = Array.from({ length: voterCount }, (_, index) => index + 1).map((nodeId) => ({
      nodeId,
      address: `127.0.0.1:${7000 + nodeId}`,
      role: 'voter',
      storageId: '',
    }));
    for (let nodeId = 1; nodeId <= nodeCount; nodeId++) {
      this.nodes.push(new LeaseNode(nodeId, random.between(1_000, 1_000_000)));
    }
  }

  node(nodeId: number): LeaseNode {
    const node = this.nodes[nodeId - 1];
    if (node === undefined) throw new RangeError(`no node ${nodeId}`);
    return node;
  }

  readingOf(node: LeaseNode): number {
    return node.localMs + (this.trueMs - node.trueMs) * node.rate;
  }

  /** Sets a random drift within the actual bound, often at one of its ends, where the rules leave no slack. */
  drift(node: LeaseNode): void {
    const { random } = this.#options;
    this.setDrift(node, random.chance(0.5) ? random.pick([-1, 1]) : random.between(-1, 1));
  }

  /** `share` is a part of the actual bound, from -1 to 1. */
  setDrift(node: LeaseNode, share: number): void {
    const { truePpm } = this.#options;
    node.localMs = this.readingOf(node);
    node.trueMs = this.trueMs;
    node.rate = 1 + (share * truePpm) / 1_000_000;
  }

  get trueMs(): number {
    return this.#agenda.nowMs;
  }

  get counts(): LeaseWatch['counts'] {
    return this.#watch.counts;
  }

  at(delayMs: number, act: () => void): void {
    this.#agenda.at(delayMs, act);
  }

  /** Runs for this much true time. @throws LeaseViolation */
  run(forMs: number): void {
    this.#agenda.run(forMs, () => this.#check());
  }

  /** Replaces the disk of a process that is down by an empty one. */
  replaceDisk(node: LeaseNode, storageId: string): void {
    Object.assign(node, { storageId, boot: 0, meta: undefined, nodeRecord: new Uint8Array(0) });
    node.records = new Map();
  }

  /** Requests a read index. It must cover everything that any node knew to be chosen at this moment. */
  read(node: LeaseNode): void {
    this.input(node, (replica) => {
      this.#watch.asked(node.nodeId, node.boot, replica.read());
    });
  }

  healAll(): void {
    this.links.heal();
    this.calm = false;
    this.boldness = 0;
    for (const node of this.nodes) {
      this.unhang(node);
      if (node.incarnation === undefined) this.start(node);
      else this.resume(node);
    }
  }

  unhang(node: LeaseNode): void {
    node.hung = false;
    this.#sync(node);
  }

  get hasHolder(): boolean {
    return this.nodes.some((node) => node.incarnation?.replica.holdsLease(this.readingOf(node)) === true);
  }

  start(node: LeaseNode, durationMs = this.#options.durationMs): void {
    if (node.incarnation !== undefined) return;
    const { modules, assumedPpm, forgetsDuration, random } = this.#options;
    node.boot++;
    const { nodeId, storageId, boot } = node;
    const identity = { nodeId, storageId, boot };
    const stored = modules.master.decodeNodeRecord(node.nodeRecord);
    if (stored === undefined) throw new LeaseViolation('the record of a node cannot be read');
    const record =
      forgetsDuration === true ? { ...stored, longestMs: Math.min(stored.longestMs, durationMs) } : stored;
    const startMs = this.readingOf(node);
    const support = new modules.master.Support({
      self: identity,
      durationMs,
      driftPpm: assumedPpm,
      record,
      startMs,
    });
    const chosenUpTo = node.meta?.chosenUpTo ?? 0;
    const sorted = [...node.records.values()].toSorted((a, b) => a.instanceId - b.instanceId);
    const replica = new modules.core.Replica(this.#replicaOptions(identity, support), {
      stored: node.meta === undefined ? undefined : { groupIdx: 0, meta: node.meta },
      tail: sorted.filter(({ instanceId }) => instanceId > chosenUpTo),
    });
    node.incarnation = {
      identity,
      replica,
      support,
      beatMs: startMs,
      campaignMs: startMs + random.between(1, durationMs / 4),
      durable: 0,
      unsynced: [],
      held: [],
      waiting: [],
      syncing: false,
      backlog: [],
      paused: false,
      graceUntilMs: 0,
    };
    if (chosenUpTo > 0) replica.executed(chosenUpTo, { done: [], early: [] });
    this.#turn(node, () => {});
    this.#pulse(node, node.incarnation);
  }

  crash(node: LeaseNode): void {
    node.incarnation = undefined;
  }

  pause(node: LeaseNode): void {
    if (node.incarnation !== undefined) node.incarnation.paused = true;
  }

  resume(node: LeaseNode): void {
    const { incarnation } = node;
    if (incarnation?.paused !== true) return;
    incarnation.paused = false;
    incarnation.graceUntilMs = this.readingOf(node) + this.#options.durationMs / 10;
    for (const act of incarnation.backlog.splice(0)) this.#turn(node, act);
  }

  /** Tells a node to stop cleanly. It is taken down when it reports that it may be. */
  stopCleanly(node: LeaseNode): void {
    this.input(node, (replica, support, readingMs) => {
      replica.resign('stops');
      support.stop(readingMs);
    });
  }

  input(node: LeaseNode, act: (replica: Replica, support: Support, readingMs: number) => void): void {
    const { incarnation } = node;
    if (incarnation === undefined) return;
    const run = (): void => act(incarnation.replica, incarnation.support, this.readingOf(node));
    if (incarnation.paused) incarnation.backlog.push(run);
    else this.#turn(node, run);
  }

  leader(): LeaseNode | undefined {
    return this.nodes.find(({ incarnation }) => incarnation?.replica.view.role === 'leader');
  }

  propose(node: LeaseNode): void {
    this.input(node, (replica) => replica.propose([{ smId: 1, payload: Uint8Array.of(1) }]));
  }

  /** The leader proposes other voters, or other disks. */
  reconfigure(
    node: LeaseNode,
    members: readonly number[],
    disks: ReadonlyMap<number, string> = new Map(),
  ): void {
    const view = node.incarnation?.replica.view;
    if (view?.role !== 'leader') return;
    const { gid, version } = view.configuration;
    const change = {
      gid,
      fromVersion: version,
      members: members.map((nodeId) => ({
        nodeId,
        address: `127.0.0.1:${7000 + nodeId}`,
        role: 'voter' as const,
        storageId: disks.get(nodeId) ?? this.node(nodeId).storageId,
      })),
    };
    const payload = this.#options.modules.core.encodeChange(change);
    this.input(node, (replica) => replica.propose([{ smId: SYSTEM_SM_ID, payload }]));
    this.counts.changes++;
  }

  transfer(node: LeaseNode, to: number): void {
    this.input(node, (replica) => {
      if (replica.transfer(to)) this.counts.transfers++;
    });
  }

  #replicaOptions(self: Identity, support: Support): ReplicaOptions {
    return {
      groupIdx: 0,
      self,
      initialMembers: this.#members,
      historyIdProposal: 77,
      tuning: labTuning,
      drainBeforePropose: false,
      lease: { support, reads: true, capMs: Infinity },
      ports: {
        frame: encodeBatch,
        unframe: decodeBatch,
        changesConfiguration,
        chain: (checksum, value) => crc32(value, checksum),
      },
    };
  }

  /** Regular duties of a process: heartbeats, withdrawal of support, deadlines and campaigns. */
  #pulse(node: LeaseNode, incarnation: Incarnation): void {
    if (node.incarnation !== incarnation) return;
    this.at(this.#options.random.between(0.3, 1) * (this.#options.durationMs / 25), () =>
      this.#pulse(node, incarnation),
    );
    if (incarnation.paused) return;
    this.#turn(node, () => this.#duties(node, incarnation));
  }

  #duties(node: LeaseNode, incarnation: Incarnation): void {
    const { random, durationMs } = this.#options;
    const { replica, support } = incarnation;
    const readingMs = this.readingOf(node);
    const isInGrace = readingMs < incarnation.graceUntilMs;
    if (readingMs >= incarnation.beatMs && !node.hung) {
      incarnation.beatMs = readingMs + durationMs / 10;
      support.beat(
        this.nodes.map(({ nodeId }) => nodeId).filter((nodeId) => nodeId !== node.nodeId),
        readingMs,
      );
    }
    if (!isInGrace) support.tick(readingMs);
    if (replica.deadlineMs <= readingMs) replica.tick();
    const { role, leader } = replica.view;
    const isUnled = !this.calm && leader === 0 && role === 'follower' && !isInGrace;
    if (isUnled && readingMs >= incarnation.campaignMs) {
      incarnation.campaignMs = readingMs + random.between(0.1, 1) ** 3 * durationMs * 0.5;
      replica.campaign();
    }
  }

  /** One turn of a node: an input, and everything that follows from it. */
  #turn(node: LeaseNode, act: () => void): void {
    const { incarnation } = node;
    if (incarnation === undefined) return;
    incarnation.replica.clock(this.readingOf(node), 0);
    act();
    for (let round = 0; ; round++) {
      if (round === ROUNDS_MAX) throw new LeaseViolation(`node ${node.nodeId} does not come to rest`);
      const again = this.#performSupport(node, incarnation);
      const more = this.#perform(
        node,
        incarnation,
        incarnation.replica.take(() => this.readingOf(node)),
      );
      if (!again && !more) return;
    }
  }

  #performSupport(node: LeaseNode, incarnation: Incarnation): boolean {
    const { sends, events, record } = incarnation.support.take();
    for (const { to, message } of sends) this.#post(node, to, { pair: message });
    for (const event of events) {
      if (event.kind === 'granted') incarnation.replica.peerUp(event.nodeId, event.storageId);
      else if (event.kind === 'withdrawn') incarnation.replica.peerDown(event.nodeId);
      else if (event.kind === 'stoppedCleanly') this.#stopped(node, incarnation);
      else if (event.kind !== 'supports') incarnation.replica.supportChanged(event.nodeId);
    }
    if (record !== undefined) {
      this.at(this.#options.random.between(0.1, 2), () => {
        if (node.incarnation !== incarnation) return;
        node.nodeRecord = new Uint8Array(record);
        this.#turn(node, () => incarnation.support.persisted());
      });
    }
    return events.length > 0;
  }

  /**
   * Takes the node down at the end of its turn, and restarts it soon. This detects nodes that still count on its
   * support.
   */
  #stopped(node: LeaseNode, incarnation: Incarnation): void {
    this.at(0, () => {
      if (node.incarnation !== incarnation) return;
      this.counts.cleanStops++;
      this.crash(node);
      this.at(this.#options.random.between(1, 50), () => this.start(node));
    });
  }

  #perform(node: LeaseNode, incarnation: Incarnation, effects: Effects): boolean {
    let acted = false;
    if (effects.write !== undefined) incarnation.unsynced.push(effects.write);
    this.#sync(node);
    for (const { instanceId, value } of effects.chosen) {
      this.#watch.concluded(instanceId, value);
      incarnation.waiting.push({ instanceId, value, after: effects.chosenAfter });
    }
    for (const send of effects.sends) {
      if (send.after > incarnation.durable) incarnation.held.push(send);
      else acted = this.#route(node, incarnation, send) || acted;
    }
    for (const load of effects.loads) {
      const records = [...node.records.values()]
        .filter(({ instanceId }) => instanceId >= load.from && instanceId <= load.to)
        .toSorted((a, b) => a.instanceId - b.instanceId);
      incarnation.replica.loaded(load, records);
      acted = true;
    }
    for (const { readId, instanceId } of effects.reads)
      this.#watch.served(node.nodeId, node.boot, readId, instanceId);
    for (const event of effects.events) {
      if (event.kind === 'leaderChange' && event.leader === node.nodeId) this.counts.leaders++;
    }
    return this.#release(node, incarnation) || acted;
  }

  #sync(node: LeaseNode): void {
    const { incarnation } = node;
    if (incarnation === undefined || incarnation.syncing || node.hung || incarnation.unsynced.length === 0)
      return;
    incarnation.syncing = true;
    const writes = incarnation.unsynced.splice(0);
    this.at(this.#options.random.between(0.1, 2), () => {
      if (node.incarnation !== incarnation) return;
      incarnation.syncing = false;
      for (const write of writes) {
        for (const record of write.records) node.records.set(record.instanceId, record);
        if (write.meta !== undefined) node.meta = write.meta;
        incarnation.durable = write.seq;
      }
      const go = (): void => void this.#release(node, incarnation);
      if (incarnation.paused) incarnation.backlog.push(go);
      else this.#turn(node, go);
      this.#sync(node);
    });
  }

  #release(node: LeaseNode, incarnation: Incarnation): boolean {
    let acted = false;
    const due = incarnation.held.filter(({ after }) => after <= incarnation.durable);
    incarnation.held = incarnation.held.filter(({ after }) => after > incarnation.durable);
    for (const send of due) acted = this.#route(node, incarnation, send) || acted;
    while (incarnation.waiting[0] !== undefined && incarnation.waiting[0].after <= incarnation.durable) {
      const { instanceId, value } = incarnation.waiting.shift()!;
      const done = decodeBatch(value)
        .proposals.filter(({ nodeId, boot }) => nodeId === node.nodeId && boot === incarnation.identity.boot)
        .map(({ seq }) => seq);
      incarnation.replica.executed(instanceId, { done, early: [] });
      acted = true;
    }
    return acted;
  }

  #route(node: LeaseNode, incarnation: Incarnation, { to, historyId, message }: Send): boolean {
    if (to !== node.nodeId) {
      this.#post(node, to, { message, historyId });
      return false;
    }
    incarnation.replica.receive(incarnation.identity, message, historyId);
    return true;
  }

  #post(node: LeaseNode, to: number, letter: Content): void {
    const from = node.incarnation?.identity;
    if (from === undefined) return;
    const isPair = 'pair' in letter;
    const seen = { from: node.nodeId, to, message: isPair ? letter.pair : letter.message, isPair };
    this.links.post(seen, () => this.#arrive(from, this.node(to), letter));
  }

  #arrive(from: Identity, node: LeaseNode, letter: Content): void {
    this.input(node, (replica, support, readingMs) => {
      if ('pair' in letter) support.receive(from, letter.pair, readingMs);
      else replica.receive(from, this.#emboldened(letter.message), letter.historyId);
    });
  }

  #emboldened(message: Message): Message {
    if (message.kind !== 'PrepareDryRunReply' || !this.#options.random.chance(this.boldness)) return message;
    return { ...message, granted: true };
  }

  /** Includes paused processes, because they check the clock before they use the lease. */
  #check(): void {
    const holders: Holder[] = [];
    for (const node of this.nodes) {
      const { replica } = node.incarnation ?? {};
      const readingMs = this.readingOf(node);
      if (replica?.holdsLease(readingMs) !== true) continue;
      holders.push({ nodeId: node.nodeId, leaseIndex: replica.leaseIndex(readingMs) });
    }
    if (holders.length > 0) this.#watch.holders(holders, this.trueMs);
  }
}
