/**
 * One node of the model: the real `Replica` on a disk, as plain data. A step takes a node and one input. It returns the
 * node after the whole turn, and the letters that the node has sent. Nothing is kept between steps, so equal nodes and
 * inputs give equal results. This allows the checker to take each step only once (space.ts).
 *
 * The obligations of the driver are the same as in lab/lab.ts (protocol/effects.ts of `@gaios/core`).
 */

import {
  admit,
  configurationAfter,
  decodeConcluded,
  initialConfiguration,
  type ChosenInstance,
  type Configuration,
  type Effects,
  type Load,
  type Replica,
  type Send,
} from '@gaios/core';
import { decodeBatch, SYSTEM_SM_ID, type LogRecord } from '@gaios/sm-base';
import { storageIdOf, type Letter } from '../lab/lab.ts';
import { LabWatch } from '../lab/checker.ts';
import { errorText } from '../error-text.ts';
import { checkNode } from './check.ts';
import {
  checkpointOf,
  keptWith,
  loaded,
  mayClean,
  nothingExecuted,
  settledBy,
  shippedIn,
  shippedTo,
  startingPoints,
} from './checkpoints.ts';
import { dutyKinds, dutyOf, type DutyKind } from './duties.ts';
import type { Concluded, ModelCheckpoint, ModelNode, NodeOutcome, ReadDeed } from './model-node.ts';
import { copyNode, normalise } from './normal.ts';
import { readDeed } from './reads.ts';
import { checkBinding, checkPromises } from './returns.ts';
import {
  bootstrapOf,
  HISTORY_ID,
  PAST_ALL_MS,
  optionsOf,
  requestOf,
  type Core,
  type ModelSetup,
} from './setup.ts';

export type NodeStep =
  | { readonly kind: 'deliver'; readonly letter: Letter }
  | { readonly kind: 'campaign' | 'timeout' | 'loseLeader' | 'sync' | 'slow' | 'crash' | 'restart' }
  | { readonly kind: 'wipe' | 'delete' | 'clean' | 'read' | DutyKind }
  | { readonly kind: 'peerUp'; readonly peer: number; readonly incarnation: number }
  | { readonly kind: 'peerDown'; readonly peer: number };

const isDuty = (kind: string): kind is DutyKind => dutyKinds.some((each) => each === kind);

/** More turns than one input can cause. */
const TURNS_MAX = 1000;

/** Runs one step of one node. */
class Turn {
  readonly sends: Letter[] = [];
  readonly concluded: Concluded[] = [];
  readonly accepted: LogRecord[] = [];
  readonly reads: ReadDeed[] = [];
  campaigns = 0;
  readonly #setup: ModelSetup;
  readonly #core: Core;
  readonly #node: ModelNode;
  readonly #watch = new LabWatch(false);
  #replica: Replica | undefined;
  /** The configuration of the next instance to be concluded, as it follows from the log. */
  #configuration: Configuration;

  constructor(core: Core, setup: ModelSetup, node: ModelNode) {
    this.#core = core;
    this.#setup = setup;
    this.#node = node;
    const { initialMembers, founders } = optionsOf(setup, node.nodeId, node.boot, node.incarnation);
    this.#configuration =
      node.state?.configuration ??
      storedConfiguration(node) ??
      initialConfiguration(initialMembers, 0, founders);
    if (node.state !== undefined) {
      const options = optionsOf(setup, node.nodeId, node.boot, node.incarnation);
      this.#replica = new core.Replica(options, { stored: undefined, tail: [] }, node.state);
    }
  }

  run(step: NodeStep): void {
    if (step.kind === 'crash') return this.#crash();
    if (step.kind === 'wipe') return this.#wipe();
    if (step.kind === 'delete') return this.#delete();
    if (step.kind === 'restart') this.#restart();
    const replica = this.#replica;
    if (replica === undefined) return;
    const { nowMs } = replica.state;
    replica.clock(step.kind === 'timeout' ? nowMs + PAST_ALL_MS : nowMs, 0);
    if (step.kind === 'sync') this.#sync(1);
    else if (step.kind === 'slow') this.#node.isSlow = true;
    else this.#input(replica, step);
    this.#drain(replica);
  }

