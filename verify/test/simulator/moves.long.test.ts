/** Moves of replicas in the simulator. */

import { expect, test } from '@jest/globals';
import { drawScenario } from '@gaios/testkit/sim';
import { runScenario } from '../../src/sim/run.ts';
import { isFull } from '../../../test/support/share.ts';

const LONG_MS = 300_000;

test(
  'seeds with moves are safe under faults and live without them, and replicas return',
  async () => {
    const failed: string[] = [];
    let readmissions = 0;
    for (let seed = 1; seed <= 6; seed++) {
      const report = await runScenario(drawScenario({ seed, moves: true, simulatedMs: 4_000 }));
      if (report.failure !== undefined)
        failed.push(`pnpm sim --seed ${seed} --moves --ms 4000\n${report.failure.message}`);
      readmissions += report.readmissions;
      if (!isFull && readmissions > 5) break;
    }
    expect(failed).toEqual([]);
    expect(readmissions).toBeGreaterThan(5);
  },
  LONG_MS,
);

test(
  'a seed with moves gives the same run again',
  async () => {
    const scenario = drawScenario({ seed: 2, mix: 'checkpoints', moves: true, simulatedMs: 1_500 });
    expect(await runScenario(scenario)).toEqual(await runScenario(scenario));
  },
  LONG_MS,
);

test('a drained node deletes its replica, and gets it back on the same disk', async () => {
  const quiet = drawScenario({
    seed: 1,
    voters: 3,
    learners: 0,
    groups: 2,
    simulatedMs: 1_500,
    moves: true,
    faults: false,
  });
  const faults = [{ kind: 'drain', atMs: 500, durationMs: 500, nodes: [3], amount: 0 }] as const;
  const lines: string[] = [];
  const report = await runScenario({ ...quiet, faults }, { print: (line) => lines.push(line) });
  expect(report).toMatchObject({ failure: undefined, readmissions: 1 });
  expect(lines.filter((line) => /is deleted|gets an empty/.test(line))).toEqual([
    expect.stringContaining('n3 disk group 1 is deleted'),
  ]);
});
