/** A replica whose database is damaged heals, and passes nothing on, under every fault (`pnpm sim --workload sqlite-damage`). */

import { expect, test } from '@jest/globals';
import { drawDamageScenario, runDamage } from '../src/damage/workload.ts';

const SEEDS_MAX = 20;

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test('a replica finds both kinds of damage, and rebuilds its machine', async () => {
  const missing = new Set(['flipped bit', 'garbage', 'unchecked', 'damaged']);
  for (let seed = 1; missing.size > 0 && seed <= SEEDS_MAX; seed++) {
    const { failure, happened } = await runDamage(
      drawDamageScenario({ seed, voters: 3, simulatedMs: 2_000 }),
    );
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
    for (const kind of Object.keys(happened)) missing.delete(kind);
  }
  expect([...missing]).toEqual([]);
}, 600_000);
