/**
 * An operator who deploys the versions of users' classes. Nodes begin with the oldest, and get each later one by a
 * restart, one node at a time. While there are faults, some nodes go back. In the end the old classes are deleted.
 */

import { GaiosError } from '@gaios/sm-base';
import type { MachineStatus } from 'gaios';
import { SeededRandom } from '../../ports/seeded-random.ts';
import type { VirtualClock } from '../../ports/virtual-clock.ts';
import { violated } from '../checkers/violation.ts';
import type { Phase } from '../cluster/phase.ts';
import { votersIn, type Roster } from '../cluster/roster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Watcher } from '../cluster/watcher.ts';
import type { Process } from '../machine/process.ts';
import type { SimulatedClass } from './options.ts';
import type { ClassVersions } from './versions.ts';

export interface DeploymentParts {
  readonly seed: number;
  readonly machines: readonly ClassVersions[];
  /** Whether nodes begin with the oldest versions. Otherwise they begin with the newest. */
  readonly deploys: boolean;
  readonly goesBack: boolean;
  readonly world: {
    readonly clock: VirtualClock;
    readonly watcher: Watcher;
    readonly roster: Roster;
    readonly nodes: readonly SimNode[];
    readonly living: readonly SimNode[];
  };
}

/** The code of a node. A release is a position among the versions of a class. */
interface Code {
  /** What its next process gets. */
  release: number;
  /** The highest that one of its processes has had. */
  reached: number;
  /** It has only the newest classes. */
  isAlone: boolean;
}

// No time depends on the length of the run, so a run that is cut short begins as the long one did.
const FIRST_STEP_MS: readonly [number, number] = [100, 1_500];
const STEP_MS = [60, 150, 400];
/** Longer than a node waits after its start until it deletes log. */
const PATIENCE_MS = 45_000;
const GOING_BACK = { share: 0.25, countMax: 4 };

export class Deployment {
  readonly #parts: DeploymentParts;
  readonly #random: SeededRandom;
  readonly #last: number;
  readonly #stepMs: number;
  readonly #code: ReadonlyMap<SimNode, Code>;
  /** A process keeps its code, also for the groups that it starts later. */
  readonly #running = new WeakMap<Process, Readonly<Code>>();
  /** The release that is being deployed. */
  #release: number;
  #goingsBack: number;
  #isCleanedUp = false;

