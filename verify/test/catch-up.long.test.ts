/**
 * A node that joins under load receives exactly one checkpoint of each group. `pnpm catch-up` makes a hundred such
 * runs.
 */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { catchUp, EVERY } from '../src/catch-up/catch-up.ts';

const LONG_MS = 120_000;

/** Seeds with which a second checkpoint was once sent, each in a different way. */
test.each(share([3], [3, 4, 7]))(
  'under load at half of its learning rate, seed %i',
  async (seed) => {
    const { installed, groups, learnedPerSecond, chosenMeanwhile } = await catchUp(seed);
    expect(installed).toEqual(Array.from({ length: groups }, () => 1));
    expect(learnedPerSecond).toBeGreaterThan(10);
    // The run proves something only if newer checkpoints were taken while the node joined.
    expect(chosenMeanwhile).toBeGreaterThan(3 * EVERY);
  },
  LONG_MS,
);
