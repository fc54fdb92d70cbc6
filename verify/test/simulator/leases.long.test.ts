/**
 * Leases, leaders and reads under faults that aim at them. They hold as long as their assumptions do, and break beyond
 * them.
 */

import { describe, expect, test } from '@jest/globals';
import { drawScenario, type Fault, type FaultKind, type RunOptions, type Scenario } from '@gaios/testkit/sim';
import { runScenario, type SimulationReport } from '../../src/sim/run.ts';
import { share } from '../../../test/support/share.ts';

const shape = { voters: 3, learners: 0, groups: 1, simulatedMs: 8_000, tuning: {} } as const;

const drawn = (seed: number, ...kinds: FaultKind[]): Scenario =>
  drawScenario({ ...shape, seed, operationsPerSecond: 20, faults: { kinds, everyMs: 1_000 } });

/** Returns the first failure among this many seeds. */
const search = async (
  seeds: number,
  kinds: readonly FaultKind[],
  options: RunOptions,
): Promise<SimulationReport | undefined> => {
  for (let seed = 1; seed <= seeds; seed++) {
    const report = await runScenario(drawn(seed, ...kinds), options);
    if (report.failure !== undefined) return report;
  }
  return undefined;
};

const LONG_MS = 120_000;

describe('leases depend on', () => {
  /**
   * Failures were found within about 20 seeds. The limit is higher, because every change of the protocol changes the
   * runs.
   */
  const SEEDS = 80;

  test(
    'clocks within their bound: beyond it, two nodes hold a lease',
    async () => {
      const found = await search(SEEDS, ['lastSupporter', 'driftBeyond'], { trustClocks: true });
      expect(found?.failure?.check).toMatch(/^(leases|reads|linearizability)$/);
    },
    LONG_MS,
  );

  test(
    'the stored duration of support: if it is forgotten and configured shorter, two nodes hold a lease',
    async () => {
      const kinds = ['lastSupporter', 'otherSupport', 'restartTwice'] as const;
      const found = await search(SEEDS, kinds, { forgetSupport: true });
      expect(found?.failure?.check).toMatch(/^(leases|reads|linearizability)$/);
    },
    LONG_MS,
  );

  test(
    'nothing else: within the bound, they never overlap',
    async () => {
      let changes = 0;
      let leaseReads = 0;
      for (let seed = 1; seed <= 10; seed++) {
        const kinds = ['lastSupporter', 'otherSupport', 'restartTwice', 'drift', 'suspend'] as const;
        const { failure, leaseChanges, answers } = await runScenario(drawn(seed, ...kinds));
        expect(failure).toBeUndefined();
        changes += leaseChanges;
        leaseReads += answers.lease;
      }
      // Make sure that there was something to check.
      expect(changes).toBeGreaterThan(5);
      expect(leaseReads).toBeGreaterThan(5);
    },
    LONG_MS,
  );
});

describe('leaders', () => {
  const calm = drawScenario({
    ...shape,
    simulatedMs: 40_000,
    seed: 3,
    operationsPerSecond: 5,
    faults: false,
  });
  const withFault = (fault: Omit<Fault, 'atMs'>): Scenario => ({
    ...calm,
    faults: [{ atMs: 2_000, ...fault }],
  });

  const chains = [
    [[1, 2, 3], 0],
    [[3, 1, 2], 1],
    [[5, 1, 4, 2, 3], 1],
    [[2, 3, 1], 0],
    [[1, 3, 2], 1],
  ];
  test.each(chains.slice(0, share(3, 5)))(
    'a chain of links %j for half a minute (silent: %i) stops no progress, and leaders do not depose each other',
    async (nodes, amount) => {
      const chained = withFault({ kind: 'chain', durationMs: 35_000, nodes, amount });
      // Of five nodes, those at the ends reach no quorum of neighbours, but the one in the middle does.
      const { failure, clients } = await runScenario({ ...chained, voters: nodes.length });
      expect(failure).toBeUndefined();
      expect(clients.acknowledged).toBeGreaterThan(clients.proposals / 2);
    },
    LONG_MS,
  );

  test(
    'a leader whose disk hangs loses its groups',
    async () => {
      const lines: string[] = [];
      const hung = withFault({ kind: 'hangLeader', durationMs: 30_000, nodes: [0], amount: 0 });
      const { failure, leaderlessMs } = await runScenario(hung, { print: (line) => lines.push(line) });
      expect(failure).toBeUndefined();
      expect(leaderlessMs).toBeGreaterThan(0);
      const at = (text: RegExp): number => lines.findIndex((line) => text.test(line));
      const between = lines.slice(at(/fault hangLeader \{/), at(/fault hangLeader ends/));
      expect(between.some((line) => /n(\d) group 0: leader \1 at/.test(line))).toBe(true);
    },
    LONG_MS,
  );
});

test('reads of every level are answered and refused', async () => {
  const { answers, failure } = await runScenario(
    drawScenario({ ...shape, seed: 5, operationsPerSecond: 60, faults: false }),
  );
  expect(failure).toBeUndefined();
  expect(Math.min(...Object.values(answers))).toBeGreaterThan(5);
});
