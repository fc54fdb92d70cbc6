/** The cause `overload` of the workload `trouble`: refusals are true, and a live holder keeps its lock. */

import { expect, test } from '@jest/globals';
import { runTrouble } from '../src/trouble/workload.ts';

test.each([
  ['callers of three nodes leave while the log has their calls', 36],
  ['a node gets operations of very different costs', 17],
  ['a client is far away, and its callers differ in their patience', 1],
])(
  '%s',
  async (_, seed) => {
    const { failure, happened } = await runTrouble({ seed }, { only: { cause: 'overload' } });
    expect(failure).toBeUndefined();
    expect(happened.refused).toBeGreaterThan(0);
  },
  120_000,
);
