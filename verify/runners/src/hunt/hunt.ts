/** Runs one detector on the sources that this process has loaded. */

import { readFileSync } from 'node:fs';
import * as core from '@gaios/core';
import { drawScenario, type PlannedOperation, type Workload } from '@gaios/testkit/sim';
import { drawCallersScenario, runCallers } from '@gaios/typed-verify/callers/workload';
import { drawRecipesScenario, runRecipes } from '@gaios/typed-verify/clients/workload';
import { drawJournalScenario, runJournal } from '@gaios/typed-verify/machines/workload';
import { drawBankScenario, runBank } from '@gaios/typed-verify/messages/workload';
import type {
  ByBank,
  ByCallers,
  BySkips,
  ByJournal,
  BySkipModel,
  ByPurges,
  ByRecipes,
  ByReleases,
  ByStrict,
  Detector,
} from '@gaios/typed-verify/planted/bug';
import { drawReleasesScenario, runReleases } from '@gaios/typed-verify/releases/workload';
import { checkSkips } from '@gaios/typed-verify/skips/model';
import { drawSkipScenario, runSkip } from '@gaios/typed-verify/skips/workload';
import { drawStrictScenario, runStrict } from '@gaios/typed-verify/strict/workload';
import { drawDamageScenario, runDamage } from '@gaios/verify/damage/workload';
import { errorText } from '@gaios/verify/error-text';
import { drawForkScenario, runFork } from '@gaios/verify/forks/workload';
import { runIdentity } from '@gaios/verify/identity/workload';
import { runChaos } from '@gaios/verify/lab/chaos';
import { attackLeases } from '@gaios/verify/leases/attack';
import { masterChecks } from '@gaios/verify/leases/masters';
import { checkModel } from '@gaios/verify/model/model';
import { changeScenario, rivalScenario, smallScenario, type Scenario } from '@gaios/verify/model/scenarios';
import { runOrder } from '@gaios/verify/order/workload';
import type {
  ByArchive,
  ByBackups,
  ByBytes,
  ByVersions,
  ByCallbacks,
  ByDamage,
  ByForks,
  BySlots,
  ByIdentity,
  ByLaboratory,
  ByLeases,
  ByLeftovers,
  ByMasters,
  ByModel,
  ByOrder,
  ByPlatform,
  ByProbe,
  BySimulator,
  ByTranscript,
  ByTrouble,
  Call,
} from '@gaios/verify/planted/bug';
import { encodeKv, KV_SM_ID } from '@gaios/verify/sim/kv/machine';
import { runScenario } from '@gaios/verify/sim/run';
import { runTranscript } from '@gaios/verify/transcript/index';
import { runTrouble } from '@gaios/verify/trouble/workload';
import { runOnPlatform } from '../lists/platform-workloads.ts';
import { probes } from '../lists/probes.ts';
import { runChecked, workloads } from '../lists/workloads.ts';

export interface Find {
  /** The message of the check that failed. */
  readonly what: string;
  /** Number of seeds, states or runs until then. */
  readonly after: number;
}

export interface HuntLimits {
  /**
   * Processor time after which no further seed is started, s. Processor time, so that a busy machine makes no
   * difference.
   */
  readonly seconds: number;
  /** Runs only this seed. Used to check that the seed that found a bug finds nothing in the sound sources. */
  readonly only?: number;
}

/** Returns undefined if the detector found nothing within its limits. */
export const hunt = (detector: Detector, limits: HuntLimits): Promise<Find | undefined> =>
  // The row was looked up by the kind of the detector, so the types match.
  (hunters[detector.by] as (detector: Detector, limits: HuntLimits) => Promise<Find | undefined>)(
    detector,
    limits,
  );

/** If this many seeds do not reveal a bug, the detector cannot find it. */
const SEEDS = 300;
/** A run of one mistake or episode has few variants. */
const FEW_SEEDS = 25;

const usedSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

