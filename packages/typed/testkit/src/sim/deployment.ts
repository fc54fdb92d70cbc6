/**
 * An operator who deploys the versions of users' classes. Nodes begin with the oldest, and get each later one by rolling
 * restarts. In the end the old classes are deleted.
 */

import type { Definition } from '@gaios/machine';
import { hasManualUpgrade } from '@gaios/serving/internal';
import { GaiosError } from '@gaios/sm-base';
import {
  RollingRestarts,
  type DeployedWorld,
  type Phase,
  type Process,
  type SimNode,
} from '@gaios/testkit-base/internal';
import { violated } from '@gaios/testkit-base/util/internal';
import type { MachineStatus } from 'gaios';
import type { SimulatedClass } from './machine-options.ts';
import type { ClassVersions } from './versions.ts';

/** Decides which code each process gets. */
export interface Deployer {
  /** The option `machines` of the present process of a node. */
  releaseFor(node: SimNode): Uint8Array | undefined;
  /** The class that this process is given. Undefined if it has none, or makes the machine from a release. */
  classFor(node: SimNode, machine: ClassVersions): SimulatedClass | undefined;
  /** Checks that no code takes effect before a node that has always been a voter has run it. @throws SimViolation */
  tookEffect(groupIdx: number, machine: ClassVersions, definition: Definition): void;
  /** The steps that follow the recovery from the faults. */
  readonly completion: readonly Phase[];
  /** The steps before the last restart of all nodes. */
  readonly cleanUp: readonly Phase[];
}

export interface DeploymentParts {
  readonly seed: number;
  readonly machines: readonly ClassVersions[];
  /** Whether nodes begin with the oldest versions. Otherwise they begin with the newest. */
  readonly deploys: boolean;
  readonly goesBack: boolean;
  readonly world: DeployedWorld;
}

/** Longer than a node waits after its start until it deletes log. */
const PATIENCE_MS = 45_000;

/** A stage is here a position among the versions of a class. */
export class Deployment implements Deployer {
  readonly #parts: DeploymentParts;
  readonly #last: number;
  readonly #restarts: RollingRestarts;
  /** The nodes whose next process has only the newest classes, each with the last process that had all. */
  readonly #alone = new Map<SimNode, Process | undefined>();
  /** The version with which each machine has begun. The key is `groupIdx/smId`. */
  readonly #firstVersions = new Map<string, number>();
  #isCleanedUp = false;

  constructor(parts: DeploymentParts) {
    const { seed, machines, deploys, goesBack, world } = parts;
    const last = Math.max(...machines.map(({ deployable }) => deployable.length - 1));
    this.#parts = parts;
    this.#last = last;
    this.#restarts = new RollingRestarts({
      seed,
      first: deploys ? 0 : last,
      last,
      goesBack: deploys && goesBack,
      world,
      attend: () => this.#attendToUpgrades(),
    });
    world.watcher.expectedStalls.push((nodeId, error) => this.#lacksCode(nodeId, error));
  }

  releaseFor(): undefined {}

  classFor(node: SimNode, machine: ClassVersions): SimulatedClass {
    const stage = this.#restarts.stageOf(node);
    const isAlone = this.#alone.has(node) && this.#alone.get(node) !== node.process;
    return isAlone && machine.hasPrevious ? machine.alone() : machine.classOf(machine.at(stage));
  }

  tookEffect(groupIdx: number, machine: ClassVersions, { version }: Definition): void {
    const key = `${groupIdx}/${machine.smId}`;
    if (!this.#firstVersions.has(key)) this.#firstVersions.set(key, version);
    // A class with `holdUpgrade` does not begin with an old version for the sake of a voter that it cannot ask.
    const isManual = machine.all.some((each) => hasManualUpgrade(each.machine.constructor));
    if (isManual && this.#firstVersions.get(key) === version) return;
    const voter = this.#restarts.voterWithout(groupIdx, (stage) => machine.at(stage).version >= version);
    if (voter !== undefined)
      violated('upgrade', `version ${version} is in force, and voter ${voter.nodeId} has never had it`);
  }

  get completion(): Phase[] {
    const lacks = (): string | undefined =>
      !this.#restarts.isDone
        ? 'the deployment has not finished'
        : this.#lacking(
            ({ version, upgrade }, newest) =>
              version !== newest && `has version ${version} in force: ${JSON.stringify(upgrade)}`,
          );
    if (this.#last === 0) return [];
    return [{ name: 'the newest versions must take effect', check: 'upgrade', lacks }];
  }

  /** Without checkpoints, a log needs its old classes for good. */
  get cleanUp(): Phase[] {
    if (this.#last === 0 || !this.#parts.world.watcher.checkpoints.isOn) return [];
    const lacks = (): string | undefined =>
      this.#lacking(
        ({ oldestVersionNeeded: oldest }, newest) => oldest !== newest && `still needs version ${oldest}`,
      );
    const begin = (): void =>
      void this.#parts.world.clock.setTimer(PATIENCE_MS, () => this.#approveUpgrades());
    return [
      { name: 'the old classes must no longer be needed', check: 'upgrade', begin, lacks },
      { name: 'the old classes are deleted', begin: () => this.#deleteOldClasses() },
    ];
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
  #approveUpgrades(): void {
    if (this.#isCleanedUp) return;
    for (const node of this.#parts.world.living)
      if (!this.#needsOnlyNewest(node)) this.#restarts.install(node, this.#last);
  }

  /** Only where status allows it. A node that has left a group may never have heard of the upgrade. */
  #deleteOldClasses(): void {
    this.#isCleanedUp = true;
    for (const node of this.#parts.world.living)
      if (this.#needsOnlyNewest(node)) this.#alone.set(node, node.process);
  }

  #needsOnlyNewest(node: SimNode): boolean {
    const machines = this.#machinesOn(node);
    return (
      machines.length > 0 && machines.every(({ status, newest }) => status.oldestVersionNeeded === newest)
    );
  }

  /** A node that went back, or was no voter, may lack a version. It stalls until it is its turn again. */
  #lacksCode(nodeId: number, error: unknown): boolean {
    const node = this.#parts.world.nodes.find((each) => each.nodeId === nodeId) as SimNode;
    return (
      this.#restarts.stageOf(node) < this.#last &&
      error instanceof GaiosError &&
      error.code === 'MACHINE_VERSION_NEWER'
    );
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
}
