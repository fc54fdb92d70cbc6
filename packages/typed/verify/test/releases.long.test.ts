/** A series of releases keeps its promises under every fault (`pnpm sim --workload releases`). */

import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import { checkRestore } from '../src/releases/restore.ts';
import { drawReleasesScenario, runReleases } from '../src/releases/workload.ts';

const SEEDS_MIN = share(1, 5);
const SEEDS_MAX = 20;

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test.each([
  [
    'releases',
    ['addition', 'correction', 'rollback', 'removal'],
    ['added machine', 'rollback', 'fatal trial'],
  ],
  ['sqlite-releases', ['correction'], []],
] as const)(
  '%s, while replicas move',
  async (name, changes, kinds) => {
    const missing = new Set<string>(['adoption', 'switch', 'void switch', 'restored', ...kinds]);
    for (let seed = 1; (missing.size > 0 || seed <= SEEDS_MIN) && seed <= SEEDS_MAX; seed++) {
      const scenario = drawReleasesScenario({ seed, simulatedMs: 1_500, voters: 3, spares: 0, moves: true });
      const options = { changes, adopts: seed % 2 === 1, restore: checkRestore };
      const { failure, happened } = await runReleases(name, scenario, options);
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      for (const kind of Object.keys(happened)) missing.delete(kind);
    }
    expect([...missing]).toEqual([]);
  },
  600_000,
);

test('a seed determines the run', async () => {
  const scenario = drawReleasesScenario({ seed: 1, simulatedMs: 500, voters: 1, learners: 0, spares: 0 });
  const run = async (): Promise<number> =>
    (await runReleases('sqlite-releases', scenario, { changes: ['migration'] })).traceHash;
  expect(await run()).toBe(await run());
}, 120_000);
