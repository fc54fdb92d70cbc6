/** The machines of the releases in a log or a backup. Only a module with `built` or `load` ever runs their code, through `typed`. */

import type { StateMachine } from '@gaios/sm-base';
import { OfflineState } from '@gaios/engine/internal';
import { ReleaseRegistry } from '@gaios/services/internal';
import { isDamage } from './group-log.ts';
import type { ReplayModule, ReleasedOptions } from './module.ts';
import type { LogSource } from './source.ts';

/**
 * Caches the registry of each source. A replay of many groups would otherwise read the log of group 0 for each of them.
 */
const registries = new WeakMap<LogSource, Promise<ReleaseRegistry>>();

/** Makes the released machines as a node does. */
export const releasedMachines = async (
  source: LogSource,
  module: ReplayModule,
  options: ReleasedOptions,
): Promise<StateMachine[]> => {
  if (module.typed === undefined || (module.built ?? module.load) === undefined) return [];
  if (!registries.has(source)) registries.set(source, registryOf(source));
  const { kept } = await registries.get(source)!;
  return module.typed.releasedMachines(kept, module, options);
};

/**
 * Reads the registry of releases as it is at the end of the log of group 0, or at its first damage. The registry
 * forgets no machine, so it also serves for any earlier time.
 */
const registryOf = async (source: LogSource): Promise<ReleaseRegistry> => {
  const registry = new ReleaseRegistry();
  if (!source.groupIdxs.includes(0)) return registry;
  const log = await source.open(0);
  const state = new OfflineState(0, log.life, [registry]);
  try {
    const after = (await log.restore(state, Infinity))?.manifest.instanceId ?? 0;
    for await (const { instanceId, value } of log.records(after + 1, log.meta.chosenUpTo))
      state.open(instanceId, value);
  } catch (error) {
    if (!isDamage(error)) throw error;
  }
  return registry;
};
