/** Subjects see only their own replies and events, and a key runs once, under every fault (`pnpm sim --workload callers`). */

import { expect, test } from '@jest/globals';
import { drawCallersScenario, runCallers } from '../src/callers/workload.ts';

const SEEDS_MAX = 40;
const KINDS = [
  'unknown',
  'compacted',
  'IDEMPOTENCY_KEY_REUSED',
  'IDEMPOTENCY_KEYS_FULL',
  'shared entry',
  'wrong hint',
];

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test('on both kinds of machine, under the faults of nodes and of clients, while replicas move', async () => {
  const missing = new Set(KINDS);
  for (let seed = 1; seed <= 2 || (missing.size > 0 && seed <= SEEDS_MAX); seed++) {
    const [name, moves] = [seed % 2 === 0 ? 'callers' : 'sqlite-callers', seed % 4 === 2];
    const { failure, happened } = await runCallers(name, drawCallersScenario({ seed, moves }));
    const replay = `pnpm sim --workload ${name} --seed ${seed}${moves ? ' --moves' : ''}`;
    expect(failure && { ...failure, replay }).toBeUndefined();
    for (const kind of Object.keys(happened)) missing.delete(kind);
  }
  expect([...missing]).toEqual([]);
}, 600_000);
