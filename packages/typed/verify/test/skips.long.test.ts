/** Handlers cannot finish on some or all replicas, under every fault (`pnpm sim --workload skip`). */

import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import { drawSkipScenario, runSkip } from '../src/skips/workload.ts';

const SEEDS_MAX = 60;

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test.each([
  [
    'skip',
    [
      'skipped',
      'skipped with the flag',
      'at-risk',
      'loaded',
      'allowed',
      'lost file',
      'timer',
      'continuation',
      'internal command',
    ],
  ],
  ['sqlite-skip', ['skipped', 'loaded']],
] as const)(
  '%s: no handler is skipped that a replica has finished, and all replicas end equal',
  async (name, wanted) => {
    const missing = new Set<string>(wanted);
    for (let seed = 1; (missing.size > 0 || seed <= share(1, 20)) && seed <= SEEDS_MAX; seed++) {
      const scenario = drawSkipScenario({ seed, voters: 3, groups: 1, simulatedMs: 1_500 });
      const { failure, happened } = await runSkip(name, scenario);
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      for (const kind of Object.keys(happened)) missing.delete(kind);
    }
    expect([...missing]).toEqual([]);
  },
  900_000,
);

test('a handler is skipped again if the only record of its skip is lost', async () => {
  const scenario = drawSkipScenario({ seed: 7_740_227, groups: 1, simulatedMs: 1_000, majority: true });
  const { failure, happened } = await runSkip('skip', scenario);
  expect(failure).toBeUndefined();
  // If a change has given this seed another run, find a seed that has these.
  expect(happened).toMatchObject({ 'lost file': 1, 'skipped with the flag': 2 });
}, 120_000);
