/**
 * Makes the machines of a node that uses releases: those of its own release, and those that only the registry has. Such an
 * object holds the machine's state. The code that executes an entry comes from the log.
 */

import { replicaOf } from '@gaios/machine';
import { Machine, SharedSchemas } from '@gaios/machine/internal';
import type { LoadRelease, Release } from '@gaios/machine/internal';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import { reasonOf, type ServedGroup, type Telemetry } from '@gaios/engine/internal';
import type { ServicePorts, ReleaseRegistry, KeptRelease } from '@gaios/services/internal';

export interface OwnRelease extends Release {
  readonly label?: string | undefined;
}

export interface ReleasedMachinesParts {
  readonly own: OwnRelease;
  readonly load: LoadRelease;
  readonly registry: ReleaseRegistry;
  readonly telemetry: Telemetry;
  /** See `ports.releasedMachine`. */
  readonly provide: NonNullable<ServicePorts['releasedMachine']>;
  /** Adds a machine to a running group. */
  readonly add: (groupIdx: number, machine: StateMachine) => void;
}

const schemas = new SharedSchemas();

/** The object for a machine of a release. It keeps its files under `directory`, and gets all further code from `load`. */
export const makeReleased = (
  { classes }: Release,
  smId: number,
  directory: string,
  load: LoadRelease,
): StateMachine => {
  const machine = Reflect.construct(classes.get(smId)!, [{ directory }]) as StateMachine;
  const replica = replicaOf(machine)!;
  replica.loadRelease = load;
  schemas.giveTo(replica.definition);
  return machine;
};

/** Whether the two releases keep the state of this machine in different places: in memory, and on SQLite. */
export const hasMoved = (smId: number, one: Release, other: Release): boolean =>
  isInMemory(one.classes.get(smId)?.prototype) !== isInMemory(other.classes.get(smId)?.prototype);

const isInMemory = (machine: unknown): boolean => machine instanceof Machine;

export class ReleasedMachines {
  readonly registry: ReleaseRegistry;
  /** The ids of the machines that belong to a release. */
  readonly smIds: Set<number>;
  readonly own: OwnRelease;
  readonly load: LoadRelease;
  readonly #parts: ReleasedMachinesParts;
  /** The release to load each machine from, by smId, if this node's own release lacks the machine or has moved it. */
  readonly #others = new Map<number, KeptRelease>();
  /**
   * Whether this node's own release has moved a machine between memory and SQLite, by smId. No target moves a machine,
   * so a comparison with any one of them is enough.
   */
  readonly #moved = new Map<number, boolean>();
  /** The objects that were made from this node's own release. */
  readonly #ofOwn = new WeakSet<StateMachine>();

  constructor(parts: ReleasedMachinesParts) {
    this.#parts = parts;
    this.registry = parts.registry;
    this.smIds = new Set(parts.own.classes.keys());
    this.own = parts.own;
    this.load = parts.load;
  }

  /** Whether this node's own release is the target. */
  get isTarget(): boolean {
    return this.registry.target?.hash === this.own.hash && !this.registry.isTargetStale;
  }

  /** The machines of a group that starts: `given`, which come from `stateMachines`, and the released ones. */
  beside(given: readonly StateMachine[], groupIdx: number, life: number): StateMachine[] {
    const own = [...this.own.classes.keys()]
      .filter((smId) => !this.#others.has(smId))
      .map((smId) => this.#make(this.own, smId, groupIdx, life));
    for (const machine of own) this.#ofOwn.add(machine);
    const others = [...this.#others.keys()].filter((smId) => !given.some((each) => each?.smId === smId));
    return [...given, ...own, ...others.flatMap((smId) => this.#makeOther(smId, groupIdx, life) ?? [])];
  }

  /**
   * Gives the running groups the machines of these releases that they lack. An object that keeps its state in the wrong
   * place cannot have executed anything, and goes to `remove` first.
   */
  complete<G extends ServedGroup>(
    kept: readonly KeptRelease[],
    groups: readonly G[],
    remove: (group: G, smId: number) => void,
  ): void {
    for (const release of kept)
      for (const smId of release.smIds)
        if (!this.own.classes.has(smId) || this.#hasMoved(smId, release)) this.#others.set(smId, release);
    for (const smId of this.#others.keys()) this.smIds.add(smId);
    for (const smId of this.#others.keys())
      for (const group of groups) {
        const { groupIdx, bootstrap, machines, isStopped } = group;
        if (isStopped) continue;
        const present = machines.get(smId);
        if (present !== undefined && this.#ofOwn.has(present)) remove(group, smId);
        else if (present !== undefined) continue;
        const machine = this.#makeOther(smId, groupIdx, bootstrap.life);
        if (machine !== undefined)
          this.#add(groupIdx, machine).catch((error: unknown) => this.#failed(smId, groupIdx, error));
      }
  }

  #hasMoved(smId: number, { bytes, hash }: KeptRelease): boolean {
    try {
      if (!this.#moved.has(smId)) this.#moved.set(smId, hasMoved(smId, this.own, this.load(bytes, hash)));
    } catch {
      // The replicas that need this release report it.
    }
    return this.#moved.get(smId) === true;
  }

  /**
   * Adds a machine to a running group. As at the start of a group, a state that is ahead of the log is set aside.
   * Otherwise the machine is added synchronously.
   */
  async #add(groupIdx: number, machine: StateMachine): Promise<void> {
    const { add, telemetry } = this.#parts;
    try {
      add(groupIdx, machine);
    } catch (error) {
      if (!(error instanceof GaiosError) || error.code !== 'MACHINE_AHEAD_OF_LOG') throw error;
      const instanceId = machine.getCheckpointInstanceId(groupIdx);
      const keptIn = (await machine.setAsideGroup?.(groupIdx)) ?? '';
      add(groupIdx, machine);
      telemetry.emit('machineSetAside', { groupIdx, smId: machine.smId, instanceId, keptIn });
    }
  }

  /**
   * Makes a machine of another release than this node's own, or returns undefined if that fails. The group then stalls
   * at the machine's first entry, and still votes.
   */
  #makeOther(smId: number, groupIdx: number, life: number): StateMachine | undefined {
    const { bytes, hash } = this.#others.get(smId)!;
    try {
      return this.#make(this.load(bytes, hash), smId, groupIdx, life);
    } catch (error) {
      this.#failed(smId, groupIdx, error);
      return undefined;
    }
  }

  #make(release: Release, smId: number, groupIdx: number, life: number): StateMachine {
    const make = (directory: string): StateMachine => makeReleased(release, smId, directory, this.load);
    return this.#parts.provide(groupIdx, smId, make, life);
  }

  #failed(smId: number, groupIdx: number, error: unknown): void {
    const facts = { groupIdx, smId, reason: reasonOf(error), error };
    this.#parts.telemetry.log('error', 'a machine of a kept release cannot be started', facts);
  }
}
