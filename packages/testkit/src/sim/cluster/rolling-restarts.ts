/**
 * An operator who deploys one stage of the code after the other. Each node gets a stage by a restart, one node at a time.
 * While there are faults, some nodes go back.
 */

import { SeededRandom } from '../../ports/seeded-random.ts';
import type { VirtualClock } from '../../ports/virtual-clock.ts';
import { votersIn, type Roster } from './roster.ts';
import type { SimNode } from './sim-node.ts';
import type { Watcher } from './watcher.ts';
import type { Process } from '../machine/process.ts';

export interface DeployedWorld {
  readonly clock: VirtualClock;
  readonly watcher: Watcher;
  readonly roster: Roster;
  readonly nodes: readonly SimNode[];
  readonly living: readonly SimNode[];
}

export interface RollingRestartsParts {
  readonly seed: number;
  /** The stage with which nodes begin, and the one with which they end. */
  readonly first: number;
  readonly last: number;
  readonly goesBack: boolean;
  readonly world: DeployedWorld;
  /** Asked when all nodes have this stage. By default, the next one follows at once. */
  readonly mayLeave?: (stage: number) => boolean;
  /** Whether a node may get this stage again. By default, it may. */
  readonly mayReturnTo?: (stage: number) => boolean;
  /** Called after each step. @throws SimViolation */
  readonly attend: () => void;
}

interface Code {
  /** What the next process of the node gets. */
  stage: number;
  /** The stages that its processes have had. */
  readonly had: Set<number>;
}

// No time depends on the length of the run, so a run that is cut short begins as the long one did.
const FIRST_STEP_MS: readonly [number, number] = [100, 1_500];
const STEP_MS = [60, 150, 400];
const GOING_BACK = { share: 0.25, countMax: 4 };

export class RollingRestarts {
  readonly #parts: RollingRestartsParts;
  readonly #random: SeededRandom;
  readonly #stepMs: number;
  readonly #code: ReadonlyMap<SimNode, Code>;
  /** A process keeps its code, also for the groups that it starts later. */
  readonly #running = new WeakMap<Process, number>();
  /** The stage that is being deployed. */
  #stage: number;
  #goingsBack: number;

  constructor(parts: RollingRestartsParts) {
    const { seed, first, last, goesBack, world } = parts;
    this.#parts = parts;
    this.#random = new SeededRandom(seed).fork();
    this.#stage = first;
    this.#stepMs = this.#random.pick(STEP_MS);
    this.#goingsBack = goesBack ? this.#random.below(GOING_BACK.countMax + 1) : 0;
    this.#code = new Map(world.nodes.map((node) => [node, { stage: first, had: new Set([first]) }]));
    if (last > 0) world.clock.setTimer(this.#random.between(...FIRST_STEP_MS), () => this.#step());
  }

  /** Whether all nodes have been given the last stage. */
  get isDone(): boolean {
    return this.#stage === this.#parts.last && this.#behind.length === 0;
  }

  /** The stage that the present process of a node runs. */
  stageOf(node: SimNode): number {
    const code = this.#codeOf(node);
    const stage = (node.process && this.#running.get(node.process)) ?? code.stage;
    if (node.process !== undefined) this.#running.set(node.process, stage);
    code.had.add(stage);
    return stage;
  }

  /** A node that has always been a voter of the group, and none of whose processes has had such a stage. */
  voterWithout(groupIdx: number, isSuch: (stage: number) => boolean): SimNode | undefined {
    const { nodes, watcher, roster } = this.#parts.world;
    const past = watcher.logs[groupIdx]?.applied.map(({ before }) => before) ?? [];
    const sides = [...past, roster.configuration(groupIdx)].map(({ members }) => votersIn(members));
    return nodes.find(
      (node) =>
        ![...this.#codeOf(node).had].some(isSuch) && sides.every((voters) => voters.includes(node.nodeId)),
    );
  }

  /** A node that is down gets its code when it is started. */
  install(node: SimNode, stage: number): void {
    const { clock, watcher } = this.#parts.world;
    const { process } = node;
    watcher.tell(node.nodeId, `gets stage ${stage} of the code`);
    this.#codeOf(node).stage = stage;
    if (process === undefined || process.isDead) return;
    if (this.#random.chance(0.5)) node.close();
    else node.crash();
    clock.setTimer(this.#random.between(0, 0.5) * this.#stepMs, () => {
      if (node.process === process) node.crash();
      node.boot();
    });
  }

  #step(): void {
    const { world, last, attend, mayLeave = () => true, mayReturnTo = () => true } = this.#parts;
    const random = this.#random;
    const behind = this.#behind;
    const ahead = world.nodes.filter((node) => {
      const { stage } = this.#codeOf(node);
      return !node.off && stage > 0 && mayReturnTo(stage - 1);
    });
    if (this.#goingsBack > 0 && ahead.length > 0 && random.chance(GOING_BACK.share)) {
      const node = random.pick(ahead);
      this.#goingsBack--;
      this.install(node, this.#codeOf(node).stage - 1);
    } else if (behind.length > 0) this.install(random.pick(behind), this.#stage);
    else if (this.#stage === last) this.#goingsBack = 0;
    else if (mayLeave(this.#stage)) this.#stage++;
    world.watcher.check(attend);
    world.clock.setTimer(random.between(0.5, 1.5) * this.#stepMs, () => this.#step());
  }

  get #behind(): SimNode[] {
    return this.#parts.world.nodes.filter((node) => this.#codeOf(node).stage < this.#stage);
  }

  #codeOf(node: SimNode): Code {
    return this.#code.get(node) as Code;
  }
}
