/** Clients outside the cluster and the recipes keep their promises under every fault (`pnpm sim --workload recipes`). */

import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import { drawRecipesScenario, runRecipes } from '../src/clients/workload.ts';

const SEEDS_MIN = share(2, 4);
const SEEDS_MAX = 40;

const KINDS = [
  ['break', 'delay', 'cut', 'pause', 'closed'],
  share([], ['cut all', 'die', 'long outage']),
  ['unknown', 'not-executed', 'lock lost', 'delivered again', 'too late', 'worked', 'ephemeral'],
  ['incremented', 'renewed'],
].flat();

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test('under the faults of nodes and of clients', async () => {
  const missing = new Set(KINDS);
  for (let seed = 1; seed <= SEEDS_MIN || (missing.size > 0 && seed <= SEEDS_MAX); seed++) {
    // Every fourth seed has a long outage, which takes as much time as the other three.
    if (seed % 4 === 0 && !missing.has('long outage')) continue;
    const { failure, happened } = await runRecipes(
      drawRecipesScenario({ seed, simulatedMs: 4_000, groups: 1 }),
    );
    const replay = `pnpm sim --workload recipes --ms 4000 --groups 1 --seed ${seed}`;
    expect(failure && { ...failure, replay }).toBeUndefined();
    for (const kind of Object.keys(happened)) missing.delete(kind);
  }
  expect([...missing]).toEqual([]);
}, 600_000);

test('while replicas leave and return', async () => {
  let found = 0;
  for (let seed = 1; found === 0 && seed <= SEEDS_MAX; seed++) {
    const report = await runRecipes(drawRecipesScenario({ seed, simulatedMs: 2_000, moves: true }));
    expect({ seed, failure: report.failure }).toEqual({ seed, failure: undefined });
    // A readmission takes many seeds.
    found += share(report.faults.move ?? 0, report.readmissions);
  }
  expect(found).toBeGreaterThan(0);
}, 600_000);

test('the same seed gives the same trace', async () => {
  const scenario = drawRecipesScenario({ seed: 1, simulatedMs: 1_000, groups: 1 });
  expect((await runRecipes(scenario)).traceHash).toBe((await runRecipes(scenario)).traceHash);
}, 600_000);
