/** The short form of a long run (`pnpm sim --workload hours`), and the search for leftovers in the other kinds. */

import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import type { WorkloadReport } from '../../../../verify/src/harness/run.ts';
import { runChecked, workloads } from '../../../../verify/runners/src/lists/workloads.ts';

const MINUTE_MS = 60_000;
const { draw } = workloads.hours;
const shape = { learners: 0, spares: 0, groups: 1, faults: false } as const;

test('a node that is down for minutes misses a purge, and the cluster is left with nothing', async () => {
  const drawn = draw({ ...shape, seed: 1, voters: 3, simulatedMs: 5 * MINUTE_MS });
  // The second purge begins after four minutes.
  const down = {
    kind: 'stop',
    atMs: 2 * MINUTE_MS,
    durationMs: 2.5 * MINUTE_MS,
    nodes: [3],
    amount: 0,
  } as const;
  const report = await runChecked('hours', { ...drawn, faults: [down] });
  expect(report.failure).toBeUndefined();
  expect(report.faults).toEqual({ stop: 1 });
  expect(report.checkpoints.installed).toBeGreaterThan(0);
}, 900_000);

test('a clogged link is free again when the faults end', () => {
  const simulatedMs = 60 * MINUTE_MS;
  const endsMs = Array.from({ length: 2_000 }, (_, seed) => seed + 1)
    .flatMap((seed) => draw({ seed, voters: 3, simulatedMs, operationsPerSecond: 1e-9 }).faults)
    .filter(({ kind, atMs }) => kind === 'clogging' && atMs < simulatedMs)
    .map(({ atMs, durationMs }) => atMs + durationMs);
  expect(Math.max(...endsMs)).toBeCloseTo(simulatedMs);
});

// A single voter sends no heartbeats, so its time is cheap.
test('the schedules are kept, sessions and keys expire, and the seed replays', async () => {
  const scenario = draw({ ...shape, seed: 2, voters: 1, simulatedMs: 20 * MINUTE_MS });
  const report = (await runChecked('hours', scenario)) as WorkloadReport;
  expect(report.failure).toBeUndefined();
  expect(Object.keys(report.happened)).toEqual(
    expect.arrayContaining(['backups on schedule', 'purges on schedule', 'expired session', 'expired key']),
  );
  expect((await runChecked('hours', scenario)).traceHash).toBe(report.traceHash);
}, 600_000);

test('a short run with transfers leaves nothing over', async () => {
  for (let seed = 1; seed <= share(1, 30); seed++) {
    const scenario = workloads.kv.draw({
      seed,
      voters: 3,
      groups: 1,
      mix: 'checkpoints',
      simulatedMs: 2_000,
    });
    expect((await runChecked('kv', scenario, { looksInside: true })).failure).toBeUndefined();
  }
}, 600_000);
