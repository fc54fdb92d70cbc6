/** The workload `identity`: each mistake of an operator by itself, and as a search draws them. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { mistakeNames, runIdentity } from '../src/identity/workload.ts';

test.each(mistakeNames)(
  'production survives this mistake: %s',
  async (only) => {
    for (let seed = 1; seed <= share(2, 30); seed++) {
      const { failure, happened, executed } = await runIdentity({ seed }, { only });
      expect({ seed, failure, happened }).toEqual({ seed, failure: undefined, happened: { [only]: 1 } });
      expect(executed).toBeGreaterThan(5);
    }
  },
  300_000,
);

test('a seed repeats its run', async () => {
  const [first, second] = [await runIdentity({ seed: 5 }), await runIdentity({ seed: 5 })];
  expect(first.failure).toBeUndefined();
  expect(second.traceHash).toBe(first.traceHash);
});
