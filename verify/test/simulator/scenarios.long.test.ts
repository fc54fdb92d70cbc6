/** Scenarios that once failed. Most are reduced to a minimum. */

import { readdirSync, readFileSync } from 'node:fs';
import { expect, jest, test } from '@jest/globals';
import { parseScenario } from '@gaios/testkit/sim';
import { runScenario } from '../../src/sim/run.ts';

jest.setTimeout(120_000);

const folder = new URL('../../scenarios/sim/', import.meta.url);
const names = readdirSync(folder).filter((name) => name.endsWith('.json'));

test.each(names)('%s', async (name) => {
  const { failure } = await runScenario(parseScenario(readFileSync(new URL(name, folder), 'utf8')));
  expect(failure).toBeUndefined();
});
