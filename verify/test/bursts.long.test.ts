/** The workload `trouble`: bursts on narrow links, with each hardship. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { hardships, type Burst } from '../src/trouble/burst.ts';
import { runTrouble } from '../src/trouble/workload.ts';

const run = (seed: number, given: Partial<Burst>) =>
  runTrouble({ seed }, { only: { cause: 'burst', given } });

test.each(hardships)(
  'the trouble ends with the burst. Further hardship: %s',
  async (hardship) => {
    for (let seed = 1; seed <= share(3, 40); seed++) {
      const { failure, executed } = await run(seed, { hardship });
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      expect(executed).toBeGreaterThan(2);
    }
  },
  600_000,
);

test('a hundred groups take turns on one link', async () => {
  const given = {
    groups: 100,
    valueBytes: 200 * 1024,
    mbit: 100,
    roundTripMs: 100,
    hardship: 'none',
  } as const;
  expect((await run(1, given)).failure).toBeUndefined();
}, 120_000);

test('a seed repeats its run', async () => {
  const [first, second] = [await run(4, { groups: 1 }), await run(4, { groups: 1 })];
  expect(second.traceHash).toBe(first.traceHash);
}, 120_000);