  constructor(parts: DeploymentParts) {
    const { seed, machines, deploys, goesBack, world } = parts;
    this.#parts = parts;
    this.#random = new SeededRandom(seed).fork();
    this.#last = Math.max(...machines.map(({ all }) => all.length - 1));
    this.#release = deploys ? 0 : this.#last;
    this.#stepMs = this.#random.pick(STEP_MS);
    this.#goingsBack = deploys && goesBack ? this.#random.below(GOING_BACK.countMax + 1) : 0;
    const release = this.#release;
    this.#code = new Map(world.nodes.map((node) => [node, { release, reached: release, isAlone: false }]));
    if (this.#last === 0) return;
    world.watcher.expectedStalls.push((nodeId, error) => this.#lacksCode(nodeId, error));
    world.clock.setTimer(this.#random.between(...FIRST_STEP_MS), () => this.#step());
  }

  /** The class that the present process of a node runs. */
  classFor(node: SimNode, machine: ClassVersions): SimulatedClass {
    const code = this.#codeOf(node);
    const running = (node.process && this.#running.get(node.process)) ?? { ...code };
    if (node.process !== undefined) this.#running.set(node.process, running);
    code.reached = Math.max(code.reached, running.release);
    if (running.isAlone && machine.hasPrevious) return machine.alone();
    return machine.classOf(machine.at(running.release).version);
  }

  /** Checks that no version takes effect before a node that has always been a voter has run it. @throws SimViolation */
  tookEffect(groupIdx: number, machine: ClassVersions, version: number): void {
    const { nodes, watcher, roster } = this.#parts.world;
    const past = watcher.logs[groupIdx]?.applied.map(({ before }) => before) ?? [];
    const sides = [...past, roster.configuration(groupIdx)].map(({ members }) => votersIn(members));
    for (const node of nodes) {
      if (machine.at(this.#codeOf(node).reached).version >= version) continue;
      if (sides.every((voters) => voters.includes(node.nodeId)))
        violated('upgrade', `version ${version} is in force, and voter ${node.nodeId} has never had it`);
    }
  }

  /** The step that follows the recovery from the faults. */
  get completion(): Phase[] {
    const lacks = (): string | undefined =>
      this.#release < this.#last || this.#behind.length > 0
        ? 'the deployment has not finished'
        : this.#lacking(
            ({ version, upgrade }, newest) =>
              version !== newest && `has version ${version} in force: ${JSON.stringify(upgrade)}`,
          );
    if (this.#last === 0) return [];
    return [{ name: 'the newest versions must take effect', check: 'upgrade', lacks }];
  }

  /** The steps before the last restart of all nodes. Without checkpoints, a log needs its old classes for good. */
  get cleanUp(): Phase[] {
    if (this.#last === 0 || !this.#parts.world.watcher.checkpoints.isOn) return [];
    const lacks = (): string | undefined =>
      this.#lacking(
        ({ oldestVersionNeeded: oldest }, newest) => oldest !== newest && `still needs version ${oldest}`,
      );
    const begin = (): void => void this.#parts.world.clock.setTimer(PATIENCE_MS, () => this.#endHolds());
    return [
      { name: 'the old classes must no longer be needed', check: 'upgrade', begin, lacks },
      { name: 'the old classes are deleted', begin: () => this.#deleteOldClasses() },
    ];
  }

  #step(): void {
    const { clock, watcher, nodes } = this.#parts.world;
    const random = this.#random;
    const behind = this.#behind;
    const ahead = nodes.filter((node) => !node.off && this.#codeOf(node).release > 0);
    if (this.#goingsBack > 0 && ahead.length > 0 && random.chance(GOING_BACK.share)) {
      const node = random.pick(ahead);
      this.#goingsBack--;
      this.#install(node, this.#codeOf(node).release - 1);
    } else if (behind.length > 0) this.#install(random.pick(behind), this.#release);
    else if (this.#release < this.#last) this.#release++;
    else this.#goingsBack = 0;
    watcher.check(() => this.#attendToUpgrades());
    clock.setTimer(random.between(0.5, 1.5) * this.#stepMs, () => this.#step());
  }

  /** A node that is down gets its code when it is started. */
  #install(node: SimNode, release: number): void {
    const { clock, watcher } = this.#parts.world;
    const { process } = node;
    watcher.tell(node.nodeId, `gets release ${release}`);
    this.#codeOf(node).release = release;
    if (process === undefined || process.isDead) return;
    if (this.#random.chance(0.5)) node.close();
    else node.crash();
    clock.setTimer(this.#random.between(0, 0.5) * this.#stepMs, () => {
      if (node.process === process) node.crash();
      node.boot();
    });
  }

  /** Lets an upgrade go on that `static holdUpgrade` holds. @throws SimViolation */
  #attendToUpgrades(): void {
    for (const node of this.#parts.world.nodes) {
      for (const { groupIdx, status } of this.#machinesOn(node)) {
        const { smId, upgrade } = status;
        if (upgrade?.error !== undefined) violated('migration', upgrade.error);
        if (upgrade?.isHeld !== true) continue;
        const admin = node.node?.machineAdmin(smId, { groupIdx });
        node.process?.enter(
          () => void admin?.upgrade().catch((error: unknown) => this.#upgradeFailed(error)),
        );
      }
    }
  }

  #upgradeFailed(error: unknown): void {
    if (error instanceof GaiosError && error.code === 'MACHINE_MIGRATION_FAILED')
      this.#parts.world.watcher.check(() => violated('migration', error.message));
  }

  /** After a broken transfer, a sender keeps its log for `checkpointHoldMs`. A restart shortens that wait. */
  #endHolds(): void {
    if (this.#isCleanedUp) return;
    for (const node of this.#parts.world.living)
      if (!this.#needsOnlyNewest(node)) this.#install(node, this.#last);
  }

  /** Only where status allows it. A node that has left a group may never have heard of the upgrade. */
  #deleteOldClasses(): void {
    this.#isCleanedUp = true;
    for (const node of this.#parts.world.living) this.#codeOf(node).isAlone = this.#needsOnlyNewest(node);
  }

  #needsOnlyNewest(node: SimNode): boolean {
    const machines = this.#machinesOn(node);
    return (
      machines.length > 0 && machines.every(({ status, newest }) => status.oldestVersionNeeded === newest)
    );
  }

  /** A node that went back, or was no voter, may lack a version. It stalls until it is its turn again. */
  #lacksCode(nodeId: number, error: unknown): boolean {
    const process = this.#parts.world.nodes.find((node) => node.nodeId === nodeId)?.process;
    const release = (process && this.#running.get(process)?.release) ?? this.#last;
    return release < this.#last && error instanceof GaiosError && error.code === 'MACHINE_VERSION_NEWER';
  }

  /** The first complaint about a machine of a member. */
  #lacking(complaint: (status: MachineStatus, newest: number) => string | false): string | undefined {
    const { living, roster } = this.#parts.world;
    for (const node of living) {
      for (const { groupIdx, status, newest } of this.#machinesOn(node)) {
        const text = roster.isMember(node.nodeId, groupIdx) && complaint(status, newest);
        if (text !== false) return `${status.name} of group ${groupIdx} on node ${node.nodeId} ${text}`;
      }
    }
    return undefined;
  }

  /** Those that have several versions. */
  #machinesOn(node: SimNode): { groupIdx: number; status: MachineStatus; newest: number }[] {
    const groups = (node.isUp ? node.node?.status().groups : undefined) ?? [];
    return groups.flatMap(({ groupIdx, machines = [] }) =>
      machines.flatMap((status) => {
        const machine = this.#parts.machines.find(({ smId }) => smId === status.smId);
        if (machine?.hasPrevious !== true) return [];
        return { groupIdx, status, newest: machine.at(this.#last).version };
      }),
    );
  }

  get #behind(): SimNode[] {
    return this.#parts.world.nodes.filter((node) => this.#codeOf(node).release < this.#release);
  }

  #codeOf(node: SimNode): Code {
    return this.#code.get(node) as Code;
  }
}
