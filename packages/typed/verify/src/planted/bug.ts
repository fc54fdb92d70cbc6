/** Adds the detectors that run typed machines to those of the engine. */

import type { Fault } from '@gaios/testkit/sim';
import type { Mutation } from '@gaios/verify/mutation/loader';
import type * as Engine from '@gaios/verify/planted/bug';
import type { ByProbe, BySeeds, Rule } from '@gaios/verify/planted/bug';
import type { ProbeName as EngineProbeName } from '@gaios/verify/probes';
import type { TypedProbeName } from '../probes.ts';
import type { Change, ReleasesName } from '../releases/editions.ts';
import type { SkipScenarioName } from '../skips/model.ts';

/** Simulation of a `Machine` with its clients, watchers and performers: `pnpm sim --workload machine`. */
export interface ByJournal extends BySeeds {
  readonly by: 'journal';
}

/** Simulation of strict machines and their upgrades: `pnpm sim --workload strict`. */
export interface ByStrict extends BySeeds {
  readonly by: 'strict';
  readonly name: 'strict' | 'sqlite-strict';
  readonly versions: 'deployed' | 'newest' | 'alone';
}

/** Simulation of messages, durations and backups: `pnpm sim --workload messages`. */
export interface ByBank extends BySeeds {
  readonly by: 'bank';
  readonly name: 'messages' | 'sqlite-messages';
  /** Fixed faults in place of drawn ones. */
  readonly schedule?: readonly Fault[];
}

/** Simulation of a series of releases: `pnpm sim --workload releases`. */
export interface ByReleases extends BySeeds {
  readonly by: 'releases';
  readonly name: ReleasesName;
  readonly changes: readonly Change[];
}

/** Simulation of clients outside the cluster that use the recipes: `pnpm sim --workload recipes`. */
export interface ByRecipes extends BySeeds {
  readonly by: 'recipes';
}

/** Simulation of clients with subjects: `pnpm sim --workload callers`. */
export interface ByCallers extends BySeeds {
  readonly by: 'callers';
  readonly name: 'callers' | 'sqlite-callers';
}

/** Simulation of callers or of messages, with purges: `pnpm sim --workload purge-callers`. */
export interface ByPurges extends BySeeds {
  readonly by: 'purges';
  readonly name: `${'' | 'sqlite-'}purge-${'callers' | 'messages'}`;
}

/** Simulation of handlers that cannot finish: `pnpm sim --workload skip`. */
export interface BySkips extends BySeeds {
  readonly by: 'skips';
}

/** All schedules of two commands that skip a handler: `pnpm model --skip`. */
export interface BySkipModel {
  readonly by: 'model';
  readonly skip: SkipScenarioName;
}

export type Detector =
  | Engine.Detector
  | ByJournal
  | ByStrict
  | ByBank
  | ByReleases
  | ByRecipes
  | ByCallers
  | ByPurges
  | BySkips
  | BySkipModel;

export type PlantedBug = Engine.PlantedBug<Detector>;

export type ProbeName = EngineProbeName | TypedProbeName;

/** A bug that has one detector. */
export const bug = (rule: Rule, does: string, detector: Detector, ...change: Mutation[]): PlantedBug => ({
  rule,
  does,
  change,
  detectors: [detector],
});

export const probe = (name: ProbeName): ByProbe => ({ by: 'probe', name });
