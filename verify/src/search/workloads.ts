/** What the clients of `pnpm sim` can do. */

import { SeededRandom } from '@gaios/testkit';
import { drawScenario, runScenario } from '@gaios/testkit/sim';
import type { RunOptions, Scenario, ScenarioOptions, SimulationReport } from '@gaios/testkit/sim';
import { drawCallersScenario, runCallers } from '../callers/workload.ts';
import { drawRecipesScenario, runRecipes } from '../clients/workload.ts';
import { drawDamageScenario, runDamage } from '../damage/workload.ts';
import { drawForkScenario, runFork } from '../forks/workload.ts';
import { drawJournalScenario, runJournal } from '../machines/workload.ts';
import { drawBankScenario, runBank } from '../messages/workload.ts';
import { withPurges } from '../purges/operator.ts';
import { drawSkipScenario, runSkip } from '../skips/workload.ts';
import { checkRestore } from '../releases/restore.ts';
import { drawReleasesScenario, runReleases } from '../releases/workload.ts';
import { drawStrictScenario, runStrict } from '../strict/workload.ts';

interface Workload {
  readonly draw: (options: ScenarioOptions) => Scenario;
  readonly run: (scenario: Scenario, options?: Pick<RunOptions, 'print'>) => Promise<SimulationReport>;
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

const single = {
  kv: { draw: drawScenario, run: runScenario } as Workload,
  recipes: { draw: drawRecipesScenario, run: runRecipes },
  ...twins('callers', drawCallersScenario, runCallers),
  fork: { draw: drawForkScenario, run: runFork },
  'sqlite-damage': { draw: drawDamageScenario, run: runDamage },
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
} satisfies Record<string, Workload>;

/** The simulator's own machine gets half of the runs, since it is the fastest. Those on SQLite are the slowest. */
const drawWorkload = (seed: number): { workload: Workload; given: Omit<ScenarioOptions, 'seed'> } => {
  const random = new SeededRandom(seed + 4).fork();
  const moves = random.chance(0.2) ? { moves: true } : {};
  if (random.chance(0.5)) {
    const mix = random.pick(['default', 'membership', 'membership', 'checkpoints'] as const);
    return { workload: single.kv, given: { mix, ...moves } };
  }
  const onSqlite = random.chance(0.15);
  const [, workload] = random.pick(
    Object.entries<Workload>(single).filter(
      ([name]) => name !== 'kv' && name.startsWith('sqlite-') === onSqlite,
    ),
  );
  return { workload, given: moves };
};

const any: Workload = {
  draw: (options) => {
    const { workload, given } = drawWorkload(options.seed);
    return workload.draw({ ...given, ...options });
  },
  run: (scenario, options) => drawWorkload(scenario.seed).workload.run(scenario, options),
};

export const workloads = { ...single, any };

export type WorkloadName = keyof typeof workloads;
