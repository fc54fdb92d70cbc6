/** The interface through which typed machines plug into a node (ARCHITECTURE.md, "Typed machines are a plug-in"). */

import type { Examine } from '@gaios/backups/internal';
import type { TypedReplay } from '@gaios/backups/restore/internal';
import type { Telemetry, TypedMachines } from '@gaios/engine/internal';
import type { PerformerExport, PluginServices, SharedWithPlugin, Watchdog } from '@gaios/services/internal';
import type { Identity, StateMachine } from '@gaios/sm-base';
import type { CheckedNodeOptions } from './node-options.ts';
import type { NodeOptions } from './node-types.ts';

export interface Plugin {
  /** Builds and loads the release that the option `machines` names. Rejects as `Node.run` does. */
  openRelease(options: NodeOptions, checked: CheckedNodeOptions): Promise<NodeRelease>;
  /** Checks the option `performers`. @throws GaiosError INVALID_ARGUMENT */
  checkPerformers(performers: readonly PerformerExport[]): void;
  /** Opens the plug-in's files in the data folder. A node calls it once, before any group executes. */
  start(parts: PluginParts): Promise<StartedPlugin>;
  /** Examines a checkpoint for a backup or a restore, including the states of typed machines. */
  readonly examine: Examine;
  /** Lets a restore replay the log of typed machines. */
  readonly replay: TypedReplay;
}

export interface StartedPlugin {
  /** Shows typed machines to the engine's comparison of replicas. */
  readonly comparison: TypedMachines;
  /** Returns the machines of a group: the user's, and those of the releases. */
  machinesOf(given: StateMachine[], groupIdx: number, life: number): readonly StateMachine[];
  /** Makes the services of typed machines, which are stacked on the node's services. */
  services(shared: SharedWithPlugin): PluginServices;
  /** Closes the plug-in's files, after the groups have stopped. */
  close(): void;
}

export interface NodeRelease {
  /** The node's options, with the defaults that follow from the release. */
  readonly options: NodeOptions;
  /** Lines for the node's log. */
  readonly warnings: readonly string[];
  /** The release itself. Only the plug-in looks into it. */
  readonly built: object;
}

export interface PluginParts {
  readonly options: NodeOptions;
  readonly checked: CheckedNodeOptions;
  readonly release: NodeRelease | undefined;
  readonly identity: Identity;
  /** The version of Gaios. */
  readonly version: string;
  readonly telemetry: Telemetry;
  readonly watchdog: Watchdog | undefined;
  /** Returns the last instance of a group of which the disk had anything at the start. */
  readonly endOf: (groupIdx: number) => number;
  /** Adds a machine to a group that runs. */
  readonly addStateMachine: (groupIdx: number, machine: StateMachine) => void;
}
