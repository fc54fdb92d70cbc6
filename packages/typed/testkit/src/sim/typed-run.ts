/** The part of a run that concerns users' machines: their objects, their clients, their deployment, and their last checks. */

import type { Skip } from '@gaios/handles/internal';
import { commandsOf, decodeEntry, replicaOf, type MachineReplica } from '@gaios/machine';
import type {
  ClientCounts,
  DeployedWorld,
  Phase,
  Process,
  RealFiles,
  SimNode,
  TypedPart,
} from '@gaios/testkit-base/internal';
import type { Node } from 'gaios';
import { TypedClients } from './clients.ts';
import { settling, type Debtor } from './debts.ts';
import { Deployment, type Deployer } from './deployment.ts';
import { Failures } from './failures.ts';
import { GlobalChecks } from './global-state.ts';
import { checkClasses, checkGroups } from './objects.ts';
import type { MachineOptions, SimulatedClass } from './machine-options.ts';
import { ReleaseDeployment } from './release-deployment.ts';
import type { Releases } from './releases.ts';
import { replay } from './replay.ts';
import { Replicas, stateOf } from './replicas.ts';
import { ClassVersions } from './versions.ts';

type World = DeployedWorld & {
  node(nodeId: number): SimNode;
  leaderOf(groupIdx: number): number;
};

export interface TypedRunParts {
  readonly seed: number;
  readonly options: MachineOptions;
  /** Set if `options.machines` is a module. */
  readonly releases: Releases | undefined;
  readonly world: World;
  readonly files: RealFiles;
  readonly counts: ClientCounts;
  readonly hasFaults: boolean;
}

/** How often and how many clients are started late in a run. Their indexes lie above those of any scenario. */
const LATE_CLIENTS = { everyLooks: 2, countMax: 200, firstIndex: 500_000 };

export class TypedRun implements TypedPart {
  readonly replicas: Replicas;
  readonly clients: TypedClients;
  readonly deployment: Deployer;
  /** Whether the nodes get other code during the run. */
  readonly hasUpgrades: boolean;
  readonly #parts: TypedRunParts;
  readonly #failures: Failures;
  readonly #versions: readonly ClassVersions[];
  readonly #global: GlobalChecks | undefined;
  #lateLooks = 0;

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(parts: TypedRunParts) {
    const { seed, options, releases, world, files, hasFaults } = parts;
    this.#parts = parts;
    const classes = releases?.classes ?? (options.machines as readonly SimulatedClass[]);
    checkClasses(classes);
    const groupCount = world.watcher.logs.length;
    checkGroups(classes, groupCount);
    options.reset?.();
    const machines = classes.map((each) => new ClassVersions(each, files.newFolder(), releases));
    this.#versions = machines;
    const deploys = options.deploy !== false;
    const deployment =
      releases === undefined
        ? new Deployment({ seed, machines, deploys, goesBack: hasFaults, world })
        : new ReleaseDeployment({ seed, releases, goesBack: hasFaults, world });
    const hasSwitches = releases !== undefined && releases.all.length > 1;
    this.hasUpgrades = hasSwitches || machines.some(({ hasPrevious }) => hasPrevious);
    // An upgrade cuts the log by the same rule as a purge.
    if (this.hasUpgrades)
      for (const { nodeId } of world.nodes) world.watcher.checkpoints.excuses.give('purge', nodeId);
    this.deployment = deployment;
    this.#failures = new Failures(world.watcher, machines, options.mayFail);
    this.replicas = new Replicas({ ...parts, machines, deployment, watcher: world.watcher });
    this.clients = new TypedClients({ ...parts, machines, hasSwitches });
    for (const { smId } of classes) world.watcher.operations.typed.add(smId);
    if (options.globalInvariant === undefined && options.globalCheck === undefined) return;
    this.#global = new GlobalChecks({ options, machines, groupCount, files });
    world.watcher.operations.onTyped = (operation) => this.#global?.executed(operation);
  }