/** Runs the seeds from 1 on until one fails. */
const bySeeds = async (
  count: number,
  { seconds, only }: HuntLimits,
  run: (seed: number) => string | undefined | Promise<string | undefined>,
): Promise<Find | undefined> => {
  const last = only ?? count;
  const end = usedSeconds() + seconds;
  for (let seed = only ?? 1; seed <= last && usedSeconds() < end; seed++) {
    const what = await run(seed);
    if (what !== undefined) return { what, after: seed };
  }
  return undefined;
};

const messageOf = (run: () => unknown): string | undefined => {
  try {
    run();
    return undefined;
  } catch (error) {
    return errorText(error);
  }
};

const rejectionOf = async (run: () => unknown): Promise<string | undefined> => {
  try {
    await run();
    return undefined;
  } catch (error) {
    return errorText(error);
  }
};

const plannedOf = ({ atMs, nodeId }: Call, index: number): PlannedOperation => ({
  atMs,
  nodeId,
  groupIdx: 0,
  index,
  timeoutMs: 1_000,
  abortMs: 0,
});

const workloadOf = (calls: readonly Call[]): Workload => ({
  operation: (index) => {
    const [smId, key, id] = [KV_SM_ID, 'k', String(index)];
    return calls[index]?.kind === 'lease'
      ? { kind: 'read', smId, query: key, consistency: 'lease' }
      : { kind: 'propose', smId, values: [encodeKv({ id, kind: 'set', key, value: id })] };
  },
});

const byWorkload =
  <By extends Pick<BySimulator, 'given' | 'seeds'>>(
    draw: typeof drawScenario,
    run: (scenario: ReturnType<typeof draw>, by: By) => ReturnType<typeof runScenario>,
  ) =>
  (by: By, limits: HuntLimits) =>
    bySeeds(
      by.seeds ?? SEEDS,
      limits,
      async (seed) => (await run(draw({ ...by.given, seed }), by)).failure?.message,
    );

