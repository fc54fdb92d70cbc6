/** The workload `trouble`: bursts on narrow links, with each hardship, and leaders behind poor links. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { hardships, type Burst } from '../src/trouble/burst.ts';
import { linkFaults, stallEverywhere } from '../src/trouble/poor-links.ts';
import { runTrouble } from '../src/trouble/workload.ts';

const run = (seed: number, given: Partial<Burst>) =>
  runTrouble({ seed }, { only: { cause: 'burst', given } });

/** Z3 does not always hold on a lossy link (docs/internals/invariants.md). */
const OPEN = { seed: 3, hardship: 'lossy' } as const;

test.each(hardships)(
  'the trouble ends with the burst. Further hardship: %s',
  async (hardship) => {
    for (let seed = 1; seed <= share(3, 40); seed++) {
      const { failure, executed } = await run(seed, { hardship });
      const isOpen = seed === OPEN.seed && hardship === OPEN.hardship;
      const known = isOpen ? 'trouble: each value has crossed the link 2>1 2.04 times' : undefined;
      expect({ seed, failure: failure?.message }).toEqual({ seed, failure: known });
      expect(executed).toBeGreaterThan(2);
    }
  },
  600_000,
);

test.each(linkFaults)(
  'the lead moves only if others would do better: %s',
  async (fault) => {
    for (let seed = 1; seed <= share(2, 30); seed++)
      expect(await runTrouble({ seed }, { only: { cause: 'poorLinks', given: { fault } } })).toMatchObject({
        seed,
        failure: undefined,
      });
  },
  600_000,
);

test('the lead stays when all links stall during a burst', async () => {
  const only = { cause: 'poorLinks', given: stallEverywhere } as const;
  for (let seed = 1; seed <= share(2, 20); seed++)
    expect(await runTrouble({ seed }, { only })).toMatchObject({ seed, failure: undefined });
}, 600_000);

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

test('acknowledgements keep up beside a burst in the other direction', async () => {
  const route = { electionTimeoutMs: 250, roundTripMs: 100, mbit: 10, queueMs: 20 };
  const given = {
    ...route,
    groups: 1,
    valueBytes: 200 * 1024,
    busyMs: 7_800,
    hardship: 'leader dies',
  } as const;
  expect((await run(11_798_958_416_662, given)).failure).toBeUndefined();
}, 120_000);

test('a seed repeats its run', async () => {
  const [first, second] = [await run(4, { groups: 1 }), await run(4, { groups: 1 })];
  expect(second.traceHash).toBe(first.traceHash);
}, 120_000);
