/** The phase in which only a bare majority is healed. */

import { expect, test } from '@jest/globals';
import { drawScenario } from '@gaios/testkit/sim';
import { runScenario } from '../../src/sim/run.ts';
import { share } from '../../../test/support/share.ts';

const LONG_MS = 600_000;
const small = {
  voters: 3,
  groups: 2,
  simulatedMs: 1_500,
  operationsPerSecond: 5,
  mix: 'membership',
} as const;

test('a seed draws the same calls and faults with the phase as without it', () => {
  const [without, withPhase] = [false, true].map((majority) => drawScenario({ ...small, seed: 1, majority }));
  expect(withPhase.operations).toEqual(without.operations);
  expect(withPhase.faults.slice(0, without.faults.length)).toEqual(without.faults);
  expect(without).not.toHaveProperty('majority');
});

test(
  'a bare majority serves, and the other nodes are replaced',
  async () => {
    const outcomes = [];
    for (let seed = 1; seed <= share(8, 200); seed++) {
      const { failure, majority } = await runScenario(drawScenario({ ...small, seed, majority: true }));
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      outcomes.push(majority.outcome);
    }
    expect(outcomes.filter((each) => each === 'replaced').length).toBeGreaterThan(outcomes.length / 2);
  },
  LONG_MS,
);
