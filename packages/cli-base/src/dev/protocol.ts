/** What `gaios dev` and the process that runs its nodes tell each other. Each reload has a new such process. */

import type { ExitName } from '../failure.ts';
import type { DevNode } from './cluster.ts';
import type { InspectorSettings } from './inspector.ts';

export interface DevSettings {
  /** The module whose export `plugIn` plugs typed machines into the command. */
  readonly pluginUrl?: string | undefined;
  /** The path of the module, as the user gave it. Absent for the recipes. */
  readonly path?: string | undefined;
  readonly folder: string;
  readonly nodes: readonly DevNode[];
  /** Flags for `readOptions`. */
  readonly args: readonly string[];
  readonly json: boolean;
  /** Absent without a debugger. */
  readonly inspector?: InspectorSettings | undefined;
  /** Whether this command has filled the folder from a backup. */
  readonly isRestored?: boolean;
  /** Whether an earlier process of this command has run the nodes. */
  readonly isReload?: boolean;
}

export type Order =
  /** With `isSameCode`, the nodes' folders were last served by this very code, so they need no carry-over. */
  | { readonly kind: 'start'; readonly isSameCode: boolean }
  /** With `saves`, the data are kept for the next process. */
  | { readonly kind: 'stop'; readonly saves: boolean };

/** By path, the `stampOf` each file of the module from before it was read. */
export type Stamps = Readonly<Record<string, string>>;

export interface Failure {
  readonly message: string;
  readonly exit: ExitName;
  readonly code?: string | undefined;
  /** A signal has ended the process, and the process has reported no failure of its own. */
  readonly isKilled?: boolean;
}

export type Report =
  /** Without `failure`, the process waits for `start`. */
  | { readonly kind: 'loaded'; readonly stamps: Stamps; readonly failure?: Failure }
  | { readonly kind: 'ready' }
  | { readonly kind: 'failed'; readonly failure: Failure };
