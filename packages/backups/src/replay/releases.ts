/** The releases in a log or a backup. Only a module with `built` or `load` ever runs their code, through `typed`. */

import { OfflineState } from '@gaios/engine/internal';
import { ReleaseRegistry, type KeptRelease } from '@gaios/services/internal';
import { isDamage } from './group-log.ts';
import type { ReplayModule } from './module.ts';
import type { LogSource } from './source.ts';

/**
 * Caches the registry of each source. A replay of many groups would otherwise read the log of group 0 for each of them.
 */
const registries = new WeakMap<LogSource, Promise<ReleaseRegistry>>();

/** Resolves with the releases that the registry keeps, or with none if the module cannot run them. */
export const keptReleases = async (
  source: LogSource,
  module: ReplayModule,
): Promise<readonly KeptRelease[]> => {
  if (module.typed === undefined || (module.built ?? module.load) === undefined) return [];
  if (!registries.has(source)) registries.set(source, registryOf(source));
  return (await registries.get(source)!).kept;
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
