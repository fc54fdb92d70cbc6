/**
 * The phase in which a bare majority has to serve (O18; TigerBeetle's liveness mode). Only these nodes and the links
 * between them are healed, and every other node gets a fault that lasts. Each group must then take proposals and reads,
 * again and again, and an operator must be able to replace the other nodes.
 */

import { SeededRandom } from '../../ports/seeded-random.ts';
import { leaderlessLimitMs } from '../cluster/pace.ts';
import { violated } from '../checkers/violation.ts';
import type { PlannedOperation } from '../cluster/clients.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { beginLasting } from '../faults/lasting.ts';
import { statusLines } from '../cluster/status-lines.ts';
import type { World } from './world.ts';
import { chooseMajority, isIntact, isMajority } from './bare-majority.ts';
import { Probe } from './probe.ts';
import { Replacement } from './replacement.ts';

export interface MajorityReport {
  /**
   * `replaced`: the majority has served, and the operator has replaced the other nodes. `served`: the operator has not
   * finished, because some group might have lost its quorum. `no majority`: the faults have left none with intact disks.
   * `stalled`: a machine of the majority waits for an operator, as the workload has intended.
   */
  readonly outcome: 'replaced' | 'served' | 'no majority' | 'stalled';
  /** The longest wait for a proposal and a read in every group, in election timeouts. */
  readonly slowest: number;
}

/** For how many election timeouts the majority has to serve, so that the other nodes get their chance to disturb it. */
const SERVE_TIMEOUTS = 4;
/** More time in the first round, ms. Payloads that a fault has delayed may still be under way, and a checkpoint may be needed. */
const CLOGGED_MS = 4_000;
/** The time allowed for each change of the members. Calls of the first phase may be in its way for eight seconds. */
const CHANGE_LIMIT_MS = 30_000;
/** How often processes and members may change, by deployments and by the operator. Each change begins the wait anew. */
const CHANGES = { usual: 10, max: 300 };
/** Clients go on calling. Their indexes lie above those of any scenario. */
const CLIENTS = { countMax: 12, firstIndex: 400_000, timeoutMs: 5_000 };

export class MajorityPhase {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #call: (planned: PlannedOperation, at: SimNode) => void;
  readonly #majority: readonly SimNode[];
  readonly #spare: SimNode | undefined;
  readonly #ends: (() => void)[] = [];
  /** The size of the checkpoint that a replica has been receiving in this round, by node and group. */
  readonly #received = new Map<string, number>();
  #probes: Probe[] = [];
  #rounds = 0;
  /** When the majority served for the first time. */
  #servedMs = Infinity;
  #replacement: Replacement | undefined;
  /** The processes of the majority, and the versions of the configurations. */
  #situation = '';
  /** How often the situation has changed. */
  #changes = 0;
  /** When the present wait began, or the situation last changed. */
  #sinceMs: number;
  #slowestMs = 0;
  #outcome: MajorityReport['outcome'] | undefined;

