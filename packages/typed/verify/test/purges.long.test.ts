/** A purge repeats and loses no command or message, under every fault (`pnpm sim --workload purge-callers`). */

import { expect, test } from '@jest/globals';
import type { WorkloadReport } from '../../../../verify/src/harness/run.ts';
import { workloads } from '../../../../verify/runners/src/lists/workloads.ts';

const SEEDS_MAX = 20;

// Any change of the runtime changes what a seed does, so each test takes seeds until everything has happened.
test.each([
  ['purge-callers', 1, ['PURGE_INCOMPLETE', 'tombstone in a session', 'tombstone of a key']],
  ['sqlite-purge-callers', 1, ['tombstone of a key']],
  ['purge-messages', 2, ['empty delivery']],
] as const)(
  '%s',
  async (name, groups, kinds) => {
    const { draw, run } = workloads[name];
    const missing = new Set<string>(kinds);
    for (let seed = 1; missing.size > 0 && seed <= SEEDS_MAX; seed++) {
      const report = await run(draw({ seed, voters: 3, groups, simulatedMs: 4_000 }));
      const replay = `pnpm sim --workload ${name} --seed ${seed} --nodes 3 --groups ${groups} --ms 4000`;
      expect(report.failure && { ...report.failure, replay }).toBeUndefined();
      for (const kind of Object.keys((report as WorkloadReport).happened)) missing.delete(kind);
    }
    expect([...missing]).toEqual([]);
  },
  600_000,
);

test('a purge succeeds once a forced removal from all groups, which failed in one, is repeated', async () => {
  const { draw, run } = workloads['purge-callers'];
  const shape = { voters: 3, learners: 0, spares: 1, groups: 2, simulatedMs: 1_500, moves: true };
  // The removal names the version of group 0, which the first change has raised. So group 1 refuses it.
  const faults = [
    { kind: 'changeAddress', atMs: 300, durationMs: 1_000, nodes: [1], amount: 1 },
    { kind: 'changeAllGroups', atMs: 600, durationMs: 1_000, nodes: [1], amount: 127 },
  ] as const;
  const scenario = draw({ seed: 2, ...shape, faults: false, operationsPerSecond: 5 });
  const { failure, changes } = await run({ ...scenario, faults });
  expect(failure).toBeUndefined();
  expect(changes).toMatchObject({ done: 3, failed: { VERSION_CONFLICT: 1 } });
}, 120_000);
