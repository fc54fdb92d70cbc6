/** The interface through which typed machines plug into a node (ARCHITECTURE.md, "Typed machines are a plug-in"). */

import type { Examine } from '@gaios/backups/internal';
import type { TypedReplay } from '@gaios/backups/restore/internal';
import type { Telemetry } from '@gaios/engine/internal';
import type { PluginServices, SharedWithPlugin, Watchdog } from '@gaios/services/internal';
import type { Identity, StateMachine } from '@gaios/sm-base';
import type { CheckedNodeOptions } from './node-options.ts';
import type { NodeOptions } from './node-types.ts';

export interface Plugin extends TypedReplay {
  /**
   * Checks the option `performers`, and builds the release that the option `machines` names. Returns undefined without that
   * option. Throws or rejects as `Node.run` does.
   */
  prepare(options: NodeOptions, checked: CheckedNodeOptions): Promise<NodeRelease> | undefined;
  /**
   * Opens the plug-in's files in the data folder, before any group executes. Resolves with the function that makes the
   * services of typed machines, which the node calls once it has its own.
   */
  start(parts: PluginParts): Promise<(shared: SharedWithPlugin) => PluginServices>;
  /** Names the built-ins of JavaScript that code in this process has changed, for the report of a fork. */
  readonly changedBuiltIns: () => string | undefined;
  /** Examines a checkpoint for a backup or a restore, including the states of typed machines. */
  readonly examine: Examine;
}

export interface NodeRelease {
  /** The node's options, with the defaults that follow from the release. */
  readonly options: NodeOptions;
  /** Lines for the node's log. */
  readonly warnings: readonly string[];
  /** The release itself. Only the plug-in looks into it. */
  readonly built: object;
}

interface PluginParts {
  readonly options: NodeOptions;
  readonly release: NodeRelease | undefined;
  readonly identity: Identity;
  readonly telemetry: Telemetry;
  readonly watchdog: Watchdog | undefined;
  /** Returns the last instance of a group of which the disk had anything at the start. */
  readonly endOf: (groupIdx: number) => number;
  /** Adds a machine to a group that runs. */
  readonly addStateMachine: (groupIdx: number, machine: StateMachine) => void;
}
