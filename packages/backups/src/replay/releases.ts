/** The machines of the releases in a log or a backup. Only a module with `built` or `load` ever runs their code. */

import type { StateMachine } from '@gaios/sm-base';
import { OfflineState } from '@gaios/engine/internal';
import { hasMoved, makeReleased, ReleaseRegistry } from '@gaios/services/internal';
import { isDamage } from './group-log.ts';
import type { ReplayModule } from './module.ts';
import type { LogSource } from './source.ts';

/**
 * Caches the registry of each source. A replay of many groups would otherwise read the log of group 0 for each of them.
 */
const registries = new WeakMap<LogSource, Promise<ReleaseRegistry>>();

interface Options {
  readonly directory: string;
  /** The ids of the machines beside the released ones. */
  readonly taken: readonly number[];
  /** Whether a machine keeps its state where the module says, even if it has moved between memory and SQLite. */
  readonly mayMove: boolean;
}

/** The machines that the module's release has moved between memory and SQLite. */
export const movedMachines = ({ kept }: ReleaseRegistry, own: ReplayModule['built']): number[] =>
  kept.flatMap(({ smIds, bytes, hash }) =>
    smIds.filter((smId) => own?.classes.has(smId) && hasMoved(smId, own, own.load(bytes, hash))),
  );

/**
 * Makes the released machines as a node does: those of the module's own release, and those that only an earlier release
 * has.
 */
export const releasedMachines = async (
  source: LogSource,
  { built: own, load: given }: ReplayModule,
  { directory, taken, mayMove }: Options,
): Promise<StateMachine[]> => {
  const load = own?.load ?? given;
  if (load === undefined) return [];
  if (!registries.has(source)) registries.set(source, registryOf(source));
  const registry = await registries.get(source)!;
  const moved = mayMove ? [] : movedMachines(registry, own);
  const others = registry.kept.flatMap(({ smIds: ids, bytes, hash }) =>
    ids
      .filter((smId) => (own?.classes.has(smId) ? moved.includes(smId) : !taken.includes(smId)))
      .map((smId) => makeReleased(load(bytes, hash), smId, directory, load)),
  );
  if (own === undefined) return others;
  const smIds = [...own.classes.keys()].filter((smId) => !others.some((each) => each.smId === smId));
  return [...smIds.map((smId) => makeReleased(own, smId, directory, load)), ...others];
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
