/** What the clients of `pnpm sim` can do. */

import { drawScenario } from '@gaios/testkit/sim';
import { runScenario, type SimulationReport } from '../sim/run.ts';
import type { RunOptions, Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import { archiving, drawArchiveScenario, type Resolution } from '../archive/workload.ts';
import { drawBackupsScenario, runBackups } from '../archive/backups-workload.ts';
import { drawBytesScenario, runBytes } from '../bytes/workload.ts';
import { drawCallersScenario, runCallers } from '../callers/workload.ts';
import { runCallbacks } from '../callbacks/workload.ts';
import { drawRecipesScenario, runRecipes } from '../clients/workload.ts';
import { drawDamageScenario, runDamage } from '../damage/workload.ts';
import { drawForkScenario, runFork } from '../forks/workload.ts';
import { drawHoursScenario } from '../hours/scenario.ts';
import { runHours } from '../hours/workload.ts';
import { withLeftoverCheck } from '../leftovers/phase.ts';
import { drawIdentityScenario, runIdentity } from '../identity/workload.ts';
import { drawJournalScenario, runJournal } from '../machines/workload.ts';
import { drawBankScenario, runBank } from '../messages/workload.ts';
import { runOrder } from '../order/workload.ts';
import { namesOnPlatform, runOnPlatform, type OnPlatform } from '../platform-workloads/workloads.ts';
import { runPlatform } from '../platform/workload.ts';
import { withPurges } from '../purges/operator.ts';
import { drawSkipScenario, runSkip } from '../skips/workload.ts';
import { drawSlotsScenario, runSlots } from '../slots/workload.ts';
import { checkRestore } from '../releases/restore.ts';
import { drawReleasesScenario, runReleases } from '../releases/workload.ts';
import { drawRequestIdsScenario, runRequestIds } from '../request-ids/workload.ts';
import { drawStrictScenario, runStrict } from '../strict/workload.ts';
import { drawTroubleScenario, runTrouble } from '../trouble/workload.ts';
import { runUpgrade } from '../versions/cluster-version.ts';
import { drawVersionsScenario, runVersions } from '../versions/workload.ts';

export interface Workload {
  readonly draw: (options: ScenarioOptions) => Scenario;
  readonly run: (scenario: Scenario, options?: Pick<RunOptions, 'print'>) => Promise<SimulationReport>;
  /** Whether its replicas need checkpoints to heal. If so, a search draws no other mix for it. */
  readonly needsCheckpoints?: boolean;
}

/** A workload in memory, and its twin on SQLite. */
const twins = <Name extends string>(
  name: Name,
  draw: Workload['draw'],
  run: (
    name: NoInfer<Name> | `sqlite-${NoInfer<Name>}`,
    ...rest: Parameters<Workload['run']>
  ) => ReturnType<Workload['run']>,
) =>
  ({
    [name]: { draw, run: run.bind(undefined, name) },
    [`sqlite-${name}`]: { draw, run: run.bind(undefined, `sqlite-${name}`) },
  }) as Record<Name | `sqlite-${Name}`, Workload>;

/** All workloads, by name. A search without flags draws every one of them. */
export const workloads = {
  kv: { draw: drawScenario, run: runScenario } as Workload,
  recipes: { draw: drawRecipesScenario, run: runRecipes },
  ...twins('callers', drawCallersScenario, runCallers),
  fork: { draw: drawForkScenario, run: runFork, needsCheckpoints: true },
  'sqlite-damage': { draw: drawDamageScenario, run: runDamage, needsCheckpoints: true },
  ...twins('skip', drawSkipScenario, runSkip),
  ...twins('machine', drawJournalScenario, runJournal),
  ...twins('strict', drawStrictScenario, runStrict),
  ...twins('messages', drawBankScenario, runBank),
  ...twins('purge-callers', withPurges(drawCallersScenario), (name, scenario, options) =>
    runCallers(name === 'purge-callers' ? 'callers' : 'sqlite-callers', scenario, {
      ...options,
      purges: true,
    }),
  ),
  ...twins('purge-messages', withPurges(drawBankScenario), (name, scenario, options) =>
    runBank(name === 'purge-messages' ? 'messages' : 'sqlite-messages', scenario, {
      ...options,
      purges: true,
    }),
  ),
  ...twins('releases', drawReleasesScenario, (name, scenario, options) =>
    runReleases(name, scenario, { ...options, restore: checkRestore }),
  ),
  archive: {
    draw: drawArchiveScenario,
    run: (scenario, options) =>
      runBank('messages', scenario, {
        ...options,
        purges: scenario.seed % 2 === 0,
        beside: archiving(scenario),
      }),
    needsCheckpoints: true,
  } as Workload,
  'archive-fork': {
    draw: (options) => drawArchiveScenario({ groups: 1, ...options }),
    run: (scenario, options) => {
      const resolutions: Resolution[] = [];
      const beside = archiving(scenario, resolutions);
      return runFork(scenario, { ...options, beside, onKept: (each) => void resolutions.push(each) });
    },
    needsCheckpoints: true,
  } as Workload,
  'archive-skip': {
    draw: drawArchiveScenario,
    run: (scenario, options) => runSkip('skip', scenario, { ...options, beside: archiving(scenario) }),
    needsCheckpoints: true,
  } as Workload,
  identity: { draw: drawIdentityScenario, run: runIdentity } as Workload,
  platform: { draw: drawIdentityScenario, run: runPlatform } as Workload,
  'platform-recovery': {
    draw: drawIdentityScenario,
    run: (scenario, options) => runPlatform(scenario, { ...options, given: { hasJournals: true } }),
  } as Workload,
  ...(Object.fromEntries(
    namesOnPlatform.map((name): [OnPlatform, Workload] => [
      name,
      { draw: drawIdentityScenario, run: runOnPlatform.bind(undefined, name) },
    ]),
  ) as Record<OnPlatform, Workload>),
  bytes: { draw: drawBytesScenario, run: runBytes } as Workload,
  backups: { draw: drawBackupsScenario, run: runBackups, needsCheckpoints: true } as Workload,
  slots: {
    draw: drawSlotsScenario,
    run: runSlots.bind(undefined, 'slots'),
    needsCheckpoints: true,
  } as Workload,
  'sqlite-slots': {
    draw: drawSlotsScenario,
    run: runSlots.bind(undefined, 'sqlite-slots'),
    needsCheckpoints: true,
  } as Workload,
  'request-ids': { draw: drawRequestIdsScenario, run: runRequestIds } as Workload,
  trouble: { draw: drawTroubleScenario, run: runTrouble } as Workload,
  order: { draw: drawTroubleScenario, run: runOrder } as Workload,
  versions: { draw: drawVersionsScenario, run: runVersions } as Workload,
  upgrade: { draw: drawVersionsScenario, run: runUpgrade } as Workload,
  callbacks: { draw: drawTroubleScenario, run: runCallbacks } as Workload,
  hours: { draw: drawHoursScenario, run: runHours } as Workload,
} satisfies Record<string, Workload>;

export type WorkloadName = keyof typeof workloads;

/** One short run in this many also searches the memory of its nodes for leftovers. It is odd, since even seeds balance masters. */
const INSIDE_EVERY = 9;

interface CheckedOptions extends Pick<RunOptions, 'print'> {
  readonly looksInside?: boolean;
}

/** Runs a scenario as `pnpm sim` does: with the check for leftovers. */
export const runChecked = (
  name: WorkloadName,
  scenario: Scenario,
  { looksInside = name === 'hours' || scenario.seed % INSIDE_EVERY === 0, ...options }: CheckedOptions = {},
): Promise<SimulationReport> =>
  name === 'identity'
    ? runIdentity(scenario, { ...options, leftovers: { looksInside } })
    : workloads[name].run(scenario, { ...options, ...withLeftoverCheck(looksInside) });
