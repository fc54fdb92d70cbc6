/** The module that `gaios serve` and other commands are given, as they see it once it is loaded. */

import type { OpenMachines, ReplayModule } from '@gaios/backups/restore/internal';
import type { ClientsOptions } from '@gaios/services/internal';
import type { Node, NodeOptions, StateMachine } from 'gaios/engine';

export type MachineClass = new (options: { readonly directory: string }) => StateMachine;

export interface MachinesModule extends ReplayModule {
  /** The files that were imported for it: the module itself, and that of its `threads`. */
  readonly entries: readonly string[];
  /** The names of the user's strict classes that it exports outside a release. */
  readonly unreleased?: readonly string[];
  /** How many groups the classes need: the highest `static groups`, or 1. */
  readonly groupCount: number;
  /** The module's release, if it exports `machines` or is itself a built release. */
  readonly built: BuiltRelease | undefined;
  /** The bytes of `built`. */
  readonly release: Uint8Array | undefined;
  /**
   * The machines of one node, except those of the release. They keep their files under `directory`. A node makes the
   * machines of `threads` itself, so it asks for `withoutThreads`.
   */
  open(directory: string, which?: 'withoutThreads'): OpenMachines;
  /** The module's export `threads`, as the option of a node. */
  readonly threads?: NodeOptions['threads'];
  /** The module's rules for the client port. */
  readonly clients: Pick<ClientsOptions, 'authenticate' | 'authorize' | 'expose'>;
  readonly performers: NodeOptions['performers'];
  /** Its exports `onMasterChange` and `onMembershipChange`, as the options of a node. */
  readonly callbacks?: Pick<NodeOptions, 'onMasterChange' | 'onMembershipChange'>;
  /** The exports that have the name of an option, and that no node gets. */
  readonly ignored?: readonly string[];
  /** What the module wants to do once its node runs. */
  readonly start: ((node: Node) => unknown) | undefined;
}

export interface BuildOptions {
  readonly label?: string | undefined;
  /** Hears of each source file of the release before it is read, also if the build then fails. */
  readonly onSource?: ((path: string) => void) | undefined;
}

/** The part of a release that commands show. Only the plug-in looks further into it. */
export interface BuiltRelease {
  readonly hash: string;
  readonly label?: string;
  readonly bytes: Uint8Array;
  /** Its classes, by smId. */
  readonly classes: ReadonlyMap<number, { readonly name: string }>;
  /** Says what may change its results from outside. Call it when its machines have been constructed. */
  warnings(): string[];
}