const hunters = {
  simulator: byWorkload(drawScenario, (drawn, { schedule: faults = drawn.faults, calls }: BySimulator) => {
    const operations = calls?.map(plannedOf) ?? drawn.operations;
    return runScenario({ ...drawn, faults, operations }, calls && { workload: workloadOf(calls) });
  }),
  journal: byWorkload<ByJournal>(drawJournalScenario, (scenario) => runJournal('machine', scenario)),
  strict: byWorkload(drawStrictScenario, (scenario, { name, versions }: ByStrict) =>
    runStrict(name, scenario, { versions }),
  ),
  bank: byWorkload(drawBankScenario, (scenario, { name, schedule = scenario.faults }: ByBank) =>
    runBank(name, { ...scenario, faults: schedule }, { deploy: false }),
  ),
  releases: byWorkload(drawReleasesScenario, (scenario, { name, changes }: ByReleases) =>
    runReleases(name, scenario, { changes, adopts: false }),
  ),
  recipes: byWorkload<ByRecipes>(drawRecipesScenario, (scenario) => runRecipes(scenario)),
  callers: byWorkload(drawCallersScenario, (scenario, { name }: ByCallers) => runCallers(name, scenario)),
  bytes: (by: ByBytes, limits: HuntLimits) => {
    const { draw, run } = workloads[by.name ?? 'bytes'];
    return byWorkload<ByBytes>(draw, (scenario) => run(scenario))(by, limits);
  },
  backups: byWorkload<ByBackups>(workloads.backups.draw, (scenario) => workloads.backups.run(scenario)),
  slots: byWorkload(workloads.slots.draw, (scenario, { name }: BySlots) =>
    workloads[name ?? 'slots'].run(scenario),
  ),
  versions: byWorkload(workloads.versions.draw, (scenario, { name }: ByVersions) =>
    workloads[name ?? 'versions'].run(scenario),
  ),
  purges: (by: ByPurges, limits: HuntLimits) => {
    const { draw, run } = workloads[by.name];
    return byWorkload<ByPurges>(draw, (scenario) => run(scenario))(by, limits);
  },
  archive: (by: ByArchive, limits: HuntLimits) => {
    const { draw, run } = workloads[by.name];
    return byWorkload<ByArchive>(draw, (scenario, { schedule: faults = scenario.faults }) =>
      run({ ...scenario, faults }),
    )(by, limits);
  },
  leftovers: (by: ByLeftovers, limits: HuntLimits) =>
    byWorkload<ByLeftovers>(workloads[by.name].draw, (scenario) =>
      runChecked(by.name, scenario, { looksInside: true }),
    )(by, limits),
  forks: byWorkload<ByForks>(drawForkScenario, (scenario) => runFork(scenario)),
  damage: byWorkload<ByDamage>(drawDamageScenario, (scenario) => runDamage(scenario)),
  skips: byWorkload<BySkips>(drawSkipScenario, (scenario) => runSkip('skip', scenario)),
  identity: ({ mistake }: ByIdentity, limits: HuntLimits) =>
    bySeeds(
      FEW_SEEDS,
      limits,
      async (seed) => (await runIdentity({ seed }, { only: mistake })).failure?.message,
    ),
  platform: ({ workload, episode, given }: ByPlatform, limits: HuntLimits) =>
    bySeeds(
      FEW_SEEDS,
      limits,
      async (seed) => (await runOnPlatform(workload, { seed }, { only: [episode], given })).failure?.message,
    ),
  callbacks: (_by: ByCallbacks, limits: HuntLimits) =>
    bySeeds(
      SEEDS,
      limits,
      async (seed) => (await workloads.callbacks.run(workloads.callbacks.draw({ seed }))).failure?.message,
    ),
  trouble: (only: ByTrouble, limits: HuntLimits) =>
    bySeeds(SEEDS, limits, async (seed) => (await runTrouble({ seed }, { only })).failure?.message),

  order: ({ given }: ByOrder, limits: HuntLimits) =>
    bySeeds(SEEDS, limits, async (seed) => (await runOrder({ seed }, { given })).failure?.message),

  probe: ({ name }: ByProbe, limits: HuntLimits) => {
    const run = probes[name];
    if (run === undefined) throw new Error(`there is no probe "${name}"`);
    return bySeeds(1, limits, () => rejectionOf(run));
  },

  laboratory: ({ given, seeds = 10 * SEEDS }: ByLaboratory, limits: HuntLimits) =>
    bySeeds(seeds, limits, (seed) => messageOf(() => runChaos({ ...given, seed }))),

  leases: ({ nemesis, seeds = SEEDS }: ByLeases, limits: HuntLimits) =>
    bySeeds(seeds, limits, (seed) =>
      messageOf(() => attackLeases({ seed, ...(nemesis === undefined ? {} : { nemesis }) })),
    ),

  masters: ({ check, seeds = SEEDS }: ByMasters, limits: HuntLimits) =>
    bySeeds(seeds, limits, (seed) => rejectionOf(() => masterChecks[check](seed))),

  model: async (by: ByModel | BySkipModel, { seconds }: HuntLimits) => {
    const { violation, distinct } =
      'skip' in by
        ? await checkSkips(by.skip, STATES)
        : checkModel(core, scenarioOf(by.scenario), {
            depthMax: by.depth ?? DEPTH,
            statesMax: STATES,
            secondsMax: seconds,
            now: () => usedSeconds() * 1000,
          });
    return violation && { what: violation.sentence, after: distinct };
  },

  transcript: ({ name }: ByTranscript) => {
    const expected = readFileSync(`verify/scenarios/${name}.txt`, 'utf8');
    const { text, errors } = runTranscript(expected);
    const lines = expected.split('\n');
    const at = text.split('\n').findIndex((line, index) => line !== lines[index]);
    const what = errors[0] ?? (at < 0 ? undefined : `line ${at + 1} is different: ${lines[at]}`);
    return Promise.resolve(what === undefined ? undefined : { what, after: 1 });
  },
} as const satisfies Readonly<Record<Detector['by'], unknown>>;

/** More than any bug in the list needs. */
const DEPTH = 1000;
const STATES = 1_000_000;

const scenarioOf = (scenario: ByModel['scenario']): Scenario => {
  if (scenario === 'rivals') return rivalScenario();
  if (typeof scenario === 'string') return changeScenario(scenario);
  return smallScenario(scenario);
};
