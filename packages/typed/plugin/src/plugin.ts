/** Plugs typed machines into a node (ARCHITECTURE.md, "Typed machines are a plug-in"). */

import { examinerWith } from '@gaios/backups/internal';
import { dataFolderOf } from '@gaios/engine/internal';
import type { Plugin } from '@gaios/operations/internal';
import { recipeCallRules } from '@gaios/recipes/internal';
import { changedBuiltIns } from '@gaios/releases/internal';
import { TypedServices, checkPerformers, openLedger } from '@gaios/serving/internal';
import { isDatabase } from '@gaios/sm-sqlite-base/internal';
import { examineTypedDatabase, findUndecodable } from '@gaios/sm-sqlite/internal';
import { findReader } from './readers.ts';
import { openRelease, releasedMachines } from './releases.ts';
import { typedReplay, type LoadedRelease } from './replay.ts';
import { examineSnapshot } from './snapshots.ts';

const prepare: Plugin['prepare'] = (options, checked) => {
  checkPerformers(options.performers ?? []);
  return options.machines === undefined ? undefined : openRelease(options, checked);
};

const start: Plugin['start'] = async (parts) => {
  const { options, release, identity, telemetry, watchdog, endOf, addStateMachine } = parts;
  const ledger = await openLedger(dataFolderOf(options), {
    ...identity,
    unfinished: watchdog?.unfinished,
    endOf,
  });
  // Readers serve the views of releases, and `gaios sql`.
  const hasReaders = release !== undefined || options.adminAddress !== undefined;
  return (shared) => {
    const { registry } = shared.below.releases;
    return new TypedServices(shared, {
      callRules: recipeCallRules,
      skips: { watchdog, ...ledger },
      released:
        release &&
        releasedMachines(release.built as LoadedRelease, options, { registry, telemetry }, addStateMachine),
      startReader: shared.context.isRealTime === true && hasReaders ? findReader() : undefined,
    });
  };
};

export const plugin: Plugin = {
  prepare,
  start,
  changedBuiltIns,
  examine: examinerWith({
    isDatabase,
    examineDatabase: examineTypedDatabase,
    findUndecodable,
    examineSnapshot,
  }),
  ...typedReplay,
};
