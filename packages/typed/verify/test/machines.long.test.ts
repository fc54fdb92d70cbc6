/** Both kinds of machine keep their promises under every fault (`pnpm sim --workload machine`). */

import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import { drawJournalScenario, runJournal } from '../src/machines/workload.ts';

const SEEDS_MIN = share(1, 3);
const SEEDS_MAX = 40;

const KINDS = [
  ['answered', 'rejected', 'viewed', 'unknown', 'not-executed', 'BACKLOG_FULL', 'session expired'],
  ['fire', 'cancel', 'watched', 'COMPACTED', 'performed', 'aborted'],
  ['checkpoint installed', 'members changed'],
].flat();

// Any change of the runtime changes what a seed does, so the test takes seeds until everything has happened.
test.each(['machine', 'sqlite-machine'] as const)(
  '%s',
  async (name) => {
    const missing = new Set(KINDS);
    const print = (line: string) => void (line.endsWith(': expired ') && missing.delete('session expired'));
    for (let seed = 1; seed <= SEEDS_MIN || (missing.size > 0 && seed <= SEEDS_MAX); seed++) {
      const scenario = drawJournalScenario({ seed, simulatedMs: 2_000, groups: 1 });
      const report = await runJournal(name, scenario, missing.has('session expired') ? { print } : {});
      expect({ seed, failure: report.failure }).toEqual({ seed, failure: undefined });
      for (const kind of Object.keys(report.happened)) missing.delete(kind);
      if (report.checkpoints.installed > 0) missing.delete('checkpoint installed');
      if (report.configurations > 1) missing.delete('members changed');
    }
    expect([...missing]).toEqual([]);
  },
  600_000,
);

test.each(['machine', 'sqlite-machine'] as const)(
  '%s, while replicas leave and return',
  async (name) => {
    let readmissions = 0;
    for (let seed = 1; readmissions === 0 && seed <= SEEDS_MAX; seed++) {
      const report = await runJournal(name, drawJournalScenario({ seed, simulatedMs: 2_000, moves: true }));
      expect({ seed, failure: report.failure }).toEqual({ seed, failure: undefined });
      readmissions += report.readmissions;
    }
    expect(readmissions).toBeGreaterThan(0);
  },
  600_000,
);
