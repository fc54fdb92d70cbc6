/** What the clients of `pnpm sim` can do. */

import { drawScenario } from '@gaios/testkit/sim';
import type { RunOptions, Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import { drawCallersScenario, runCallers } from '@gaios/typed-verify/callers/workload';
import { drawRecipesScenario, runRecipes } from '@gaios/typed-verify/clients/workload';
import { drawHoursScenario } from '@gaios/typed-verify/hours/scenario';
import { runHours } from '@gaios/typed-verify/hours/workload';
import { drawJournalScenario, runJournal } from '@gaios/typed-verify/machines/workload';
import { drawBankScenario, runBank } from '@gaios/typed-verify/messages/workload';
import { withPurges } from '@gaios/typed-verify/purges/operator';
import { checkRestore } from '@gaios/typed-verify/releases/restore';
import { drawReleasesScenario, runReleases } from '@gaios/typed-verify/releases/workload';
import { drawSkipScenario, runSkip } from '@gaios/typed-verify/skips/workload';
import { drawStrictScenario, runStrict } from '@gaios/typed-verify/strict/workload';
import { drawBackupsScenario, runBackups } from '@gaios/verify/archive/backups-workload';
import { archiving, drawArchiveScenario, type Resolution } from '@gaios/verify/archive/workload';
import { drawBytesScenario, runBytes } from '@gaios/verify/bytes/workload';
import { runCallbacks } from '@gaios/verify/callbacks/workload';
import { drawDamageScenario, runDamage } from '@gaios/verify/damage/workload';
import { drawForkScenario, runFork } from '@gaios/verify/forks/workload';
import { drawIdentityScenario, runIdentity } from '@gaios/verify/identity/workload';
import { withLeftoverCheck } from '@gaios/verify/leftovers/phase';
import { runOrder } from '@gaios/verify/order/workload';
import { runPlatform } from '@gaios/verify/platform/workload';
import { drawRequestIdsScenario, runRequestIds } from '@gaios/verify/request-ids/workload';
import { runScenario, type SimulationReport } from '@gaios/verify/sim/run';
import { drawSlotsScenario, runSlots } from '@gaios/verify/slots/workload';
import { drawTroubleScenario, runTrouble } from '@gaios/verify/trouble/workload';
import { runUpgrade } from '@gaios/verify/versions/cluster-version';
import { drawVersionsScenario, runVersions } from '@gaios/verify/versions/workload';
import { namesOnPlatform, runOnPlatform, type OnPlatform } from './platform-workloads.ts';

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
