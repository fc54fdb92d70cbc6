/**
 * Changes the state of one replica, once, under every fault. The change must be found, and all replicas must end equal.
 * The operator acts only where the manual says that one has to: never for a replica whose hash a majority outvotes.
 * No replica may be stopped that has never had the changed state, unless most voters have had it.
 */

import { votersOf, type Configuration } from '@gaios/core';
import type { ForkStatus } from '@gaios/engine/internal';
import { GaiosError } from '@gaios/sm-base';
import { typedReplicaOf } from '@gaios/sm-base/internal';
import { SeededRandom } from '@gaios/testkit-base';
import {
  drawScenario,
  violated,
  type BaseRunOptions,
  type Outsiders,
  type PlannedOperation,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import { replicaPosition } from 'gaios/node/internal';
import { runWithOutsiders } from '../sim/run.ts';
import { callAt, type SimNode } from '../harness/operator.ts';
import { nothingBeside, Tally, type Beside, type WorkloadReport } from '../harness/run.ts';
import { Counter, COUNTER, HashedCounter, OddCounter, SilentCounter, ZonedCounter } from './counters.ts';
import { Large, Strict, type State } from './machines.ts';

const CLASSES = [Strict, Strict, Large, Strict] as const;
const ON_BYTES = [HashedCounter, SilentCounter, Counter, OddCounter] as const;
type MachineClass = typeof Strict | typeof Counter;

const isOnBytes = (Class: MachineClass): Class is typeof Counter =>
  Class === Counter || Class.prototype instanceof Counter;

const LOOK_MS = 503;
/** The operator leaves a fork alone for this long, since it may yet be decided. */
const PATIENCE_MS = 3_000;
const COMMAND_EVERY_MS = 1_000;

/** The outsiders make all calls. */
const NO_CALLS = { operation: () => ({ kind: 'propose', smId: COUNTER, values: [] }) as const };

const isLoading = (node: SimNode): boolean => node.status(0)?.condition === 'loading';

export const drawForkScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({ mix: 'checkpoints', groups: 1, ...options });

export interface ForkOptions extends Pick<BaseRunOptions, 'print'> {
  readonly beside?: Beside;
  /** Called when `keepState` has succeeded, with the kept replica's last instances before and after the call. */
  readonly onKept?: (instances: { readonly after: number; readonly upTo: number }) => void;
}

export const runFork = async (
  scenario: Scenario,
  { beside = nothingBeside, onKept, ...options }: ForkOptions = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  // What runs beside this workload replays typed machines.
  const classes = beside === nothingBeside ? [...CLASSES, ...ON_BYTES] : CLASSES;
  const drawn = classes[scenario.seed % classes.length] as MachineClass;
  // The two correct classes take turns.
  const machineClass =
    drawn === OddCounter && scenario.seed % (2 * classes.length) > classes.length ? ZonedCounter : drawn;
  const machines = isOnBytes(machineClass)
    ? { stateMachine: (_groupIdx: number, nodeId: number) => new machineClass(nodeId), workload: NO_CALLS }
    : { machines: [machineClass] };
  const report = await runWithOutsiders(scenario, { ...options, ...machines }, (world) => {
    workload = new Workload(scenario, world, machineClass, onKept);
    return beside(world, workload.count, workload);
  });
  return { ...report, happened: workload.happened };
};

/** Counts the causes and reactions that status shows, each replica that is `stopped`, and `resolved` when the operator acts. */
class Workload extends Tally implements Outsiders {
  readonly #world: World;
  readonly #class: MachineClass;
  readonly #random: SeededRandom;
  readonly #onKept: ForkOptions['onKept'];
  /** The nodes that have had the changed state. */
  readonly #flawed = new Set<number>();
  /** The configuration and the length of the log when the state was changed. */
  #atFlaw: { readonly configuration: Configuration; readonly length: number } | undefined;
  #calls = 0;
  #isHealed = false;
  #forkedSinceMs = Infinity;
  /** The node whose state the operator was last not allowed to keep. */
  #refused: SimNode | undefined;
  #commandMs = -Infinity;

  readonly phases = [
    {
      name: 'the replicas must become equal, and status healthy',
      check: 'fork',
      lacks: () => this.#difference() ?? this.#forks()[0]?.text,
      goOn: () => this.#work(),
    },
  ];

  constructor(
    { seed, simulatedMs }: Scenario,
    world: World,
    machineClass: MachineClass,
    onKept: ForkOptions['onKept'],
  ) {
    super();
    this.#onKept = onKept;
    this.#world = world;
    this.#class = machineClass;
    this.#random = new SeededRandom(seed + 1);
    const flawMs = this.#random.between(0.2, 0.9) * simulatedMs;
    if (machineClass !== OddCounter && machineClass !== ZonedCounter)
      world.clock.setTimer(flawMs, () => this.#flaw());
    if (isOnBytes(machineClass)) world.watcher.expectedStalls.push((...stall) => this.#stalled(...stall));
    this.#look();
  }

  call({ nodeId }: Pick<PlannedOperation, 'nodeId'>): void {
    const world = this.#world;
    const options = { timeoutMs: 2_000 };
    callAt(world, world.node(nodeId), (node) => {
      if (!isOnBytes(this.#class)) return node.machine(Strict).add(options);
      const text = `${++this.#calls}`;
      // No order is checked, so each value has a proposer of its own.
      world.watcher.operations.proposed(0, { nodeId: -this.#calls, boot: 1 }, text);
      return node.propose(0, Buffer.from(text), COUNTER, options);
    });
  }

  /** Excuses nothing. Only a stop by a comparison names the differences. */
  #stalled(nodeId: number, error: unknown): false {
    if (!(error instanceof GaiosError) || error.facts['differences'] === undefined) return false;
    this.#noteLoads();
    this.count('stopped');
    if (!this.#flawed.has(nodeId) && !this.#hadMajority)
      this.#world.watcher.check(() =>
        violated('fork', `node ${nodeId} is stopped, although its state is right`),
      );
    return false;
  }

  /** Whether most voters have had the changed state, in a configuration since then. The only voter is a majority, too. */
  get #hadMajority(): boolean {
    if (this.#atFlaw === undefined) return false;
    const log = this.#world.watcher.logs[0]!;
    const { configuration, length } = this.#atFlaw;
    const later = Array.from({ length: log.length - length }, (_, at) => log.madeAt(length + at + 1) ?? []);
    return [configuration, ...later.flat()]
      .map(votersOf)
      .some((voters) => 2 * voters.filter((nodeId) => this.#flawed.has(nodeId)).length > voters.length);
  }

  #noteLoads(): void {
    for (const node of this.#world.living) {
      const machine = node.checkpoints.witnesses.get(0)?.[0]?.inner;
      if (machine instanceof Counter && machine.hasLoadedFlaw) this.#flawed.add(node.nodeId);
    }
  }

  heal(): void {
    this.#isHealed = true;
  }

  check(): void {
    const difference = this.#difference();
    if (difference !== undefined) violated('fork', difference);
  }

  #flaw(): void {
    const world = this.#world;
    if (this.#isHealed) return;
    const victims = this.#members.filter((node) => (this.#stateOf(node)?.count ?? 0) > 0);
    if (victims.length === 0) return void world.clock.setTimer(LOOK_MS, () => this.#flaw());
    const victim = this.#random.pick(victims);
    for (const { nodeId } of world.nodes) world.watcher.checkpoints.excuses.give('fork', nodeId, 0);
    // A snapshot that is under way may notice the change, and fail.
    for (const cause of ['machines', 'victim'] as const)
      world.watcher.checkpoints.excuses.give(cause, victim.nodeId, 0);
    world.watcher.tell(victim.nodeId, 'its state is changed');
    (this.#stateOf(victim) as State).flaw = 1;
    this.#flawed.add(victim.nodeId);
    const { configuration, length } = world.watcher.logs[0]!;
    this.#atFlaw = { configuration, length };
  }

  /** An idle group compares nothing, and a large state only at a checkpoint. */
  #work(): void {
    const world = this.#world;
    if (world.nowMs < this.#commandMs + COMMAND_EVERY_MS) return;
    this.#commandMs = world.nowMs;
    const at = this.#random.pick(this.#members);
    this.call(at);
    if (this.#class === Large && this.#random.chance(0.2))
      callAt(this.#world, at, (node) => node.checkpoint(0));
  }

  #look(): void {
    const world = this.#world;
    world.clock.setTimer(LOOK_MS, () => this.#look());
    if (this.#flawed.size === 0) return;
    this.#noteLoads();
    const forks = this.#forks();
    for (const { cause, reaction } of forks) this.count(`${cause} ${reaction}`);
    const mustAct = forks.some(
      ({ cause, reaction }) =>
        cause === 'split' || reaction === 'waits' || (reaction === 'serves' && this.#class === Counter),
    );
    if (!this.#isHealed || (!mustAct && !(this.#refused && this.#members.some(isLoading))))
      this.#forkedSinceMs = Infinity;
    else if (world.nowMs - (this.#forkedSinceMs = Math.min(this.#forkedSinceMs, world.nowMs)) > PATIENCE_MS)
      this.#resolve(forks);
  }

  /**
   * Resolves a fork, as a program does that follows the manual. It does not look whether the kept node lags; the nodes
   * must refuse that.
   */
  #resolve(forks: readonly ForkStatus[]): void {
    const differs = (node: SimNode): boolean =>
      forks.some(({ nodeId }) => nodeId === node.nodeId) || isLoading(node);
    const voters = this.#members.filter((node) => this.#world.roster.isBound(node, 0) && this.#votes(node));
    const untried = voters.filter((node) => node !== this.#refused);
    const kept = untried.find((node) => !differs(node)) ?? untried[0] ?? voters[0];
    if (kept === undefined) return;
    this.count('resolved');
    this.#forkedSinceMs = this.#world.nowMs + 5 * PATIENCE_MS;
    this.#world.watcher.tell(kept.nodeId, 'the operator keeps its state');
    const refused = (error: unknown): never => {
      if (error instanceof GaiosError && error.code === 'UNAVAILABLE') {
        this.count('refused');
        [this.#refused, this.#forkedSinceMs] = [kept, Infinity];
      }
      throw error;
    };
    const others = this.#members.filter((node) => node !== kept && (differs(kept) || differs(node)));
    const keep = async (node: Node): Promise<void> => {
      const after = replicaPosition(node, 0)?.chosenUpTo ?? 0;
      await node.keepState(0).catch(refused);
      this.#onKept?.({ after, upTo: replicaPosition(node, 0)?.chosenUpTo ?? Infinity });
    };
    const goOn = (): void => {
      const other = others.shift();
      if (other === undefined) callAt(this.#world, kept, keep);
      else callAt(this.#world, other, (node) => node.reloadState(0, kept.nodeId).then(goOn, refused));
    };
    goOn();
  }

  #votes(node: SimNode): boolean {
    return node.status(0)?.members.find(({ nodeId }) => nodeId === node.nodeId)?.role !== 'learner';
  }

  get #members(): SimNode[] {
    const { living, roster } = this.#world;
    return living.filter((node) => node.isUp && roster.isMember(node.nodeId, 0));
  }

  /** What each member says of itself. */
  #forks(): ForkStatus[] {
    return this.#members.flatMap(
      (node) => node.status(0)?.forks?.filter(({ nodeId }) => nodeId === node.nodeId) ?? [],
    );
  }

  #stateOf({ checkpoints }: SimNode): State | undefined {
    const machine = checkpoints.witnesses.get(0)?.[0]?.inner;
    return machine instanceof Counter ? machine.state : typedReplicaOf(machine) && (machine as Strict).state;
  }

  #difference(): string | undefined {
    const flawed = this.#members.filter((node) => this.#stateOf(node)?.flaw === 1);
    if (flawed.length === 0 || flawed.length === this.#members.length) return undefined;
    return `the changed state is still that of node ${flawed.map(({ nodeId }) => nodeId).join(', ')} alone`;
  }
}
