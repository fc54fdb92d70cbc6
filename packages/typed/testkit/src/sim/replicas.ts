/** The objects of users' classes that the nodes get. While they run, it looks for the mistakes that users make. */

import { describeEntry } from '@gaios/machine';
import type { SnapshotStateMachine, StateMachine } from '@gaios/sm-base';
import {
  DatabaseFolder,
  hashOf,
  overriding,
  watchSynchronously,
  type MakeMachine,
  type RealFiles,
  type SimNode,
  type Watcher,
} from '@gaios/testkit-base/internal';
import { inFolder, SeededRandom, SimViolation } from '@gaios/testkit-base/util/internal';
import type { Deployer } from './deployment.ts';
import { checkState, construct, isOnSqlite, release } from './objects.ts';
import type { MachineOptions } from './machine-options.ts';
import { checkedSnapshot } from './snapshots.ts';
import { inForce, type ClassVersions } from './versions.ts';

export interface ReplicasParts {
  readonly seed: number;
  readonly options: MachineOptions;
  readonly machines: readonly ClassVersions[];
  readonly deployment: Deployer;
  readonly files: RealFiles;
  readonly watcher: Watcher;
}

/** The share of starts at which a database has lost its latest transactions. */
const LOG_LOSSES = 0.3;

export const stateOf = (machine: StateMachine, groupIdx: number): string =>
  String(hashOf(machine.stateHash?.(groupIdx) as Uint8Array));

export class Replicas {
  readonly #parts: ReplicasParts;
  readonly #random: SeededRandom;
  /** The latest object of each node, group and class. */
  readonly #latest = new Map<string, StateMachine>();

  constructor(parts: ReplicasParts) {
    this.#parts = parts;
    this.#random = new SeededRandom(parts.seed);
  }

  /** The objects that a node is given. It asks for those of a release itself. */
  makeAll(node: SimNode, groupIdx: number): StateMachine[] {
    const { machines, deployment } = this.#parts;
    return machines
      .flatMap((versions) => deployment.classFor(node, versions) ?? [])
      .map((machineClass) =>
        this.make(node, groupIdx, machineClass.smId, (directory) => construct(machineClass, directory)),
      );
  }

  make(node: SimNode, groupIdx: number, smId: number, make: MakeMachine): StateMachine {
    const { machines } = this.#parts;
    const versions = machines.find((each) => each.smId === smId) as ClassVersions;
    const directory = isOnSqlite(versions.newest) ? this.#folderOf(node, `${groupIdx}/${smId}`) : '';
    const before = this.of(node, groupIdx, versions);
    if (before !== undefined) release(before);
    const machine = inFolder(make, directory);
    this.#latest.set(`${node.nodeId}/${groupIdx}/${smId}`, machine);
    return this.#guarded(machine, versions, node.nodeId, groupIdx);
  }

  of({ nodeId }: SimNode, groupIdx: number, { smId }: { readonly smId: number }): StateMachine | undefined {
    return this.#latest.get(`${nodeId}/${groupIdx}/${smId}`);
  }

  close(): void {
    for (const machine of this.#latest.values()) release(machine);
  }

  /**
   * The database folder for a new process. Each process gets a copy, made before the last one's database is closed,
   * since a crash does not close it.
   */
  #folderOf({ disk }: SimNode, name: string): string {
    const losesLog = this.#random.chance(LOG_LOSSES);
    const folder = disk.databases.get(name)?.copy({ losesLog }) ?? new DatabaseFolder(this.#parts.files);
    disk.databases.set(name, folder);
    return folder.path;
  }

  #guarded(machine: StateMachine, versions: ClassVersions, nodeId: number, groupIdx: number): StateMachine {
    const { watcher, options, deployment } = this.#parts;
    const { name } = machine.constructor;
    let known = 0;
    const own = machine as SnapshotStateMachine & Required<StateMachine>;
    const executing = <T>(values: readonly Uint8Array[], execute: () => T): T => {
      const onCall = (called: string): void => {
        const what = values.map((value) => textOfEntry(value)).join(', ');
        const advice = 'use at.nowMs, at.random() or at.uuid()';
        watcher.fail(new SimViolation('determinism', `${name} calls ${called} in ${what}: ${advice}`));
      };
      const result = watchSynchronously(onCall, execute);
      const definition = inForce(machine, groupIdx);
      if (definition === undefined) return result;
      if (definition.version > known)
        watcher.check(() => deployment.tookEffect(groupIdx, versions, definition));
      known = definition.version;
      if (!versions.isChecked(definition)) return result;
      const of = { machine: versions.classOf(definition), groupIdx };
      watcher.check(() => checkState('invariant', options.invariant, machine, of));
      return result;
    };
    // A workload that makes a fork changes the state behind the back of a snapshot.
    const fail = (error: unknown): void =>
      void (watcher.checkpoints.excuses.has('victim', [nodeId], groupIdx) || watcher.fail(error));
    const methods: Partial<SnapshotStateMachine> = {
      beginSnapshot: (_, slices) =>
        slices !== undefined && inForce(machine, groupIdx)?.isStrict === true
          ? checkedSnapshot(own, groupIdx, slices, { fail })
          : own.beginSnapshot(groupIdx, slices),
      execute: (value, context) => executing([value], () => own.execute(value, context)),
      executeBatch: (values, contexts) => executing(values, () => own.executeBatch(values, contexts)),
    };
    return overriding(machine, methods);
  }
}

/** Names an operation for people. */
export const textOfEntry = (value: Uint8Array): string => {
  const { kind, name, commands } = describeEntry(value);
  if (kind === 'commands')
    return `one of the commands ${[...new Set((commands as { name: string }[]).map((each) => each.name))].join(', ')}`;
  if (kind === 'command') return `the command ${String(name)}`;
  return kind === 'tick' ? 'a timer' : `an entry of the kind ${String(kind)}`;
};