  #input(replica: Replica, step: NodeStep): void {
    if (step.kind === 'deliver') this.#deliver(replica, step.letter);
    else if (step.kind === 'peerUp') replica.peerUp(step.peer, storageIdOf(step.peer, step.incarnation));
    else if (step.kind === 'peerDown') replica.peerDown(step.peer);
    else if (step.kind === 'timeout') replica.tick();
    else if (step.kind === 'loseLeader') this.#loseLeader(replica);
    else if (isDuty(step.kind)) this.#doDuty(replica, step.kind);
    else if (step.kind === 'clean') this.#clean(replica);
    else if (step.kind === 'read') this.#read(replica);
    else if (step.kind === 'campaign') {
      this.#loseLeader(replica);
      replica.campaign();
    }
  }

  #deliver(replica: Replica, letter: Letter): void {
    const checkpoint = shippedIn(letter);
    if (checkpoint === undefined) replica.receive(letter.from, letter.message, letter.historyId);
    else this.#install(replica, checkpoint);
  }

  #install(replica: Replica, checkpoint: ModelCheckpoint): void {
    const node = this.#node;
    if (node.restore !== undefined || replica.install(checkpoint.base) !== 'installed') return;
    node.disk.checkpoints = keptWith(node, checkpoint);
    node.restore = { checkpoint, after: Infinity };
    this.#configuration = checkpoint.base.configuration;
  }

  /** Makes a checkpoint, sends it to the nodes that may need it, and truncates the log. */
  #clean(replica: Replica): void {
    const node = this.#node;
    const checkpoint = mayClean(node) ? checkpointOf(node) : undefined;
    if (checkpoint === undefined) return;
    node.cleans--;
    node.disk.checkpoints = keptWith(node, checkpoint);
    for (const to of this.#setup.receivers) {
      if (to !== node.nodeId) this.sends.push(shippedTo(node, to, checkpoint));
    }
    replica.truncate(node.executedUpTo + 1);
  }

  #read(replica: Replica): void {
    this.#node.reads--;
    this.reads.push(readDeed(this.#node, replica.read()));
  }

  /** The link to the leader fails and recovers at once. */
  #loseLeader(replica: Replica): void {
    const { leader, alive, disks } = replica.state;
    const { nodeId } = leader;
    if (nodeId === this.#node.nodeId || !alive.has(nodeId)) return;
    replica.peerDown(nodeId);
    replica.peerUp(nodeId, disks.get(nodeId) ?? storageIdOf(nodeId));
  }

  #propose(replica: Replica): void {
    const { nodeId, boot, incarnation } = this.#node;
    if (incarnation > 1 || (boot > 1 && !this.#setup.wishesAgain)) return;
    for (const wish of this.#setup.wishes.get(nodeId) ?? []) {
      replica.propose([requestOf(this.#core, nodeId, boot, wish)]);
    }
  }

  #crash(): void {
    Object.assign(this.#node, notRunning(this.#setup));
  }

  /** Ends the process and replaces its disk with an empty one. */
  #wipe(): void {
    const node = this.#node;
    this.#crash();
    node.disk = { meta: undefined, records: new Map(), checkpoints: [] };
    node.boot = 0;
    node.incarnation++;
    node.wipes--;
    this.#replica = undefined;
  }

  /** Ends the replica and deletes it. The disk stays the same. */
  #delete(): void {
    const node = this.#node;
    this.#crash();
    node.disk = { meta: undefined, records: new Map(), checkpoints: [] };
    node.deletions--;
    this.#replica = undefined;
  }

  #doDuty(replica: Replica, kind: DutyKind): void {
    const node = this.#node;
    const change = node.duties > 0 ? dutyOf(replica.state, kind) : undefined;
    if (change === undefined) return;
    node.duties--;
    replica.propose([{ smId: SYSTEM_SM_ID, payload: this.#core.encodeChange(change) }]);
  }

  #restart(): void {
    const node = this.#node;
    node.boot++;
    const options = optionsOf(this.#setup, node.nodeId, node.boot, node.incarnation);
    const { meta, records } = node.disk;
    const sorted = [...records.values()].toSorted((a, b) => a.instanceId - b.instanceId);
    const chosenUpTo = meta?.chosenUpTo ?? 0;
    const stored = meta === undefined ? undefined : { groupIdx: 0, meta };
    node.configuration = initialConfiguration(options.initialMembers);
    const { base, above } = startingPoints(node);
    if (base !== undefined) Object.assign(node, loaded(base));
    const tail = sorted.filter((record) => record.instanceId > chosenUpTo);
    const { returning } = this.#setup;
    const isPlaced = meta === undefined && returning?.nodeId === node.nodeId;
    const joins = isPlaced ? { joinsAt: { gid: HISTORY_ID, version: returning.joinsAt }, hadLog: true } : {};
    this.#replica = new this.#core.Replica(options, { stored, tail, ...joins });
    node.state = this.#replica.state;
    if (node.executedUpTo > 0) this.#replica.executed(node.executedUpTo, { done: [], early: [] });
    for (const record of sorted) {
      if (record.instanceId > node.executedUpTo && record.instanceId <= chosenUpTo)
        this.#execute(this.#replica, record);
    }
    // Finish an installation that was interrupted.
    if (above !== undefined) this.#install(this.#replica, above);
    this.#propose(this.#replica);
  }

  #drain(replica: Replica): void {
    for (let turns = 0; turns < TURNS_MAX; turns++) {
      const isIdle = !this.#perform(replica, replica.take());
      if (this.#node.unsynced.length > 0 && !this.#node.isSlow) this.#sync(Infinity);
      else if (isIdle) return;
    }
    throw new Error('a turn does not end');
  }

  /** Checks that the replica has the configuration that follows from its log. */
  checkConfiguration(): void {
    const actual = this.#replica?.state.configuration ?? this.#configuration;
    if (actual.version !== this.#configuration.version) {
      throw new Error(`node ${this.#node.nodeId}: its configuration is not the one that its log makes`);
    }
  }

  /** Returns whether the effects led to further input. */
  #perform(replica: Replica, effects: Effects): boolean {
    const node = this.#node;
    if (effects.write !== undefined) node.unsynced.push(effects.write);
    if (effects.installed !== undefined && node.restore !== undefined)
      node.restore = { ...node.restore, after: effects.installed.after };
    const started = effects.events.filter(
      (each) => each.kind === 'campaign' && each.phase === 'dry-run',
    ).length;
    this.campaigns += started;
    node.campaigns = Math.max(-1, node.campaigns - started);
    for (const chosen of effects.chosen) {
      this.#conclude(chosen);
      node.waiting.push({ chosen, after: effects.chosenAfter });
    }
    for (const { readId, instanceId } of effects.reads) this.reads.push(readDeed(node, readId, instanceId));
    let looped = false;
    for (const send of effects.sends) {
      if (send.after > node.durable) node.held.push(send);
      else looped = this.#route(replica, send) || looped;
    }
    node.heldLoads.push(...effects.loads);
    return this.#release(replica) || looped;
  }

  #conclude(chosen: ChosenInstance): void {
    const configuration = this.#configuration;
    this.concluded.push({ ...chosen, configuration });
    const { proposals } = decodeBatch(chosen.value);
    this.#configuration = configurationAfter(configuration, chosen.instanceId, proposals);
    const wrong = checkBinding(configuration, this.#configuration, chosen.value);
    if (wrong !== undefined) throw new Error(wrong);
  }

  #route(replica: Replica, send: Send): boolean {
    const { nodeId, disk, incarnation } = this.#node;
    const from = { nodeId, storageId: storageIdOf(nodeId, incarnation) };
    this.#watch.sent({ ...from, disk }, send.message);
    if (send.to === nodeId) {
      replica.receive(from, send.message, send.historyId);
      return true;
    }
    this.sends.push({ from, to: send.to, historyId: send.historyId, message: send.message });
    return false;
  }

  /** Makes the oldest `count` pending writes durable. */
  #sync(count: number): void {
    const node = this.#node;
    for (const write of node.unsynced.splice(0, count)) {
      this.#watch.durable(
        { nodeId: node.nodeId, storageId: storageIdOf(node.nodeId, node.incarnation), disk: node.disk },
        write,
      );
      for (const record of write.records) node.disk.records.set(record.instanceId, record);
      this.accepted.push(...write.records.filter(({ chosen }) => !chosen));
      if (write.meta !== undefined) node.disk.meta = write.meta;
      for (const id of node.disk.records.keys())
        if (id < (write.deleteBelow ?? 0)) node.disk.records.delete(id);
      node.durable = write.seq;
    }
    if (this.#replica !== undefined) this.#release(this.#replica);
  }

  #release(replica: Replica): boolean {
    const node = this.#node;
    let acted = false;
    const due = node.held.filter((send) => send.after <= node.durable);
    node.held = node.held.filter((send) => send.after > node.durable);
    for (const send of due) acted = this.#route(replica, send) || acted;
    const loads = node.heldLoads.filter((load) => load.after <= node.durable);
    node.heldLoads = node.heldLoads.filter((load) => load.after > node.durable);
    for (const load of loads) {
      replica.loaded(load, this.#readLog(load));
      acted = true;
    }
    if (node.restore !== undefined && node.restore.after <= node.durable) {
      Object.assign(node, loaded(node.restore.checkpoint), { restore: undefined });
      replica.executed(node.executedUpTo, { done: settledBy(node), early: [] });
      acted = true;
    }
    for (
      let first = node.waiting[0];
      node.restore === undefined && first !== undefined && first.after <= node.durable;
      first = node.waiting[0]
    ) {
      node.waiting.shift();
      if (first.chosen.instanceId > node.executedUpTo) this.#execute(replica, first.chosen);
      acted = true;
    }
    return acted;
  }

  #readLog({ from, to }: Load): LogRecord[] {
    const found: LogRecord[] = [];
    for (let id = from; id <= to; id++) {
      const record = this.#node.disk.records.get(id);
      if (record === undefined) break;
      found.push(record);
    }
    return found;
  }

  #execute(replica: Replica, chosen: { readonly instanceId: number; readonly value: Uint8Array }): void {
    const node = this.#node;
    const { instanceId, value } = chosen;
    if (instanceId !== node.executedUpTo + 1)
      throw new Error(`executed ${instanceId} after ${node.executedUpTo}`);
    if (!node.disk.records.has(instanceId)) throw new Error(`executed ${instanceId} before it was on disk`);
    const { proposals } = decodeBatch(value);
    const done: number[] = [];
    const early: number[] = [];
    for (const proposal of proposals) {
      const admission = admit(node.table, node.configuration, proposal);
      if (proposal.nodeId !== node.nodeId || proposal.boot !== node.boot) continue;
      (admission === 'early' ? early : done).push(proposal.seq);
    }
    node.configuration = configurationAfter(node.configuration, instanceId, proposals);
    node.executedUpTo = instanceId;
    replica.executed(instanceId, { done, early });
  }
}

