/** Messages, durations and backups keep their promises under every fault (`pnpm sim --workload messages`). */

import { expect, test } from '@jest/globals';
import { drawBankScenario, runBank } from '../src/messages/workload.ts';

const SEEDS_MAX = 20;
const KINDS = [
  'done',
  'refused',
  'BACKLOG_FULL',
  'expired',
  'outage',
  'restored with messages',
  'members changed',
];

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test.each(['messages', 'sqlite-messages'] as const)(
  '%s, while replicas move',
  async (name) => {
    const missing = new Set(KINDS);
    for (let seed = 1; missing.size > 0 && seed <= SEEDS_MAX; seed++) {
      const report = await runBank(
        name,
        drawBankScenario({ seed, simulatedMs: 1_500, voters: 3, groups: 2, moves: true }),
      );
      expect({ seed, failure: report.failure }).toEqual({ seed, failure: undefined });
      for (const kind of Object.keys(report.happened)) missing.delete(kind);
      if (report.configurations > 2) missing.delete('members changed');
    }
    expect([...missing]).toEqual([]);
  },
  600_000,
);
