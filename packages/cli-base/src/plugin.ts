/** The interface through which typed machines plug into the command (ARCHITECTURE.md, "The command's plug-in"). */

import type { StateMachine } from '@gaios/sm-base';
import type { Connect } from './calls/connection.ts';
import type { Register } from './command.ts';
import { usageError, type CliError } from './failure.ts';
import type { Template } from './init/template.ts';
import type { TypedHooks, TypedMachine } from './typed-hooks.ts';

/** Every run of the command loads this object, so it imports its parts only when they are asked for. */
export interface CommandPlugin {
  /** The commands that it adds, in the order of the help. */
  readonly commands: readonly AddedCommand[];
  /** What it adds to a family of commands, by the name of that family. */
  readonly subcommands: Readonly<Record<string, () => Promise<Register>>>;
  /** The templates that it adds to `gaios init`. The first one is the default. */
  readonly templates: Readonly<Record<string, Template>>;
  /** Connects a client that also has `machine`, for `gaios watch`. */
  readonly connect: Connect;
  /** Lets the process import whatever a release may import: `.sql` files, and the aliases of tsconfig.json. */
  enableImports(): Promise<unknown>;
  /** Notes the built-ins of JavaScript before a user's module runs, so that a release can warn of changes to them. */
  noteBuiltIns(): Promise<unknown>;
  /** Loads the code of typed machines. */
  hooks(): Promise<TypedHooks>;
}

export interface AddedCommand {
  readonly name: string;
  /** The command that it follows in the help. */
  readonly after: string;
  /** Begins a new section of the help. */
  readonly heading?: string;
  readonly load: () => Promise<Register>;
}

interface Plugged {
  plugin?: CommandPlugin;
  /** The module whose export `plugIn` has set `plugin`. The process in which `gaios dev` runs its nodes calls that, too. */
  url?: string;
  /** Is set once `loadHooks` has resolved. */
  hooks?: TypedHooks;
}

/** `@gaios/cli` sets `plugin` and `url` when it is imported. They stay undefined in a build without typed machines. */
export const plugged: Plugged = {};

/** Resolves with undefined in a build without typed machines. */
export const loadHooks = async (): Promise<TypedHooks | undefined> =>
  plugged.plugin && (plugged.hooks ??= await plugged.plugin.hooks());

export const lacksTyped = (what: string): CliError =>
  usageError(`${what} needs typed machines, which this build of Gaios lacks`);

/** Loads the hooks for `what`, which cannot do without them. Rejects with CliError `usage`. */
export const requireHooks = async (what: string): Promise<TypedHooks> => {
  const hooks = await loadHooks();
  if (hooks === undefined) throw lacksTyped(what);
  return hooks;
};

/** Returns undefined for a plain `StateMachine`. It needs the hooks, which `loadMachines` has loaded. */
export const typedOf = (machine: StateMachine | undefined): TypedMachine | undefined =>
  machine && plugged.hooks?.machineOf(machine);
