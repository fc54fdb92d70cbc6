/**
 * Situations in which a bare majority once did not serve in time. The scenarios prepare them, and the seed chooses the fault that
 * lasts. Each test reads in the trace that its situation has occurred. If a change has ended that, find other seeds with that fault.
 */

import { expect, test } from '@jest/globals';
import { drawScenario, type Scenario, type ScenarioOptions } from '@gaios/testkit/sim';
import { runScenario } from '../src/sim/run.ts';

const QUICK = { heartbeatIntervalMs: 20, electionTimeoutMs: 110 };

/** The only fault of the first phase stops a node, so that it falls behind. */
const stopping = (nodeId: number, durationMs: number, options: ScenarioOptions): Scenario => ({
  ...drawScenario({ groups: 1, faults: false, majority: true, ...options }),
  faults: [{ kind: 'stop', atMs: 200, durationMs, nodes: [nodeId], amount: 0 }],
});

/** Returns the report on the majority, and the trace without its times. */
const run = async (scenario: Scenario) => {
  const trace: string[] = [];
  const print = (line: string) => void trace.push(line.replace(/^ *[\d.]+ +/, ''));
  const { seed, failure, majority } = await runScenario(scenario, { print });
  expect({ seed, failure }).toEqual({ seed, failure: undefined });
  return { majority, trace };
};

test('a bare majority serves although a transfer to a paused node holds the only place', async () => {
  const tuning = {
    ...QUICK,
    checkpointEveryInstances: 8,
    checkpointRestMs: 0,
    checkpointKeep: 1,
    holdLogCount: 0,
    holdLogBytes: 0,
    cleanLagMax: 3,
    cleanSettleMs: 0,
    cleanIntervalMs: 5,
    checkpointSendsMax: 1,
    checkpointSendBytes: 100_000,
  };
  const shape = { voters: 1, learners: 1, spares: 1, simulatedMs: 2_000, operationsPerSecond: 30 };
  const { majority, trace } = await run({
    ...stopping(2, 1_300, { seed: 14, ...shape, tuning }),
    checkpoints: { machines: [['snapshot']], padBytes: 400_000, every: 1 },
  });
  const steps = trace.flatMap(
    (line) =>
      /^n1 <- n\d TakeCheckpoint|^n2 is paused from now on|has sent checkpoint|majority ends/.exec(
        line,
      )?.[0] ?? [],
  );
  expect([...new Set(steps)]).toEqual([
    'n1 <- n2 TakeCheckpoint',
    'n2 is paused from now on',
    'n1 <- n3 TakeCheckpoint',
    'has sent checkpoint',
    'majority ends',
  ]);
  expect(majority.outcome).toBe('replaced');
}, 120_000);

/** With these, a node outside the majority is behind lossy links. */
const LOSSY_SEEDS = [503, 98, 25, 39, 77, 89, 96, 106, 119, 140, 150, 201];

/** Whether the node behind lossy links has sent more pages of the log to node 1 than have arrived. */
const losesPage = (trace: readonly string[]): boolean => {
  const lossy = trace.find((line) => line.endsWith('is behind lossy links from now on'))?.split(' ')[0];
  const pages = (start: string) =>
    trace.filter((line) => line.startsWith(start) && line.includes('"SendLearnValue"')).length;
  return (
    trace.some((line) => line.startsWith('only the nodes 1,')) &&
    pages(`${lossy} -> n1 `) > pages(`n1 <- ${lossy} `)
  );
};

test('a bare majority serves although a page of the log is lost on a lossy link', async () => {
  const tuning = { ...QUICK, pageBytes: 1024, learnWindowBytes: 1024 };
  const shape = { voters: 3, learners: 0, spares: 0, simulatedMs: 1_000, operationsPerSecond: 40 };
  let reached;
  for (const seed of LOSSY_SEEDS) {
    const { majority, trace } = await run(stopping(1, 1_000, { seed, ...shape, tuning }));
    if (!losesPage(trace)) continue;
    reached = majority;
    break;
  }
  expect(reached).toMatchObject({ outcome: 'served' });
  // A learner waits a second for its first late page, and then asks another node.
  expect(reached.slowest * QUICK.electionTimeoutMs).toBeLessThan(3_000);
}, 120_000);
