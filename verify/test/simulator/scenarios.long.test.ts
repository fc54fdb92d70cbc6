/** Scenarios that once failed. Most are reduced to a minimum. */

import { readdirSync, readFileSync } from 'node:fs';
import { expect, jest, test } from '@jest/globals';
import { parseScenario } from '@gaios/testkit/sim';
import { runScenario } from '../../src/sim/run.ts';

jest.setTimeout(120_000);

const folder = new URL('../../scenarios/sim/', import.meta.url);
const names = readdirSync(folder).filter((name) => name.endsWith('.json'));

test.each(names)('%s', async (name) => {
  const scenario = parseScenario(readFileSync(new URL(name, folder), 'utf8'));
  const { failure, faults } = await runScenario(scenario);
  expect(failure).toBeUndefined();
  // A fault that no longer applies leaves a quiet run, which would pass.
  const applied = Object.values(faults).reduce((sum, count) => sum + count, 0);
  expect(applied).toBeGreaterThanOrEqual(scenario.faults.length / 2);
});
