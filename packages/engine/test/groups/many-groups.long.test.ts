/** Calls that wait for the proposal aligner, in the simulator. Drawn scenarios have too few groups to make a call wait there. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { drawScenario } from '@gaios/testkit/sim';
import { runScenario } from '../../../../verify/src/sim/run.ts';
import { share } from '../../../../test/support/share.ts';
import { ProposalAligner } from '../../src/requests/proposal-aligner.ts';

const GROUPS = 16;
const BURST_EVERY_MS = 100;
const SHAPE = {
  voters: 3,
  learners: 0,
  spares: 0,
  groups: GROUPS,
  simulatedMs: 2_000,
  tuning: { electionTimeoutMs: 300, heartbeatIntervalMs: 100 },
};

/** A node is called for every group at once, and again while that round is under way. Some callers give up at once. */
const inBursts = (scenario) => {
  const operations = [];
  for (let atMs = 0; atMs < scenario.simulatedMs; atMs += BURST_EVERY_MS)
    for (const afterMs of [0, 0.2])
      for (let groupIdx = 0; groupIdx < GROUPS; groupIdx++) {
        const count = operations.length + 1;
        operations.push({
          atMs: atMs + afterMs,
          nodeId: 1 + Math.floor(atMs / 1_000),
          groupIdx,
          // A client whose index is a multiple of five calls `flush`, which releases the waiting calls.
          index: 5 * count + (count % 101 === 0 ? 0 : 1),
          timeoutMs: 5_000,
          abortMs: count % 7 === 0 ? 0.1 : 0,
        });
      }
  return { ...scenario, operations };
};

afterEach(() => jest.restoreAllMocks());

test('bursts are safe under faults, and a call that was aborted in the aligner is not executed', async () => {
  const wait = jest.spyOn(ProposalAligner.prototype, 'wait');
  for (let seed = 1; seed <= share(2, 100); seed++) {
    const { failure } = await runScenario(inBursts(drawScenario({ seed, ...SHAPE })));
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
  }
  expect(wait.mock.calls.length).toBeGreaterThan(20);
}, 900_000);
