/** Runs seeds of the simulator as tests. */

import { expect, test } from '@jest/globals';
import { drawScenario } from '@gaios/testkit/sim';
import { runScenario, type SimulationReport } from '../../src/sim/run.ts';
import { share } from '../../../test/support/share.ts';

/** Seeds are split into several tests with a long timeout, so that only hanging runs fail, and not slow machines. */
const SEEDS_PER_TEST = 20;
const TIMEOUT_MS = 300_000;

test.each(share([1], [1, 21, 41, 61]).map((first) => [first, first + SEEDS_PER_TEST - 1]))(
  'seeds %i to %i are safe under faults and live without them',
  (first, last) => expectSafe(first, last),
  TIMEOUT_MS,
);

/** Makes a short run for each seed. The seed decides on the faults, the number of nodes and the load. */
const expectSafe = async (first: number, last: number): Promise<void> => {
  const failed: string[] = [];
  let acknowledged = 0;
  for (let seed = first; seed <= last; seed++) {
    const simulatedMs = 2_500 + (seed % 5) * 750;
    const report = await runScenario(drawScenario({ seed, simulatedMs }));
    if (report.failure !== undefined) failed.push(asText(report, simulatedMs));
    acknowledged += report.clients.acknowledged;
  }
  expect(failed).toEqual([]);
  expect(acknowledged).toBeGreaterThan((last - first + 1) * 5);
};

const asText = ({ seed, failure }: SimulationReport, simulatedMs: number): string =>
  `pnpm sim --seed ${seed} --ms ${simulatedMs}\n${failure?.message ?? ''}`;
