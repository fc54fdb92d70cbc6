/** A replica whose state is changed is found, and all end equal, under every fault (`pnpm sim --workload fork`). */

import { expect, test } from '@jest/globals';
import { drawForkScenario, runFork } from '../src/forks/workload.ts';

const SEEDS_MAX = 60;

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test('a replica reloads by itself, and the operator resolves what is only reported', async () => {
  const missing = new Set(['minority reloads', 'resolved', 'stopped']);
  for (let seed = 1; missing.size > 0 && seed <= SEEDS_MAX; seed++) {
    const { failure, happened } = await runFork(drawForkScenario({ seed, voters: 3, simulatedMs: 1_500 }));
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
    for (const kind of Object.keys(happened)) missing.delete(kind);
  }
  expect([...missing]).toEqual([]);
}, 600_000);