const storedConfiguration = ({ disk }: ModelNode): Configuration | undefined => {
  const bytes = disk.meta?.configuration;
  return bytes === undefined || bytes.length === 0 ? undefined : decodeConcluded(bytes)?.configuration;
};

type Kept =
  | 'nodeId'
  | 'campaigns'
  | 'boot'
  | 'incarnation'
  | 'wipes'
  | 'deletions'
  | 'duties'
  | 'cleans'
  | 'reads'
  | 'disk';

/** The state of a node without a process. */
const notRunning = ({ unsynced }: ModelSetup): Omit<ModelNode, Kept> => ({
  state: undefined,
  isSlow: unsynced,
  unsynced: [],
  durable: 0,
  held: [],
  heldLoads: [],
  waiting: [],
  restore: undefined,
  ...nothingExecuted(),
});

/** A node whose process is down. Its disk holds what the setup says. */
export const initialNode = (core: Core, setup: ModelSetup, nodeId: number): ModelNode => {
  const records = new Map<number, LogRecord>();
  const bootstrap = setup.fresh ? undefined : bootstrapOf(core, setup);
  if (bootstrap !== undefined) records.set(1, bootstrap.record);
  return {
    nodeId,
    campaigns: setup.campaigns.get(nodeId) ?? 0,
    boot: 0,
    incarnation: 1,
    wipes: setup.wipes.get(nodeId) ?? 0,
    deletions: setup.returning?.nodeId === nodeId ? 1 : 0,
    duties: setup.duties,
    cleans: setup.cleans.get(nodeId) ?? 0,
    reads: setup.reads?.get(nodeId) ?? 0,
    disk: { meta: bootstrap?.meta, records, checkpoints: [] },
    ...notRunning(setup),
  };
};

/** Takes one step of one node. With `raw`, the result is not normalised (for tests of the normal form). */
export const stepNode = (
  core: Core,
  setup: ModelSetup,
  before: ModelNode,
  step: NodeStep,
  raw = false,
): NodeOutcome => {
  const node = copyNode(before);
  const turn = new Turn(core, setup, node);
  let violation: string | undefined;
  try {
    turn.run(step);
    turn.checkConfiguration();
    violation = checkNode(before, node) ?? checkPromises(before, node);
  } catch (error) {
    violation = errorText(error);
  }
  if (!raw) normalise(node, setup.bounds.timeouts > 0);
  const { sends, concluded, accepted, reads, campaigns } = turn;
  return { node, sends, concluded, accepted, reads, campaigns, violation };
};
