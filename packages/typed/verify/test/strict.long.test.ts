/** Both kinds of strict machine keep their promises under every fault (`pnpm sim --workload strict`). */

import { expect, test } from '@jest/globals';
import { drawStrictScenario, runStrict } from '../src/strict/workload.ts';

const SEEDS_MAX = 20;

const HANDLERS = [
  ['answered', 'rejected', 'COMMAND_FAILED', 'BACKLOG_FULL', 'timer waits', 'runs at a full outbox'],
  ['dead timer', 'dead continuation', 'retry fails', 'drop removes', 'outcome done', 'outcome given up'],
  ['several commands'],
].flat();
const UPGRADES = ['upgrade from 1 to 2', 'upgrade from 2 to 3'];
const SWITCH = ['old rule in revision 1', 'revision 2 by deployed', 'fault'];

const calm = {
  voters: 1,
  learners: 0,
  spares: 0,
  groups: 1,
  faults: false,
  mix: 'default',
  simulatedMs: 1_000,
};
const faulty = { voters: 3, groups: 1, simulatedMs: 2_500, operationsPerSecond: 20 };
const moving = { ...faulty, groups: 2, simulatedMs: 1_500, moves: true, faults: false };

// Any change of the runtime changes what a seed does, so each test takes seeds until everything has happened.
test.each([
  ['strict', 'handlers fail', calm, 'newest', HANDLERS],
  ['sqlite-strict', 'handlers fail', calm, 'newest', [...HANDLERS, 'revision 5 by upgrade']],
  ['strict', 'versions are deployed under faults', faulty, 'deployed', [...UPGRADES, 'fault']],
  ['sqlite-strict', 'versions are deployed under faults', faulty, 'deployed', [...UPGRADES, 'fault']],
  ['strict', 'versions are deployed while replicas move', moving, 'deployed', [...UPGRADES, 'move']],
  ['strict', 'the rules switch under faults', faulty, 'alone', [...SWITCH, 'new rule in revision 2']],
  ['sqlite-strict', 'the rules switch under faults', faulty, 'alone', [...SWITCH, 'old rule in revision 2']],
] as const)(
  '%s: %s',
  async (name, _, given, versions, kinds) => {
    const missing = new Set<string>(kinds);
    for (let seed = 1; missing.size > 0 && seed <= SEEDS_MAX; seed++) {
      const report = await runStrict(name, drawStrictScenario({ ...given, seed }), { versions });
      expect({ seed, failure: report.failure }).toEqual({ seed, failure: undefined });
      for (const kind of Object.keys({ ...report.happened, ...report.faults })) missing.delete(kind);
      if (Object.keys(report.faults).length > 0) missing.delete('fault');
    }
    expect([...missing]).toEqual([]);
  },
  600_000,
);
