/** Plugs typed machines into a node (ARCHITECTURE.md, "Typed machines are a plug-in"). */

import { examinerWith } from '@gaios/backups/internal';
import { dataFolderOf, OutcomeFile } from '@gaios/engine/internal';
import type { Plugin, PluginParts, StartedPlugin } from '@gaios/operations/internal';
import { recipeCallRules } from '@gaios/recipes/internal';
import { changedBuiltIns } from '@gaios/releases/internal';
import { TypedServices, checkPerformers, openLedger, typedMachines } from '@gaios/serving/internal';
import { isDatabase } from '@gaios/sm-sqlite-base/internal';
import { examineTypedDatabase, findUndecodable } from '@gaios/sm-sqlite/internal';
import { openOutcomes } from './open-outcomes.ts';
import { findReader } from './readers.ts';
import { openRelease, releasedMachines } from './releases.ts';
import { typedReplay, type LoadedRelease } from './replay.ts';
import { examineSnapshot } from './snapshots.ts';

const start = async (parts: PluginParts): Promise<StartedPlugin> => {
  const { options, release, identity, telemetry, watchdog, endOf } = parts;
  const released =
    release && releasedMachines(release.built as LoadedRelease, options, telemetry, parts.addStateMachine);
  const ledger = await openLedger(dataFolderOf(options), {
    ...identity,
    unfinished: watchdog?.unfinished,
    endOf,
  });
  // `gaios dev` is there to edit classes.
  const ownOutcomes = parts.checked.development ? undefined : openOutcomes(options, telemetry);
  const outcomes = options.ports?.outcomes ?? ownOutcomes;
  const outcomeFile = outcomes && new OutcomeFile(outcomes, `${identity.storageId} ${parts.version}`);
  // Readers serve the views of releases, and `gaios sql`.
  const hasReaders = released !== undefined || options.adminAddress !== undefined;
  return {
    comparison: { ...typedMachines, changedBuiltIns, outcomeFile },
    machinesOf: (given, groupIdx, life) => released?.beside(given, groupIdx, life) ?? given,
    services: (shared) =>
      new TypedServices(shared, {
        callRules: recipeCallRules,
        skips: { watchdog, ...ledger },
        released,
        startReader: shared.context.isRealTime === true && hasReaders ? findReader() : undefined,
      }),
    close: () => ownOutcomes?.close(),
  };
};

export const plugin: Plugin = {
  openRelease,
  checkPerformers,
  start,
  examine: examinerWith({
    isDatabase,
    examineDatabase: examineTypedDatabase,
    findUndecodable,
    examineSnapshot,
  }),
  replay: typedReplay,
};
