/**
 * Defines a planted bug: a rule, a change of the sources that breaks it, and the tests that are expected to find it.
 */

import type { Fault, ScenarioOptions } from '@gaios/testkit-base/internal';
import type { ChaosOptions } from '../lab/chaos.ts';
import type { Mistake } from '../identity/workload.ts';
import type { NemesisName } from '../leases/nemeses.ts';
import type { ChangeName, PlainOptions } from '../model/scenarios.ts';
import type { Mutation } from '../mutation/loader.ts';
import type { MasterCheck } from '../leases/masters.ts';
import type { OrderPlan } from '../order/workload.ts';
import type { EpisodeName } from '../platform/episodes.ts';
import type { Plan } from '../platform/plan.ts';
import type { ProbeName } from '../probes.ts';
import type { Trouble } from '../trouble/workload.ts';

/** A write, or a read by the lease. */
export interface Call {
  readonly kind: 'write' | 'lease';
  readonly atMs: number;
  readonly nodeId: number;
}

/** Simulation of whole nodes under faults, from seed 1 on: `pnpm sim`. */
export interface BySimulator {
  readonly by: 'simulator';
  /** Overrides what the seed would draw. */
  readonly given?: Omit<ScenarioOptions, 'seed'>;
  /** Fixed faults in place of drawn ones, for a bug that shows only if faults coincide. */
  readonly schedule?: readonly Fault[];
  /** Fixed calls to group 0 in place of drawn ones. */
  readonly calls?: readonly Call[];
  readonly seeds?: number;
}

/** Random schedules of replicas without a runtime, including changes of configuration and lost disks. */
export interface ByLaboratory {
  readonly by: 'laboratory';
  readonly given: Omit<ChaosOptions, 'seed'>;
  readonly seeds?: number;
}

/** All schedules of replicas within bounds, shortest first: `pnpm model`. */
export interface ByModel {
  readonly by: 'model';
  readonly scenario: 'rivals' | ChangeName | Partial<PlainOptions>;
  readonly depth?: number;
}

/** A fixed schedule of replicas from a file: `pnpm scenarios`. */
export interface ByTranscript {
  readonly by: 'transcript';
  /** File name in verify/scenarios, without its extension. */
  readonly name: string;
}

/** Replicas and support tables with clocks that drift: `pnpm leases`. */
export interface ByLeases {
  readonly by: 'leases';
  /** Runs this nemesis instead of random faults. */
  readonly nemesis?: NemesisName;
  readonly seeds?: number;
}

/** Checks of masters without faults (leases/masters.ts). */
export interface ByMasters {
  readonly by: 'masters';
  readonly check: MasterCheck;
  readonly seeds?: number;
}

/** What the detectors share that run a workload from seed 1 on. */
export interface BySeeds {
  /** Overrides what the seed would draw. */
  readonly given?: Omit<ScenarioOptions, 'seed'>;
  readonly seeds?: number;
}

/** Simulation of handles for machines on bytes: `pnpm sim --workload bytes`. */
export interface ByBytes extends BySeeds {
  readonly by: 'bytes';
  /** `request-ids`: calls of `node.propose` with request ids. */
  readonly name?: 'request-ids';
}

/** Simulation of writes that follow each other across groups, with backups: `pnpm sim --workload backups`. */
export interface ByBackups extends BySeeds {
  readonly by: 'backups';
}

/** Simulation of handles whose slots move: `pnpm sim --workload slots`. */
export interface BySlots extends BySeeds {
  readonly by: 'slots';
  readonly name?: 'sqlite-slots';
}

/** Simulation of a second version of a machine on bytes: `pnpm sim --workload versions`. */
export interface ByVersions extends BySeeds {
  readonly by: 'versions';
  /** `upgrade`: a second version of Gaios. */
  readonly name?: 'upgrade';
}

/** Simulation of scheduled backups and the log archive: `pnpm sim --workload archive`. */
export interface ByArchive extends BySeeds {
  readonly by: 'archive';
  readonly name: 'archive' | 'archive-skip' | 'archive-fork';
  /** Fixed faults in place of drawn ones. */
  readonly schedule?: readonly Fault[];
}

/** Simulation of a replica whose state is changed: `pnpm sim --workload fork`. */
export interface ByForks extends BySeeds {
  readonly by: 'forks';
}

/** Simulation of a replica whose database is damaged: `pnpm sim --workload sqlite-damage`. */
export interface ByDamage extends BySeeds {
  readonly by: 'damage';
}

/** Simulation of one mistake of an operator: `pnpm sim --workload identity`. */
export interface ByIdentity {
  readonly by: 'identity';
  readonly mistake: Mistake;
}

/** Simulation of one episode of a cluster that manages itself: `pnpm sim --workload platform`. */
export interface ByPlatform {
  readonly by: 'platform';
  readonly workload?: 'platform-fork';
  readonly episode: EpisodeName;
  readonly given: Partial<Plan>;
}

/** Simulation of what programs are told: `pnpm sim --workload callbacks`. */
export interface ByCallbacks {
  readonly by: 'callbacks';
}

/** Simulation of one cause of trouble: `pnpm sim --workload trouble`. */
export type ByTrouble = Trouble & { readonly by: 'trouble' };

/** Simulation of callers that cancel, read and repeat: `pnpm sim --workload order`. */
export interface ByOrder {
  readonly by: 'order';
  readonly given: Partial<OrderPlan>;
}