  /** Call when the faults of the first phase have just ended. */
  constructor(world: World, seed: number, call: (planned: PlannedOperation, at: SimNode) => void) {
    const { nodes, roster, watcher } = world;
    this.#world = world;
    this.#random = new SeededRandom(seed + 3).fork();
    this.#call = call;
    this.#sinceMs = world.nowMs;
    this.#majority = chooseMajority(world, this.#random);
    if (this.#majority.length === 0) return;
    watcher.tell(0, `only the nodes ${this.#majority.map(({ nodeId }) => nodeId).join()} are healed`);
    world.mover?.giveUp();
    const others = nodes.filter((node) => !this.#majority.includes(node));
    this.#spare = others.find((node) => node.off && !roster.isNeeded(node.nodeId));
    for (const node of this.#majority) node.process?.resume();
    for (const node of others.filter((each) => each !== this.#spare)) {
      const { name, end } = beginLasting(world, node, this.#random);
      watcher.tell(node.nodeId, `is ${name} from now on`);
      this.#ends.push(end);
    }
  }

  /** How the phase went. Undefined until it is over. */
  get report(): MajorityReport | undefined {
    const outcome = this.#outcome;
    return outcome && { outcome, slowest: this.#slowestMs / this.#world.pace.supportMs };
  }

  /** Call this repeatedly, until there is a report. @throws SimViolation */
  goOn(): void {
    const { watcher, nowMs, pace } = this.#world;
    const hasServed = nowMs >= this.#servedMs + SERVE_TIMEOUTS * pace.supportMs && this.#probes.length === 0;
    // A change that was under way may have moved the votes elsewhere.
    if (!this.#majority.every(isIntact) || !isMajority(watcher.logs, this.#voters))
      return this.#end(hasServed ? 'served' : 'no majority');
    for (const node of this.#majority) node.boot();
    const versions = watcher.logs.map(({ configuration }) => configuration.version);
    const situation = [
      ...this.#majority.map(({ incarnation, isUp }) => isUp && incarnation),
      ...versions,
    ].join();
    if (situation !== this.#situation) {
      [this.#situation, this.#sinceMs] = [situation, nowMs];
      // A handler that cannot finish ends one process after the other, until the operator skips it.
      if (++this.#changes > CHANGES.usual && this.#stalled.length > 0) return this.#end('stalled');
      if (this.#changes > CHANGES.max) return this.#fail('its processes or members still keep changing', [0]);
    }
    if (hasServed) this.#replace();
    else this.#serve();
  }

  get #voters(): readonly SimNode[] {
    return this.#spare === undefined || this.#replacement === undefined
      ? this.#majority
      : [...this.#majority, this.#spare];
  }

  #serve(): void {
    const { roster, watcher, nowMs, pace } = this.#world;
    const limitMs = leaderlessLimitMs(pace) + (this.#rounds <= 1 ? CLOGGED_MS : 0);
    if (this.#probes.length === 0) this.#beginRound(leaderlessLimitMs(pace));
    this.#probes = this.#probes.filter(({ isDone, at, groupIdx }) => !isDone && roster.isBound(at, groupIdx));
    for (const probe of this.#probes) probe.goOn();
    const waitMs = nowMs - this.#sinceMs;
    if (this.#probes.length > 0) {
      if (waitMs <= limitMs + this.#sendingMs()) return;
      const groupIdxs = this.#probes.map(({ groupIdx }) => groupIdx);
      return this.#fail(this.#probes.map(({ complaint }) => complaint).join('\n'), groupIdxs);
    }
    if (this.#rounds === 1) watcher.tell(0, 'the majority serves');
    this.#servedMs = Math.min(this.#servedMs, nowMs);
    this.#slowestMs = Math.max(this.#slowestMs, waitMs);
    this.#sinceMs = nowMs;
  }

  /** How long the configured rate makes it take to send one checkpoint to each replica that needs it. */
  #sendingMs(): number {
    const { nodes, sendRate } = this.#world;
    for (const { nodeId, isUp, node } of nodes)
      for (const { kind, groupIdx, total } of (isUp ? node?.status().progress : undefined) ?? [])
        if (kind === 'receive' && total !== undefined) this.#received.set(`${nodeId}/${groupIdx}`, total);
    const bytes = [...this.#received.values()].reduce((sum, each) => sum + each, 0);
    return sendRate === 0 ? 0 : (1000 * bytes) / sendRate;
  }

  #beginRound(timeoutMs: number): void {
    const { watcher, groupCount, nowMs } = this.#world;
    this.#received.clear();
    this.#probes = this.#majority.flatMap((node) =>
      [...watcher.logs.keys()].map((groupIdx) => new Probe(node, groupIdx, timeoutMs)),
    );
    if (++this.#rounds > CLIENTS.countMax) return;
    const at = this.#random.pick(this.#majority);
    const [index, groupIdx] = [CLIENTS.firstIndex + this.#rounds, this.#random.below(groupCount)];
    this.#call(
      { atMs: nowMs, nodeId: at.nodeId, groupIdx, index, timeoutMs: CLIENTS.timeoutMs, abortMs: 0 },
      at,
    );
  }

  #replace(): void {
    if (!this.#world.changes) return this.#end('served');
    const replacement = (this.#replacement ??= new Replacement(this.#world, this.#majority, this.#spare));
    replacement.goOn();
    if (replacement.open === undefined) return this.#end('replaced');
    const waitMs = this.#world.nowMs - this.#sinceMs;
    if (replacement.hasAsked) {
      if (waitMs > CHANGE_LIMIT_MS)
        this.#fail(`${replacement.open} does not succeed`, [replacement.groupIdx]);
    } else if (waitMs > CLOGGED_MS) this.#end('served');
  }

  /** A stall that the workload has not intended fails the run when it begins (cluster/watcher.ts). */
  get #stalled(): number[] {
    return this.#voters
      .flatMap(({ node }) => node?.status().groups ?? [])
      .flatMap(({ state, groupIdx }) => (state === 'stalled' ? groupIdx : []));
  }

  /** A stall excuses only its own group. The directory in group 0 may hold up the others. */
  #fail(what: string, groupIdxs: readonly number[]): void {
    const [world, stalled] = [this.#world, this.#stalled];
    if (stalled.includes(0) || groupIdxs.every((each) => stalled.includes(each))) return this.#end('stalled');
    const nodeIds = this.#majority.map(({ nodeId }) => nodeId).join();
    const waitMs = Math.round(world.nowMs - this.#sinceMs);
    violated(
      'majority',
      `the nodes ${nodeIds} are a majority, but after ${waitMs} ms, ${what}\n${statusLines(world).join('\n')}`,
    );
  }

  #end(outcome: MajorityReport['outcome']): void {
    this.#outcome = outcome;
    this.#world.watcher.tell(0, `the phase of the majority ends: ${outcome}`);
    for (const end of this.#ends) end();
  }
}