  started(node: Node, process: Process): void {
    this.#failures.started(node);
    this.clients.started(node, process);
  }

  /** The commands in the logs. Entries for sessions, timers and effects do not count. */
  get commands(): number {
    const { logs, operations } = this.#parts.world.watcher;
    return logs
      .flatMap((_, groupIdx) => operations.history(groupIdx))
      .flatMap(({ value }) => commandsOf(decodeEntry(Buffer.from(value, 'latin1')))).length;
  }

  get phases(): readonly Phase[] {
    const hasReleases = this.#parts.releases !== undefined;
    return [
      ...this.deployment.completion.map((phase) =>
        hasReleases ? { ...phase, goOn: () => this.#goOn() } : phase,
      ),
      {
        name: 'the clients must return',
        begin: () => this.clients.end(),
        lacks: () =>
          this.clients.open.map((name) => `${name} has not returned, though its signal has aborted`)[0],
      },
      this.#settling(),
      ...this.deployment.cleanUp,
    ];
  }

  /**
   * The phases that follow the last restart of all nodes. A timer that has become due meanwhile may have sent a
   * message.
   */
  get lastPhases(): readonly Phase[] {
    return [this.#settling()];
  }

  /** Called when all members have executed the whole history. @throws SimViolation */
  async check(skips: readonly Skip[] = []): Promise<void> {
    const { world, files, options } = this.#parts;
    const { operations, loaded } = world.watcher;
    for (const { versions, groupIdx } of this.#machines) {
      const { smId } = versions;
      const last = world.living.flatMap((node) => {
        const machine = this.replicas.of(node, groupIdx, versions);
        if (machine === undefined || !world.roster.isMember(node.nodeId, groupIdx)) return [];
        const instanceId = node.status(groupIdx)?.executedUpTo ?? 0;
        return { incarnation: node.incarnation, smId, instanceId, state: stateOf(machine, groupIdx) };
      });
      await replay({
        versions,
        groupIdx,
        history: operations.history(groupIdx).filter((each) => each.smId === smId),
        held: [...loaded.filter((each) => each.groupIdx === groupIdx && each.smId === smId), ...last],
        files,
        failures: this.#failures,
        check: options.check,
        skips,
      });
    }
    this.#global?.check();
  }

  close(): void {
    this.replicas.close();
    this.#global?.close();
  }

  get #machines(): { readonly versions: ClassVersions; readonly groupIdx: number }[] {
    return this.#parts.world.watcher.logs.flatMap((_, groupIdx) =>
      this.#versions.map((versions) => ({ versions, groupIdx })),
    );
  }

  /** A deployment that outlasts the faults still happens under load. */
  #goOn(): void {
    const { living } = this.#parts.world;
    const count = ++this.#lateLooks / LATE_CLIENTS.everyLooks;
    const node = living[count % living.length];
    if (node !== undefined && count <= LATE_CLIENTS.countMax)
      this.clients.call({ index: LATE_CLIENTS.firstIndex + count }, node);
  }

  #settling(): Phase {
    const debtors = (): Debtor[] =>
      this.#machines.flatMap(({ versions, groupIdx }) => {
        const replica = this.#leading(groupIdx, versions);
        // A dropped machine may never have run, if its releases never became the target.
        if (versions.isDropped && replica === undefined) return [];
        return { name: `${versions.newest.name} of group ${groupIdx}`, groupIdx, replica };
      });
    const { clock } = this.#parts.world;
    return settling({ clock, debtors, performed: this.clients.performed });
  }

  #leading(groupIdx: number, versions: ClassVersions): MachineReplica | undefined {
    const { world } = this.#parts;
    const leader = world.leaderOf(groupIdx);
    return leader === 0 ? undefined : replicaOf(this.replicas.of(world.node(leader), groupIdx, versions));
  }
}