/** Simulation with the whole check for leftovers at its end. */
export interface ByLeftovers extends BySeeds {
  readonly by: 'leftovers';
  readonly name: 'kv' | 'hours';
}

/** A fixed schedule of one machine or a cluster (../probes.ts). */
export interface ByProbe {
  readonly by: 'probe';
  readonly name: string;
}

export type Detector =
  | ByBytes
  | ByBackups
  | BySlots
  | ByVersions
  | ByArchive
  | ByForks
  | ByDamage
  | ByIdentity
  | ByPlatform
  | ByCallbacks
  | ByTrouble
  | ByOrder
  | ByLeftovers
  | ByProbe
  | BySimulator
  | ByLaboratory
  | ByModel
  | ByTranscript
  | ByLeases
  | ByMasters;

/** What the bug breaks: a safety rule by its number (docs/internals/invariants.md), or another promise. */
export type Rule =
  | '1'
  | '2'
  | '3'
  | '4'
  | '5'
  | '6'
  | '7'
  | '8'
  | 'once'
  | 'order'
  | 'outcome'
  | 'progress'
  | 'integrity'
  | 'reads'
  | 'lease'
  | 'master'
  | 'time'
  | 'groups'
  | 'bootstrap'
  | 'checkpoint'
  | 'commands'
  | 'state'
  | 'timers'
  | 'events'
  | 'effects'
  | 'sessions'
  | 'transactions'
  | 'dead letters'
  | 'versions'
  | 'releases'
  | 'backlog'
  | 'messages'
  | 'durations'
  | 'forks'
  | 'damage'
  | 'skips'
  | 'clients'
  | 'callers'
  | 'feeds'
  | 'live'
  | 'keys'
  | 'purges'
  | 'backups'
  | 'slots'
  | 'archive'
  | 'identity'
  | 'autopilot'
  | 'callbacks'
  | 'trouble'
  | 'leftovers'
  | 'schedules'
  | 'locks'
  | 'recipes';

/** The bugs of typed machines have further detectors, which they give as `By`. */
export interface PlantedBug<By = Detector> {
  readonly rule: Rule;
  /** What a node with this bug does. */
  readonly does: string;
  readonly change: readonly Mutation[];
  /** Tried one after the other until one finds the bug. */
  readonly detectors: readonly By[];
  /** The bug is found within seconds, so every test run looks for it. */
  readonly sample?: true;
}

/** A bug that has one detector. */
export const bug = (rule: Rule, does: string, detector: Detector, ...change: Mutation[]): PlantedBug => ({
  rule,
  does,
  change,
  detectors: [detector],
});

/** The detector of most bugs: whole nodes, with everything drawn from the seed. */
export const simulator: BySimulator = { by: 'simulator' };

/** Three voters of one group. The seed draws whatever else is not given. */
export const threeVoters = (given: BySimulator['given']): BySimulator => ({
  by: 'simulator',
  given: { voters: 3, learners: 0, groups: 1, ...given },
});

/** Three voters of one busy group, whose leases expire soon. A run is short, and any of them may lead at first. */
const busy = {
  voters: 3,
  learners: 0,
  groups: 1,
  simulatedMs: 2_000,
  operationsPerSecond: 200,
  tuning: { heartbeatIntervalMs: 20, electionTimeoutMs: 110 },
  faults: false,
} as const satisfies BySimulator['given'];

/** A busy group under exactly these faults. The seed draws only the calls, and the delays of network and disks. */
export const scheduled = (schedule: readonly Fault[], given: BySimulator['given'] = {}): BySimulator => ({
  by: 'simulator',
  given: { ...busy, ...given },
  schedule,
});

/** A short run, for bugs that need no faults of nodes. */
export const oneVoter = {
  voters: 1,
  learners: 0,
  spares: 0,
  groups: 1,
  simulatedMs: 2_000,
  operationsPerSecond: 60,
  faults: false,
  mix: 'default',
} as const;

/** The attack on leases, with this nemesis or with random faults. */
export const leases = (nemesis?: NemesisName): ByLeases =>
  nemesis === undefined ? { by: 'leases' } : { by: 'leases', nemesis };

export const probe = (name: ProbeName): ByProbe => ({ by: 'probe', name });

/** A probe of packages/typed/verify. The compiler does not know its name here, so verify/test/search.test.ts checks it. */
export const typedProbe = (name: string): ByProbe => ({ by: 'probe', name });

export const handles = (name: string): string => `packages/handles/src/${name}.ts`;
export const machine = (name: string): string => `packages/typed/machine/src/${name}.ts`;
export const core = (name: string): string => `packages/core/src/${name}.ts`;
export const engine = (name: string): string => `packages/engine/src/${name}.ts`;
export const threads = (name: string): string => `packages/threads/src/${name}.ts`;
export const autopilot = (name: string): string => `packages/autopilot/src/${name}.ts`;
export const services = (name: string): string => `packages/services/src/${name}.ts`;
export const backups = (name: string): string => `packages/backups/src/${name}.ts`;
export const operations = (name: string): string => `packages/operations/src/${name}.ts`;
export const node = (name: string): string => `packages/node/src/${name}.ts`;
export const checkpoint = (name: string): string => `packages/checkpoint/src/${name}.ts`;
export const master = (name: string): string => `packages/master/src/${name}.ts`;
export const sqliteBase = (name: string): string => `packages/sm-sqlite-base/src/${name}.ts`;
export const serving = (name: string): string => `packages/typed/serving/src/${name}.ts`;
export const plugin = (name: string): string => `packages/typed/plugin/src/${name}.ts`;
