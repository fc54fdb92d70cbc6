/** The log archive keeps its promises under every fault (`pnpm sim --workload archive`). */

import { expect, test } from '@jest/globals';
import type { WorkloadReport } from '../src/harness/run.ts';
import { workloads } from '../runners/src/lists/workloads.ts';

const SEEDS_MAX = 20;

// Any change of the runtime changes what a seed does, so each test takes seeds until everything has happened.
test.each([
  [
    'archive',
    { voters: 3, groups: 2 },
    ['piece', 'sibling', 'gap', 'extra backup', 'removed', 'cut listing', 'restore', 'refused restore'],
  ],
  ['archive-fork', { voters: 3, groups: 1 }, ['minority reloads']],
  // Two voters have no majority when they differ, so the operator must keep a state, which leaves a gap in the archive.
  ['archive-fork', { voters: 2, groups: 1, simulatedMs: 2_000 }, ['resolved', 'extra backup']],
  ['archive-skip', { voters: 3, groups: 1 }, ['archived skip']],
] as const)(
  '%s with %j',
  async (name, given, kinds) => {
    const { draw, run } = workloads[name];
    const missing = new Set<string>(kinds);
    for (let seed = 1; missing.size > 0 && seed <= SEEDS_MAX; seed++) {
      const report = await run(draw({ seed, ...given }));
      const length = 'simulatedMs' in given ? ` --ms ${given.simulatedMs}` : '';
      const replay = `pnpm sim --workload ${name} --seed ${seed} --nodes ${given.voters} --groups ${given.groups}${length}`;
      expect(report.failure && { ...report.failure, replay }).toBeUndefined();
      for (const kind of Object.keys((report as WorkloadReport).happened)) missing.delete(kind);
    }
    expect([...missing]).toEqual([]);
  },
  600_000,
);
