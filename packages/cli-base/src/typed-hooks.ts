/** What the commands that serve both kinds of machine ask of typed machines. `CommandPlugin.hooks` loads it. */

import type { GroupLog, Operation, ReplayModule } from '@gaios/backups/restore/internal';
import type { SkipRecord } from '@gaios/services/internal';
import type { QueryContext, SMFac, StateMachine } from '@gaios/sm-base';
import type { Exports } from '@gaios/sm-base/internal';
import type { BuildOptions, BuiltRelease, MachineClass, MachinesModule } from './module/types.ts';
import type { Coverage, Upgraded } from './replay/coverage.ts';
import type { Compared, GroupCheckOptions, ReplayPosition } from './replay/types.ts';

export interface TypedHooks {
  /** The module of a command that is given none. It exports the locks, queues and maps. */
  readonly recipes: Exports;
  /** Builds and loads the release that a module names. Rejects with CliError `usage`. */
  openRelease(module: URL | string, options: BuildOptions): Promise<BuiltRelease>;
  /** Makes a loader for the releases in a log, as the value of `ReplayModule.load`. */
  newLoader(): object;
  /** Returns the earlier versions of a class, which that class makes itself. */
  earlierVersionsOf(Class: MachineClass): MachineClass[];
  /** Whether a class is a user's strict class, which belongs in a release. */
  couldBeReleased(Class: MachineClass): boolean;
  /** Adds the machines of the release to a group that has `machines`, and checks them all as a node does. */
  checkMachines(
    group: SMFac,
    machines: readonly StateMachine[],
    module: Pick<MachinesModule, 'built' | 'performers'>,
  ): void;
  /** Checks one group before the release of the second module is deployed. `hasDeployed`: the user has named both modules. */
  checkRelease(options: GroupCheckOptions, hasDeployed: boolean): Promise<Compared>;
  readonly replay: NonNullable<ReplayModule['typed']>;
  /** Returns undefined for a plain `StateMachine`. */
  machineOf(machine: StateMachine): TypedMachine | undefined;
  /** Decodes a node's file of skips. @throws GaiosError STORAGE_DAMAGED, STORAGE_NEWER_FORMAT */
  decodeSkips(bytes: Uint8Array, path: string): readonly SkipRecord[];
  /** Resolves with the state that is in the snapshot of a typed machine. */
  readState(snapshot: AsyncIterable<Uint8Array>): Promise<unknown>;
}

/** A typed machine in a replay, as `gaios log replay`, `gaios export` and `gaios dev` see it. */
export interface TypedMachine {
  readonly isStrict: boolean;
  /** Whether it runs the code of the releases in its state or its log. */
  readonly usesReleases: boolean;
  readonly hasFiles: boolean;
  /** Returns the instance of the class that is in force. @throws GaiosError if the module has no class for the state */
  inForce(groupIdx: number): object | undefined;
  /** Runs a view. Its schema checks the argument, as on a node. */
  view(name: string, argument: unknown, at: QueryContext & { readonly gid: number }): Promise<unknown>;

  /** Returns the number of commands in an entry. */
  commandCountOf(value: Uint8Array): number;
  /** Decodes what `execute` has returned, so that it can be shown. */
  resultOf(result: unknown): unknown;
  /** Returns the hashes of the events, timers and effects since the last call, as the nodes compare them. */
  takeOutcomes(): Readonly<Record<string, unknown>>;
  /** Copies a command so that no session takes it for a repeat. Returns undefined if it is skipped, or for another version. */
  withoutSession(log: GroupLog, value: Uint8Array): Uint8Array | undefined;
  /** Notes in `coverage` which handlers run from here on. */
  watchHandlers(coverage: Coverage): void;
  /** Notes in `coverage` which handlers should have run. Returns a change since `deployed` that would stall a node. */
  compareClass(deployed: StateMachine, groupIdx: number, coverage: Coverage): string | undefined;
  /**
   * Executes the entries that a leader would propose once every voter has this code. Resolves with undefined if there are
   * none. Rejects with MACHINE_MIGRATION_FAILED.
   */
  upgrade(at: ReplayPosition): Promise<Upgraded | undefined>;

  /** Lets the machine load a state of code that has been edited since, and puts `release` in force if it is given. */
  adapt(release: BuiltRelease | undefined, onChange: (text: string, isLoss: boolean) => void): void;
  /** Rewrites an entry that puts a version in force, so that it names the fields of the edited class. */
  withPresentFields(operation: Operation): Operation;
}
