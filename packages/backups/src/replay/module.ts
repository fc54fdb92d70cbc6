/** The user's code, as a replay needs it. */

import type { EngineOptions } from '@gaios/engine/internal';
import type { LoadRelease } from '@gaios/machine/internal';
import type { OwnRelease } from '@gaios/services/internal';

type MakeMachines = NonNullable<EngineOptions['stateMachines']>;

export interface ReplayModule {
  /** What messages call the module. */
  readonly name: string;
  /** The names of its classes, also those of its release. Empty if its machines come from `stateMachines`. */
  readonly names: readonly string[];
  /** The module's release, and the loader that has it. */
  readonly built: (OwnRelease & { readonly load: LoadRelease }) | undefined;
  /** Loads the releases in a log, although the module has none. */
  readonly load?: LoadRelease;
  /** The user has named no module. */
  readonly isAbsent?: boolean;
  /** The machines of one node, except those of the release. They keep their files under `directory`. */
  open(directory: string): OpenMachines;
}

export interface OpenMachines {
  /** The value for the node's option `stateMachines`. It makes fresh machines at each call. */
  readonly stateMachines: MakeMachines;
  /** Closes the machines that have `close`, once no node uses them. Rejects with the first failure, after trying all. */
  close(): Promise<void>;
}

interface Closable {
  close(): unknown;
}

const isClosable = (machine: unknown): machine is Closable =>
  typeof (machine as Partial<Closable> | undefined)?.close === 'function';

export const closable = (make: MakeMachines): OpenMachines => {
  const open: Closable[] = [];
  return {
    stateMachines: (groupIdx, kind, life) => {
      const machines = make(groupIdx, kind, life);
      // The node explains a result that is no array.
      if (Array.isArray(machines)) open.push(...(machines as unknown[]).filter(isClosable));
      return machines;
    },
    close: async () => {
      const results = await Promise.allSettled(open.splice(0).map(async (each) => await each.close()));
      for (const result of results) if (result.status === 'rejected') throw result.reason;
    },
  };
};
