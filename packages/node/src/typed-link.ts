/**
 * The only file through which `gaios/engine` reaches packages/typed. A build without that folder replaces this file
 * (test/architecture/engine-alone.long.test.ts).
 */

import { MachineHandles } from '@gaios/machine/caller/internal';
import type { Plugin } from '@gaios/operations/internal';
import { optIn } from '@gaios/recipes/opt-in/internal';
import type { TypedCaller } from '@gaios/services/internal';

// The methods of `Node` have these types in their signatures.
export type {
  AllGroupsHandle,
  AllGroupsOptionsOf,
  AnyMachine,
  EffectResultOf,
  EffectsOf,
  Handle,
  KeylessMachine,
  KeylessOptionsOf,
  MachineClass,
  NodeHandleOptionsOf,
  StrictClass,
} from '@gaios/machine/caller';
export type { MachineHandles };

/** Every node has this, because `node.machine` is synchronous, and may call a machine that runs only on other nodes. */
export const typedCaller: TypedCaller = { Handles: MachineHandles, optIn };

export const importPlugin = async (): Promise<Plugin | undefined> =>
  (await import('@gaios/plugin/internal')).plugin;
