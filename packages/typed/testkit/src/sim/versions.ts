/** The versions of a user's class: the class itself, and those that it names as `previous` or that earlier releases have. */

import { encodeEntry, replicaOf } from '@gaios/machine';
import type { Definition, Entry, MachineReplica, UpgradeEntry } from '@gaios/machine';
import type { StateMachine } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base/util/internal';
import { construct } from './objects.ts';
import type { SimulatedClass } from './machine-options.ts';
import type { Releases } from './releases.ts';

export class ClassVersions {
  readonly smId: number;
  readonly newest: SimulatedClass;
  /** Oldest first. They belong to an object that never runs. */
  readonly all: readonly Definition[];
  /** Those that a node can be given. A class of 0.2.0 is only ever the previous one. */
  readonly deployable: readonly Definition[];
  readonly #releases: Releases | undefined;

  /** @throws GaiosError if a class is invalid */
  constructor(newest: SimulatedClass, directory: string, releases?: Releases) {
    const replicaFor = (each: unknown): MachineReplica =>
      replicaOf(construct(each as SimulatedClass, directory)) as MachineReplica;
    this.smId = newest.smId;
    this.newest = newest;
    this.#releases = releases;
    this.all =
      releases?.with(this.smId).map(({ classes }) => replicaFor(classes.get(this.smId)).definition) ??
      replicaFor(newest).versions.all;
    this.deployable = this.all.filter(({ isStrict }) => isStrict);
    // It refuses such a class as a node does.
    if (this.deployable.length === 0) replicaFor(newest).take(0);
  }

  /** An object that belongs to no node, and can execute the whole history, also the part before an adoption. */
  construct(directory: string): StateMachine {
    const first = this.#releases?.all[0]?.classes.get(this.smId) as SimulatedClass | undefined;
    const machine = construct(first ?? this.newest, directory);
    (replicaOf(machine) as MachineReplica).loadRelease = this.#releases?.load;
    return machine;
  }

  /** Puts the newest version in force. A strict machine that was never called has no tables yet. */
  begin(machine: StateMachine, groupIdx: number, lastInstanceId: number): void {
    const context = { groupIdx, instanceId: lastInstanceId + 1, batchIndex: 0, nowMs: 1 };
    const release = this.#releases?.with(this.smId).at(-1);
    const entry: Entry =
      release === undefined
        ? (replicaOf(machine)?.definition.rules.prepareUpgrade?.(context, 0, []) as UpgradeEntry)
        : { kind: 'switch', to: 1, hash: release.hash, bytes: release.bytes };
    void machine.execute(encodeEntry({ ...entry, version: 0 }, new SeededRandom(0)), context);
  }

  /** Whether the user's checks fit this version. They are written for today's code, and know no earlier release. */
  isChecked({ release }: Definition): boolean {
    return this.#releases === undefined || release?.hash === this.#releases.last.hash;
  }

  /** The last release lacks this machine, so it stays under an earlier one. */
  get isDropped(): boolean {
    return this.#releases?.last.classes.has(this.smId) === false;
  }

  get hasPrevious(): boolean {
    return this.all.length > 1;
  }

  /** The version of a stage, counted from 0. A class with fewer versions than others stays at its newest. */
  at(stage: number): Definition {
    return (this.deployable[stage] ?? this.deployable.at(-1)) as Definition;
  }

  classOf({ version, release, machine }: Definition): SimulatedClass {
    const own = release === undefined ? this.all.find((each) => each.version === version)?.machine : machine;
    return own?.constructor as SimulatedClass;
  }

  /** Whether any version has a member of this name, and of this kind if one is given. */
  has(name: unknown, kind?: 'command' | 'effect' | 'message'): boolean {
    return this.all.some(({ members }) => {
      const member = members.get(name as string);
      return member !== undefined && (kind === undefined || member.kind === kind);
    });
  }

  /** The newest class as it is once the user has deleted the older ones. `previous` is never inherited. */
  alone(): SimulatedClass {
    const base = this.newest as unknown as new () => object;
    const alone = Object.defineProperty(class extends base {}, 'name', { value: base.name });
    return alone as unknown as SimulatedClass;
  }
}

/** Undefined for a strict machine that was never called, and if the object lacks the class for its state. */
export const inForce = (machine: StateMachine, groupIdx: number): Definition | undefined => {
  try {
    return replicaOf(machine)?.inForce(groupIdx);
  } catch {
    return undefined;
  }
};
